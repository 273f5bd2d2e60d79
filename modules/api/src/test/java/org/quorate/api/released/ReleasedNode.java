package org.quorate.api.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.clusterfs.sqlite.SqliteStore;
import org.quorate.clusterfs.tree.EntryTree;
import org.quorate.clusterfs.tree.TreeLoader;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.FileLock;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files that a node of a release left, unpacked below a directory that stands for {@code /}.
 * Only the paths in {@code storage.cfg} are changed.
 */
record ReleasedNode(String release, NodeName name, Path root) {
  static final String PREVIEW = "0.4.0-preview";
  static final String V0_4_0 = "0.4.0";

  static final int MIB = 1 << 20;
  static final int DISK_BYTES = 5 * MIB;

  /** For files that no other node has. */
  static final FileLock LOCK = (file, edit) -> edit.call();

  /** Unpacks the node's state, the shared storage, and {@code /etc/pve} from the database. */
  static ReleasedNode unpack(String release, String name, Path directory) throws Exception {
    ReleasedNode node = new ReleasedNode(release, new NodeName(name), directory);
    node.untar(name + "-state.tar.gz", directory);
    boolean secondCluster = name.equals("far1");
    if (!secondCluster) {
      node.untar("shared-storage.tar.gz", node.shared());
    }
    if (!secondCluster && (release.equals(PREVIEW) || release.equals(V0_4_0))) {
      node.untar("datastores.tar.gz", node.shared());
    }
    if (release.equals("0.3.0") && name.equals("node2")) {
      // The archive has whole seconds, and a replica with another time counts as changed.
      Files.setLastModifiedTime(
          directory.resolve("var/lib/own/images/201/vm-201-disk-0.qcow2"),
          FileTime.from(Instant.ofEpochSecond(1_798_580_740, 435_466_430)));
    }
    Path database = node.copy(secondCluster ? "far1-config.db" : "config.db");
    try (SqliteStore store = new SqliteStore(database, SqliteStore.Durability.FULL)) {
      EntryTree tree = TreeLoader.load(store.load());
      for (var entry : tree.sorted()) {
        String path = tree.path(entry);
        Path file = (isKeyOrCertificate(path) ? node.keys() : node.etcPve()).resolve(path);
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.createDirectories(file.getParent());
          Files.write(file, entry.data());
        }
      }
    }
    Path storages = node.etcPve().resolve("storage.cfg");
    Files.writeString(
        storages, Files.readString(storages).replace("\tpath /", "\tpath " + directory + "/"));
    return node;
  }

  /** The sample has no private keys, so a server needs new keys and certificates. */
  private static boolean isKeyOrCertificate(String path) {
    return path.matches(".*\\.(key|pem|pub|srl)");
  }

  Path etcPve() {
    return root.resolve("etc/pve");
  }

  /** The keys and certificates that {@link #etcPve} lacks. */
  Path keys() {
    return root.resolve("keys");
  }

  Tree tree() {
    return new Tree(etcPve(), Tree.LIMIT);
  }

  Path shared() {
    return root.resolve("mnt/shared");
  }

  Path state() {
    return root.resolve("var/lib/quorate");
  }

  Storages storages() {
    return new Storages(etcPve().resolve("storage.cfg"), name);
  }

  GuestModulesWiring guests() {
    return GuestModulesWiring.unguarded(
        GuestSettings.of(name, etcPve(), root.resolve("run")).withState(state()),
        storages(),
        ClusterPeers.ALONE,
        Quorum.of(() -> true));
  }

  /** A disk of the samples' size with only zeros. */
  static byte[] emptyDisk() {
    return new byte[DISK_BYTES];
  }

  /** Writes 64 KiB of {@code value} to a disk, and returns it. */
  static byte[] written(byte[] disk, int offset, int value) {
    Arrays.fill(disk, offset, offset + 64 * 1024, (byte) value);
    return disk;
  }

  /** Compares the bytes that a guest reads from a volume. */
  void assertContent(VolumeId disk, byte[] expected) throws Exception {
    Path raw = Files.createTempFile(root, "disk", ".raw");
    run("qemu-img", "convert", "-O", "raw", storages().path(disk).toString(), raw.toString());
    assertThat(Arrays.mismatch(Files.readAllBytes(raw), expected))
        .as("offset of the first wrong byte of %s", disk)
        .isEqualTo(-1);
  }

  /** The output of {@code qemu-img info}. */
  static JsonNode info(Path image) throws Exception {
    return JsonMapper.shared().readTree(run("qemu-img", "info", "--output=json", image.toString()));
  }

  /** Runs a program that must succeed, and returns its output. */
  static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s: %s", String.join(" ", command), output).isZero();
    return output;
  }

  /** Unpacks an archive of the release's sample, without the container's link to /bin/sh. */
  void untar(String archive, Path target) throws IOException, InterruptedException {
    Files.createDirectories(target);
    run(
        "tar",
        "--no-same-owner",
        "--exclude=sbin/init",
        "-xzf",
        copy(archive).toString(),
        "-C",
        target.toString());
  }

  Path copy(String resource) throws IOException {
    try (InputStream in = ReleasedNode.class.getResourceAsStream(release + "/" + resource)) {
      return Files.write(root.resolve(resource), in.readAllBytes());
    }
  }
}
