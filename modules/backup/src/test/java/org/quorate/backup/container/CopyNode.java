package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.backup.BackedUpContainers;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.WiredBackups;
import org.quorate.backup.job.BackupRequest;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.driver.ContainerWiring;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.setup.Credentials;
import org.quorate.container.snapshot.ContainerFreeze;
import org.quorate.container.volume.Access;
import org.quorate.container.volume.MountedTree;
import org.quorate.guest.NodeParts;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.node.Storages;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.vm.files.VmConfigStore;

/**
 * One daemon of a node with real volumes: on the directory storage {@code store}, which also takes
 * backups, and on {@code pool}, which is a btrfs file system. Needs root.
 */
public final class CopyNode implements Progress {
  public static final NodeName NODE = new NodeName("node1");
  public static final VmId CT = new VmId(900_500);
  public static final VmId OTHER = new VmId(900_501);
  public static final LocalDateTime NOW = LocalDateTime.of(2026, 12, 19, 18, 0);

  /** Runs before and after each change of a configuration, and with each line of a log. */
  public interface Hook {
    void run(String step) throws IOException;
  }

  public final Path root;
  public final Storages storages;
  public final Journal journal;
  public final WiredBackups guests;

  public final ContainerWiring wiring;
  public final BackedUpContainers containers;
  public final List<String> log = new CopyOnWriteArrayList<>();

  /** Set by tests. */
  public volatile Hook hook = _ -> {};

  /** A daemon on the files of an existing node. */
  public CopyNode(Path root) {
    this.root = root;
    Path pve = root.resolve("pve");
    GuestSettings settings =
        GuestSettings.of(NODE, pve, root.resolve("run")).withState(root.resolve("state"));
    storages = new Storages(pve.resolve("storage.cfg"), NODE);
    journal = Journal.ofNode(root.resolve("state"), root.resolve("run"), (_, _) -> {});
    NodeParts parts = NodeParts.of(settings, storages).with(journal);
    guests =
        new WiredBackups(
            parts,
            new VmConfigStore(settings.nodes(), NODE),
            new ContainerStore(settings.nodes(), NODE) {
              @Override
              public void write(VmId vmid, ContainerConfig config) throws IOException {
                hook.run("before a write");
                super.write(vmid, config);
                hook.run("after a write");
              }
            });
    wiring = guests.containers;
    containers = guests.containers();
  }

  /** Sets up a node; call {@link #remove} afterwards. */
  public static CopyNode create(Path root) throws Exception {
    // LXC reaches the container's tree as the container's root.
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createDirectories(root.resolve("pve/nodes/node1/lxc"));
    Files.writeString(
        root.resolve("pve/storage.cfg"),
        "dir: store\n\tpath %s/store\n\tcontent rootdir,images,backup\n\nbtrfs: pool\n\tpath %s/pool\n\tcontent rootdir\n\ndir: local\n\tpath %s/local\n\tcontent iso\n"
            .formatted(root, root, root));
    sh(
        root,
        "mkdir store pool; truncate -s 2G pool.img; mkfs.btrfs -q pool.img; mount -o loop pool.img pool");
    return new CopyNode(root);
  }

  public void remove() throws Exception {
    hook = _ -> {};
    for (VmId vmid : List.of(CT, OTHER)) {
      if (containers.driver().running(vmid)) {
        containers.driver().stop(vmid, true, Progress.SILENT);
      }
      wiring.mounts.releaseAll(vmid);
    }
    sh(root, "umount -l pool");
  }

  /** Runs a script in a directory and returns its output. */
  public static String sh(Path directory, String script) throws IOException {
    Program.Result result =
        Uninterruptible.get(() ->
            Program.run(
                List.of("sh", "-ec", "cd \"$0\"; " + script, directory.toString()),
                Duration.ofMinutes(2)));
    assertThat(result.exitCode()).as("%s: %s", script, result.errors()).isZero();
    return result.output().strip();
  }

  /** An archive that tar(1) makes in vzdump's layout: busybox, /note and /data/note. */
  public Path plainArchive(String config) throws IOException {
    Path work = Files.createTempDirectory(root, "archive");
    Files.writeString(
        Files.createDirectories(work.resolve("head/etc/vzdump")).resolve("pct.conf"), config);
    sh(
        work,
        "mkdir tree; tar -C tree -xf "
            + BusyboxTemplate.archive()
            + "; mkdir -p tree/data; echo first >tree/note; echo first >tree/data/note; chown 33:34 tree/note"
            + "; tar --numeric-owner -czf backup.tar.gz -C head ./etc/vzdump/pct.conf -C ../tree ./");
    return work.resolve("backup.tar.gz");
  }

  /** Makes {@link #CT} with a root and a backed up /data of that size, such as 32M or 0T. */
  public void container(String storage, String size, String more) throws Exception {
    String config =
        "hostname: web\nostype: unmanaged\nunprivileged: 1\nrootfs: %s:vm-7000-disk-0,size=%s\nmp0: %s:vm-7000-disk-1,mp=/data,backup=1,size=%s\n%s"
            .formatted(storage, size, storage, size, more);
    restore(plainArchive(config), CT, false, Map.of());
    log.clear();
  }

