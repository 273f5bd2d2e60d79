package org.quorate.migration.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.NodeParts;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords.Side;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.config.VmConfig;

/** An orphaned migration frees a source volume only when the guest has its copy. */
class OrphanedMigrationDisksTest {
  private static final VmId VM = new VmId(100);
  private static final NodeName HERE = new NodeName("node2");
  private static final NodeName THERE = new NodeName("node1");
  private static final Migration MIGRATION = new Migration(VM, MigrationId.of(7), THERE);
  private static final String CONFIG = "memory: 16\nscsi0: gone:100/vm-100-disk-0.raw,size=1M\n";
  private static final String LOCKED = CONFIG + "lock: migrate\n";

  @TempDir Path dir;
  private WiredMigration wiring;

  /** What the other node reports as missing for the guest. */
  private List<String> lacking = List.of();

  private final ClusterPeers quorate =
      new ClusterPeers() {
        @Override
        public boolean quorate() {
          return true;
        }

        @Override
        public Set<NodeName> online() {
          return Set.of(HERE, THERE);
        }

        @Override
        public Optional<String> address(NodeName of) {
          return Optional.empty();
        }

        @Override
        public TargetNode target(NodeName of) {
          return (TargetNode)
              Proxy.newProxyInstance(
                  TargetNode.class.getClassLoader(),
                  new Class<?>[] {TargetNode.class},
                  (proxy, obstacles, arguments) -> lacking);
        }

        @Override
        public ReplicaHost replicas(NodeName of) {
          throw new AssertionError("nobody is asked");
        }
      };

  @BeforeEach
  void aNodeThatAGuestHasLeft() throws Exception {
    Files.writeString(
        dir.resolve("storage.cfg"),
        "dir: gone\n\tpath /nowhere\n\tnodes node1\n\ndir: own\n\tpath "
            + dir.resolve("own")
            + "\n\tcontent images\n");
    for (NodeName node : Set.of(HERE, THERE)) {
      Files.createDirectories(dir.resolve("nodes/" + node + "/qemu-server"));
    }
    wiring =
        new WiredMigration(
            NodeParts.of(
                    TestedQemu.settings(HERE, dir, dir.resolve("run")),
                    new Storages(dir.resolve("storage.cfg"), HERE))
                .with(Quorum.of(ClusterPeers.ALONE::quorate)),
            ClusterPeers.ALONE);
    OrphanedMigrationDisks remains =
        new OrphanedMigrationDisks(
            wiring.runtime.settings,
            wiring.runtime.store,
            wiring.runtime.locks,
            wiring.runtime.processes,
            new MigrationDiskRecords(wiring.runtime.journal),
            wiring.runtime.migrationRecords,
            wiring.migration.sourceDiskCleanup,
            quorate);
    wiring.runtime.journal.register(Side.LEAVING.kind(), remains::recover);
  }

  private void recover() throws Exception {
    wiring.runtime.journal.recoverNow(Side.LEAVING.kind());
  }

  private Path config(NodeName node) {
    return dir.resolve("nodes/" + node + "/qemu-server/100.conf");
  }

  private void write(NodeName node, String text) throws IOException {
    Files.writeString(config(node), text);
  }

  private String[] files() {
    String[] names = dir.resolve("own/images/100").toFile().list();
    return names == null ? new String[0] : names;
  }

  @Test
  void whatAGuestLeftIsFreedWhenItIsAtHomeOnTheOtherNode() throws Exception {
    VmConfig before =
        VmConfig.parse("scsi0: own:100/vm-100-disk-0.raw\nlock: migrate\n".getBytes(UTF_8));
    var made =
        wiring.runtime.storages.create(
            new StorageId("own"), VM, "vm-100-disk-0", DiskFormat.RAW, new DiskSize(1 << 20));
    wiring.migration.sourceDiskCleanup.note(MIGRATION, THERE, before, Set.of("scsi0"));
    write(THERE, LOCKED);
    recover();
    assertThat(files()).as("the guest is not settled there").hasSize(1);
    write(THERE, CONFIG);
    lacking = List.of("scsi0: volume 'own:100/vm-100-disk-0.raw' does not exist");
    recover();
    assertThat(files()).as("somebody brought it there without its disk").hasSize(1);

    lacking = List.of();
    recover();
    assertThat(files()).isEmpty();
    assertThat(made.size().bytes()).isPositive();
  }
}
