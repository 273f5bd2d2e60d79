package org.quorate.backup.scratch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.WiredBackups;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.guest.NodeParts;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Program;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.identity.ClusterIdentity;
import org.quorate.tree.identity.GuestUid;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.HostProbe;

/** A node with the datastore {@code ds}, whose backups are made from image files. */
public final class BackupHost {
  private static final int CHUNK_BYTES = 1 << 20;

  public final Path root;
  public final GuestSettings settings;
  public final Storages storages;
  public final Datastore store;
  public final ScratchSpace scratch;

  public BackupHost(Path root) throws IOException {
    this.root = root;
    Path pve = Files.createDirectories(root.resolve("pve"));
    Datastore.create(Files.createDirectories(root.resolve("ds")));
    Files.writeString(
        pve.resolve("storage.cfg"),
        "datastore: ds\n\tpath %1$s/ds\n\ndir: disks\n\tpath %1$s/disks\n\tcontent images\n"
            .formatted(root));
    settings = GuestSettings.of(new NodeName("node1"), pve, root.resolve("run"));
    storages = new Storages(pve.resolve("storage.cfg"), settings.node());
    store = storages.datastores().open(new StorageId("ds"));
    scratch = new ScratchSpace(settings);
  }

  /** Runs a script in the root directory, and returns its output. */
  public String bash(String script) throws IOException, InterruptedException {
    Program.Result result =
        Program.run(
            List.of("env", "-C", root.toString(), "bash", "-euo", "pipefail", "-c", script),
            Duration.ofMinutes(5));
    assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
    return result.output();
  }

  /**
   * @param images file names by drive key
   */
  public VolumeId backUp(String config, Map<String, String> images) throws IOException {
    try (BackupWriter writer = store.begin()) {
      writer.addBlob("qemu-server.conf.blob", config.getBytes(UTF_8));
      owner().attributes().forEach(writer::attribute);
      for (var image : images.entrySet()) {
        byte[] bytes = Files.readAllBytes(root.resolve(image.getValue()));
        ChunkIndex.Fixed index = new ChunkIndex.Fixed(bytes.length, CHUNK_BYTES);
        ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        for (int at = 0; at < bytes.length; at += CHUNK_BYTES) {
          index.set(
              at / CHUNK_BYTES,
              writer.put(
                  chunk.clear().put(bytes, at, Math.min(CHUNK_BYTES, bytes.length - at)).flip()));
        }
        writer.addIndex("drive-" + image.getKey() + ".img.fidx", index.build());
      }
      return VolumeId.of(
          new StorageId("ds"),
          writer.commit(
              new BackupId(
                  "vm", "100", Instant.ofEpochSecond(1_700_000_000L + store.list().size()))));
    }
  }

  /** A guest of this cluster that no longer exists. */
  public BackupOwner owner() throws IOException {
    String cluster = new ClusterIdentity(root.resolve("pve")).require();
    return new BackupOwner(cluster, Optional.of(new GuestUid("0".repeat(32))), 1);
  }

  /**
   * Backs up a real VM, as vzdump does.
   *
   * @param config with volumes on the storage {@code disks}
   * @param images the names of the files to copy into them, by drive key
   */
  public VolumeId backUpVm(String config, Map<String, String> images)
      throws IOException, InterruptedException {
    Files.createDirectories(root.resolve("disks/images/100"));
    for (Drive drive : Drive.in(VmConfig.parse(config.getBytes(UTF_8)).values())) {
      if (images.containsKey(drive.key())) {
        Path volume = storages.path(drive.volume().orElseThrow());
        bash("cp " + images.get(drive.key()) + " " + volume);
      }
    }
    Path configs = Files.createDirectories(root.resolve("pve/nodes/node1/qemu-server"));
    Files.writeString(configs.resolve("100.conf"), config);
    return new WiredBackups(NodeParts.of(settings, storages))
        .backups()
        .take(
            new VmId(100),
            new BackupOptions(new StorageId("ds"), "", 0),
            LocalDateTime.of(2026, 12, 19, 18, 0),
            Progress.SILENT);
  }

  public Path chunkAt(VolumeId volume, String key, long offset) throws IOException {
    ChunkIndex index =
        store.backup(volume.backupId().orElseThrow()).index("drive-" + key + ".img.fidx");
    return store.chunkFile(index.digest(index.chunkAt(offset)));
  }

  /** The command lines of the throwaway VMs and their TPMs. */
  public List<String> processes() {
    return ProcessHandle.allProcesses()
        .flatMap(process -> process.info().commandLine().stream())
        .filter(line -> line.contains(root + "/run/quorate/scratch"))
        .toList();
  }

  public List<String> files() {
    return Stream.of("scratch", "scratch-run")
        .flatMap(name -> Stream.ofNullable(settings.state().resolve(name).toFile().list()))
        .flatMap(Arrays::stream)
        .toList();
  }

  public static void awaitEmpty(Supplier<List<String>> left) throws InterruptedException {
    for (int look = 0; look < 600 && !left.get().isEmpty(); look++) {
      Thread.sleep(100);
    }
    assertThat(left.get()).isEmpty();
  }

  /** Runs a class's main method as a daemon of this node, and kills it after its first line. */
  public void killDaemonAndExpectNothingLeft(
      Class<?> main, VolumeId volume, Consumer<List<String>> running) throws Exception {
    Process daemon =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-D" + HostProbe.ALLOW_EMULATION_PROPERTY + "=true",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                root.toString(),
                volume.toString())
            .redirectError(root.resolve("daemon.log").toFile())
            .start();
    try {
      assertThat(daemon.inputReader(UTF_8).readLine())
          .as(bash("cat daemon.log"))
          .startsWith("started");
      running.accept(processes());
    } finally {
      daemon.destroyForcibly().waitFor();
    }
    awaitEmpty(this::processes);
    assertThat(bash("find run -name '*.qcow2'")).isEmpty();
    assertThat(files()).isNotEmpty();
    new ScratchSpace(settings).clear();
    assertThat(files()).isEmpty();
  }
}