  public static ContainerRestores.Request request(boolean replace, Map<String, String> options) {
    return new ContainerRestores.Request(
        options, Optional.empty(), replace, false, Credentials.NONE, false, 0, true, true);
  }

  public void restore(Path archive, VmId vmid, boolean replace, Map<String, String> options)
      throws IOException, InterruptedException {
    containers
        .restores()
        .restore(archive, vmid, request(replace, options), _ -> {}, GuestPlacement.NONE, this);
  }

  /** Backs up {@link #CT} with vzdump's options. */
  public Path backUp(Map<String, String> options) throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(options);
    all.put("all", "1");
    BackupRequest request = BackupRequest.of(all);
    BackupOptions how =
        new BackupOptions(new StorageId("store"), "", request.bytesPerSecond(), request.files());
    return storages.path(containers.backups().take(CT, how, NOW, this));
  }

  public void cloneIt(Optional<String> snapshot, Optional<String> storage)
      throws IOException, InterruptedException {
    containers
        .clones()
        .clone(
            CT,
            new GuestClones.Request(
                OTHER,
                Optional.of("copy"),
                Optional.empty(),
                snapshot,
                storage.map(StorageId::new),
                Optional.empty(),
                false),
            this);
  }

  public void start() throws Exception {
    containers.driver().start(CT, StartOptions.DEFAULT, Progress.SILENT);
  }

  /** Runs a script of the host in the container's tree, whether it runs or not. */
  public String inTree(VmId vmid, String script) throws IOException, InterruptedException {
    if (containers.driver().running(vmid)) {
      return sh(wiring.paths.rootfs(vmid), script);
    }
    ContainerConfig config = config(vmid);
    Access access = config.isTemplate() ? Access.READ : Access.WRITE;
    try (MountedTree tree =
        wiring.mounts.mount(
            vmid,
            "test",
            config.idMap(),
            config.mountPoints().stream().filter(mount -> mount.volume().isPresent()).toList(),
            access,
            Progress.SILENT)) {
      return sh(tree.root(), script);
    }
  }

  public void writeNotes(VmId vmid, String text) throws IOException, InterruptedException {
    inTree(vmid, "echo " + text + " >note; echo " + text + " >data/note");
  }

  /** The notes of both volumes, as {@code first first}. */
  public String notes(VmId vmid) throws IOException, InterruptedException {
    return inTree(vmid, "cat note data/note").replace('\n', ' ');
  }

  public ContainerConfig config(VmId vmid) throws IOException {
    return containers.config(vmid);
  }

  /** The names in the storages' directories for this ID, snapshots included. */
  public List<String> volumeFiles(VmId vmid) {
    return Stream.of("store", "pool")
        .flatMap(storage -> names(root.resolve(storage + "/images/" + vmid)).stream())
        .toList();
  }

  public static List<String> names(Path directory) {
    String[] names = directory.toFile().list();
    return names == null ? List.of() : Stream.of(names).sorted().toList();
  }

  /** Does what a starting daemon does, without its loops. */
  public void recover() throws Exception {
    Scheduler idle = new Scheduler(InstantSource.system());
    idle.close();
    containers.supervise(idle);
    journal.recoverNow(ContainerFreeze.KIND);
    for (OperationKind kind : journal.kinds()) {
      journal.recoverNow(kind);
    }
    storages.recover(new StorageId("store"));
  }

  /** No record, lock, mount, temporary file or volume without a reference is left. */
  public void assertClean() throws IOException {
    assertThat(journal.pending()).isEmpty();
    assertThat(names(root.resolve("store/dump"))).allMatch(name -> name.startsWith("vzdump-"));
    for (VmId vmid : List.of(CT, OTHER)) {
      ContainerConfig config = containers.configs().read(vmid).orElseGet(ContainerConfig::empty);
      assertThat(config.text()).doesNotContain("lock:", "snapstate:");
      assertThat(storages.containerVolumes(vmid, _ -> true, _ -> {}))
          .containsExactlyInAnyOrderElementsOf(config.volumes());
      assertThat(volumeFiles(vmid)).noneMatch(name -> name.contains("@vzdump"));
    }
    String mounted =
        sh(root, "findmnt -rno TARGET")
            .lines()
            .filter(path -> path.startsWith(root + "/") && !path.endsWith("/pool"))
            .collect(Collectors.joining(" "));
    if (containers.driver().running(CT)) {
      assertThat(mounted).doesNotContain("/backup");
      assertThat(wiring.run.processes.cgroup(CT).isFrozen()).isFalse();
    } else {
      assertThat(mounted).isEmpty();
    }
  }

  @Override
  public void line(String text) {
    log.add(text);
    try {
      hook.run(text);
    } catch (IOException injected) {
      throw new UncheckedIOException(injected);
    }
  }

  @Override
  public void warn(String text) {
    log.add("WARN: " + text);
  }
}
