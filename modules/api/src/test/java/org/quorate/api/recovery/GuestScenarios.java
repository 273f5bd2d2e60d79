package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.recovery.GuestNode.HERE;
import static org.quorate.api.recovery.GuestNode.PEER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.liverestore.LiveRestores;
import org.quorate.backup.vm.Restores;
import org.quorate.blocks.StorageDaemon;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.datastore.Datastore;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.DepartureRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.removal.GuestRemoval;
import org.quorate.guest.volume.Allocation;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.files.SourceTokens;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;
import org.quorate.vm.clone.Clones;
import org.quorate.vm.cloudinit.CloudInit;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.disk.Disks;
import org.quorate.vm.lifecycle.Hibernation;
import org.quorate.vm.reconfigure.DeviceReconciler;
import org.quorate.vm.recovery.StorageRecovery;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.MigrationRecords.Entry;
import org.quorate.vm.snapshot.Snapshots;

/**
 * The crashes of operations on VMs and storages. A command of one node runs for real, and the crash
 * is a copy of the node's files before its last change of a configuration. The states that need a
 * second node or a running QEMU are set up directly.
 */
final class GuestScenarios {
  private static final VmId VM = new VmId(900_210);
  private static final VmId OTHER = new VmId(900_211);
  private static final StorageId STORE = new StorageId("store");
  private static final Upid TASK = new Upid(HERE, 1, 1, 1, "test", VM.toString(), "root@pam");
  private static final Migration MIGRATION = new Migration(VM, MigrationId.of(7), PEER);
  private static final String RAW = "vm-900210-disk-0.raw";
  private static final String QCOW2 = "vm-900210-disk-0.qcow2";
  private static final String UNLOCKED = "memory: 16\nscsi0: store:900210/" + RAW + ",size=1M\n";
  private static final String MIGRATING = UNLOCKED + "lock: migrate\n";
  private static final SyncPoint ARRIVING = SyncPoint.of(7, 1_766_520_000);

  interface Step {
    void run(GuestNode node, String phase) throws Exception;
  }

  private interface Crash {
    /** Returns the directory of the files that the crash left. */
    Path run(Path directory, String phase) throws Exception;
  }

  private record Scenario(OperationKind kind, Crash crash, Step verify, boolean reportsToTask)
      implements CrashScenario {
    @Override
    public CrashedNode crashIn(String phase, Path directory) throws Exception {
      Path root = crash.run(directory, phase);
      List<GuestNode> daemons = new ArrayList<>();
      return new CrashedNode() {
        @Override
        public Journal restart() throws Exception {
          GuestNode node = new GuestNode(root);
          daemons.add(node);
          node.startRecovery();
          for (OperationKind first : List.of(VmOperationKinds.REATTACH, StorageDaemon.KIND)) {
            // Reattaching would complete a hotplug before its own recovery is tried.
            if (!first.equals(kind) && !kind.equals(DeviceReconciler.KIND)) {
              node.journal.recoverNow(first);
            }
          }
          return node.journal;
        }

        @Override
        public void verifyRecovered() throws Exception {
          GuestNode node = daemons.getLast();
          verify.run(node, phase);
          for (VmId vmid : node.guests.vms.runtime.store.local()) {
            assertThat(node.guests.vms.runtime.store.require(vmid).get("lock")).isEmpty();
          }
          if (reportsToTask) {
            assertThat(daemons.getFirst().taskLogs).containsOnlyKeys(TASK);
          }
        }
      };
    }
  }

  private GuestScenarios() {}

  static List<CrashScenario> all() {
    return List.of(
        allocation(),
        reassignment(),
        resize(),
        restore(),
        liveRestore(),
        snapshot(),
        template(),
        clonePlacement(),
        removal(),
        backup(),
        incoming(),
        outgoing(),
        unlock(),
        targetDisks(),
        sourceDisks(),
        departure(),
        replica(),
        sourceTokens(),
        reattach(),
        ofDepartedGuest(GuestFreeze.KIND),
        ofDepartedGuest(CloudInit.KIND),
        hibernation(),
        // QEMU has ended too. InterruptedHibernationTest covers one that still exists.
        staged(
            VmOperationKinds.START,
            (node, phase) -> node.journal.write(VmOperationKinds.START.of(VM.toString())),
            (node, phase) -> assertThat(node.guests.vms.driver.running(VM)).isFalse()),
        // RunningChangeTest covers a QEMU that still exists.
        staged(
            DeviceReconciler.KIND,
            (node, phase) -> {
              node.configure(HERE, VM, "memory: 16\n\n[PENDING]\ntablet: 0\n");
              node.journal.write(
                  DeviceReconciler.KIND.of(VM.toString()).with("pid", 1).with("options", "tablet"));
            },
            (node, phase) ->
                assertThat(node.guests.vms.runtime.store.require(VM).pending().concerns("tablet"))
                    .isTrue()),
        blockHelper(),
        storage());
  }

  /** A command on a guest with one qcow2 disk, which runs as {@link #TASK}. */
  private static CrashScenario command(OperationKind kind, Step command, Step verify) {
    Crash crash =
        (directory, phase) -> {
          GuestNode node = new GuestNode(directory.resolve("running"));
          node.guests.vms.configuration.guestCreation.create(
              VM, Map.of("scsi0", "store:0.01,format=qcow2"), Progress.SILENT);
          List<Path> copies = new ArrayList<>();
          node.beforeWrite =
              () -> {
                if (node.journal.list(kind).stream()
                    .map(Operation::phase)
                    .anyMatch(phase::equals)) {
                  copies.add(copy(node.root, directory.resolve("crash-" + copies.size())));
                }
              };
          FutureTask<Boolean> task =
              new FutureTask<>(() -> {
                command.run(node, phase);
                return true;
              });
          CurrentTask.run(TASK, task);
          assertThat(task.get()).isTrue();
          assertThat(node.journal.list(kind)).as("after the command has ended").isEmpty();
          return copies.getLast();
        };
    return new Scenario(kind, crash, verify, true);
  }

  /** The first of two disks is freed. */
  private static CrashScenario removal() {
    return staged(
        GuestRemoval.KIND,
        (node, phase) -> {
          node.configure(
              HERE, VM, UNLOCKED + "scsi1: store:900210/" + QCOW2 + "\nlock: destroyed\n");
          node.image(VM, RAW);
          Files.writeString(node.root.resolve("pve/user.cfg"), "pool:web::" + VM + "::\n");
          node.journal.write(
              GuestRemoval.KIND.of(VM + ".1").with("purge", true).with("unreferenced", false));
        },
        (node, phase) -> {
          assertThat(node.configFile(HERE, VM)).doesNotExist();
          assertThat(node.images(VM)).isEmpty();
          assertThat(node.root.resolve("pve/user.cfg")).hasContent("pool:web::::");
        });
  }

  static CrashScenario staged(OperationKind kind, Step stage, Step verify) {
    Crash crash =
        (directory, phase) -> {
          stage.run(new GuestNode(directory), phase);
          return directory;
        };
    return new Scenario(kind, crash, verify, false);
  }

  static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
    return to;
  }

  private static CrashScenario allocation() {
    return command(
        Allocation.KIND,
        (node, phase) -> {
          Map<String, String> disk = Map.of("scsi1", "store:0.01");
          if (phase.equals("guest")) {
            node.guests.vms.configuration.guestCreation.create(OTHER, disk, Progress.SILENT);
          } else {
            node.guests.vms.configuration.guestChange.set(
                VM, ConfigChange.set(disk), Progress.SILENT);
          }
        },
        (node, phase) -> {
          assertThat(node.guests.vms.runtime.store.local()).containsExactly(VM);
          assertThat(node.images(VM)).containsExactly(QCOW2);
          assertThat(node.images(OTHER)).isEmpty();
        });
  }

  private static CrashScenario reassignment() {
    return command(
        ReassignmentRecord.KIND,
        (node, phase) -> {
          node.guests.vms.configuration.guestCreation.create(OTHER, Map.of(), Progress.SILENT);
          node.guests.vms.volumes.disks.give(
              new DriveSlot(VM, "scsi0", Optional.empty()),
              new DriveSlot(OTHER, "scsi1", Optional.empty()),
              Progress.SILENT);
        },
        (node, phase) -> {
          assertThat(node.guests.vms.runtime.store.require(VM).text()).doesNotContain("store:");
          assertThat(node.guests.vms.runtime.store.require(OTHER).text())
              .containsOnlyOnce("store:")
              .contains("scsi1: store:900211/vm-900211-disk-0.qcow2");
          assertThat(node.images(OTHER)).containsExactly("vm-900211-disk-0.qcow2");
        });
  }

  private static CrashScenario resize() {
    return command(
        Disks.RESIZE,
        (node, phase) ->
            node.guests.vms.volumes.disks.resize(
                VM, "scsi0", "+9M", Optional.empty(), false, Progress.SILENT),
        (node, phase) ->
            assertThat(node.guests.vms.runtime.store.require(VM).text())
                .contains(QCOW2 + ",size=20M"));
  }

  /** Of two recorded snapshots, the configuration still has one. */
  private static CrashScenario restore() {
    VolumeId disk = VolumeId.parse("store:900210/" + QCOW2);
    return staged(
        Restores.KIND,
        (node, phase) -> {
          node.guests.vms.configuration.guestCreation.create(
              VM, Map.of("scsi0", "store:0.01,format=qcow2"), Progress.SILENT);
          node.guests.vms.snapshots.take(VM, "kept", "", Progress.SILENT);
          VmConfig config = node.guests.vms.runtime.store.require(VM);
          node.guests.vms.snapshots.take(VM, "former", "", Progress.SILENT);
          node.guests.vms.runtime.store.write(VM, config);
          node.journal.write(
              Restores.KIND
                  .of(VM + ".1")
                  .with("vmid", VM)
                  .withAllocated(List.of("kept " + disk, "former " + disk)));
        },
        (node, phase) -> {
          assertThat(node.wiring.vms.volumes.allocator.snapshots(disk).has("kept")).isTrue();
          assertThat(node.wiring.vms.volumes.allocator.snapshots(disk).has("former")).isFalse();
        });
  }

  private static CrashScenario liveRestore() {
    return staged(
        LiveRestores.KIND,
        (node, phase) -> {
          node.guests.vms.configuration.guestCreation.create(
              VM, Map.of("scsi0", "store:0.001"), Progress.SILENT);
          Datastore.create(Files.createDirectory(node.root.resolve("ds")));
          Files.writeString(
              node.root.resolve("pve/storage.cfg"),
              node.datastoreSection(),
              StandardOpenOption.APPEND);
          VolumeId backup =
              node.guests.backups.backups.take(
                  VM,
                  new BackupOptions(new StorageId("ds"), "", 0),
                  LocalDateTime.of(2027, 1, 1, 0, 0),
                  Progress.SILENT);
          node.guests.backups.liveRestores.begin(
              node.guests.backups.restores.file(backup),
              VM,
              new Restores.Request(Optional.empty(), true, false),
              0,
              (_, _) -> {},
              GuestPlacement.NONE,
              Progress.SILENT);
        },
        (node, phase) -> {
          assertThat(node.guests.vms.runtime.store.require(VM).text())
              .doesNotContain("restoring", "unused");
          assertThat(node.images(VM)).containsExactly("vm-900210-disk-1.raw");
        });
  }

  private static CrashScenario snapshot() {
    return command(
        Snapshots.KIND,
        (node, phase) -> {
          node.guests.vms.snapshots.take(VM, "first", "", Progress.SILENT);
          node.guests.vms.configuration.guestChange.set(
              VM, ConfigChange.set(Map.of("cores", "2")), Progress.SILENT);
          if (phase.equals("rollback")) {
            node.guests.vms.snapshots.rollback(VM, "first", Progress.SILENT);
          } else if (phase.equals("delete")) {
            node.guests.vms.snapshots.delete(VM, "first", false, Progress.SILENT);
          }
        },
        (node, phase) -> {
          boolean rolledBack = phase.equals("rollback");
          VmConfig config = node.guests.vms.runtime.store.require(VM);
          assertThat(config.text()).doesNotContain("snapstate");
          assertThat(config.snapshots().contains("first")).isEqualTo(rolledBack);
          assertThat(config.get("cores").isPresent()).isEqualTo(phase.equals("delete"));
          VolumeId disk = VolumeId.parse("store:900210/" + QCOW2);
          assertThat(node.wiring.vms.volumes.diskSnapshots.of(disk).has("first"))
              .isEqualTo(rolledBack);
        });
  }

  private static CrashScenario template() {
    return command(
        Clones.TEMPLATE_CONVERSION,
        (node, phase) -> node.guests.vms.clones.template(VM, Progress.SILENT),
        (node, phase) -> {
          assertThat(node.guests.vms.runtime.store.require(VM).text())
              .contains("template: 1", "base-900210-disk-0");
          assertThat(node.images(VM)).containsExactly("base-900210-disk-0.qcow2");
        });
  }

  /** The daemon dies before user.cfg is edited. A second record names a guest that is no clone. */
  private static CrashScenario clonePlacement() {
    Crash crash =
        (directory, phase) -> {
          GuestNode node = new GuestNode(directory.resolve("running"));
          Path crashed = directory.resolve("crash");
          node.configure(HERE, VM, "memory: 16\n");
          Files.writeString(node.root.resolve("pve/user.cfg"), "pool:web::::\n");
          node.journal.write(
              GuestPlacement.KIND.of(VM + ".1").with("digest", "0").with("pool", "web"));
          var request =
              new GuestClones.Request(
                  OTHER,
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  true,
                  Optional.of(PEER));
          var registration =
              node.registrations(
                      (file, edit) -> {
                        copy(node.root, crashed);
                        edit.call();
                      })
                  .placement(new PoolPlacement(OTHER, Optional.of("web"), true, Optional.of(7L)));
          node.guests.vms.clones.clone(VM, request, 0, () -> {}, registration, Progress.SILENT);
          return crashed;
        };
    Step verify =
        (node, phase) -> {
          assertThat(node.configFile(PEER, OTHER)).exists();
          assertThat(node.root.resolve("pve/user.cfg")).content().contains("pool:web::900211:");
          assertThat(node.root.resolve("pve/priv/vmid-claims/900211")).hasContent("7");
        };
    return new Scenario(GuestPlacement.KIND, crash, verify, false);
  }

  private static CrashScenario backup() {
    return command(
        VmOperationKinds.BACKUP,
        (node, phase) -> {
          var unused =
              node.guests.backups.backups.take(
                  VM,
                  new BackupOptions(STORE, "", 0),
                  LocalDateTime.of(2026, 1, 1, 0, 0),
                  Progress.SILENT);
        },
        (node, phase) -> assertThat(node.images(VM)).containsExactly(QCOW2));
  }

  /** The source has aborted the migration and unlocked the guest. */
  private static CrashScenario incoming() {
    return staged(
        MigrationRecords.INCOMING,
        (node, phase) -> {
          node.configure(PEER, VM, UNLOCKED);
          MigrationRecords.Phase reached =
              MigrationRecords.Phase.valueOf(phase.toUpperCase(Locale.ROOT));
          node.wiring.vms.runtime.migrationRecords.writeIncoming(
              VM, new Entry(PEER, MIGRATION.id(), reached));
        },
        (node, phase) -> {
          assertThat(node.settings.run()).isEmptyDirectory();
          assertThat(node.configFile(PEER, VM)).hasContent(UNLOCKED);
        });
  }

  private static CrashScenario outgoing() {
    return staged(
        MigrationRecords.OUTGOING,
        (node, phase) -> {
          lockedByMigration(node);
          node.wiring
              .vms
              .runtime
              .migrationRecords
              .beginOutgoing(VM, new Entry(PEER, MIGRATION.id()))
              .close();
        },
        GuestScenarios::isHereWithItsDisk);
  }

  private static CrashScenario unlock() {
    return staged(
        VmOperationKinds.MIGRATION_UNLOCK,
        (node, phase) -> lockedByMigration(node),
        GuestScenarios::isHereWithItsDisk);
  }

  private static void lockedByMigration(GuestNode node) throws IOException {
    node.configure(HERE, VM, MIGRATING);
    node.image(VM, RAW);
  }

  private static void isHereWithItsDisk(GuestNode node, String phase) throws IOException {
    assertThat(node.guests.vms.runtime.store.require(VM).text()).as(phase).isEqualTo(UNLOCKED);
    assertThat(node.images(VM)).containsExactly(RAW);
  }

  private static void isOnPeerOnly(GuestNode node, String phase) {
    assertThat(node.configFile(PEER, VM)).as(phase).hasContent(UNLOCKED);
    assertThat(node.images(VM)).isEmpty();
  }

  /** The migration was aborted after this node had allocated the disk. */
  private static CrashScenario targetDisks() {
    return staged(
        MigrationDiskRecords.TARGET_DISKS,
        (node, phase) -> {
          node.configure(PEER, VM, UNLOCKED);
          DiskRequest disk = new DiskRequest(1 << 20, Optional.of(STORE));
          node.wiring.migration.replicating.vmReceiver.allocateDisks(
              MIGRATION,
              node.guests.vms.runtime.store.requireOnAnyNode(VM),
              new TreeMap<>(Map.of("scsi0", disk)),
              true);
          assertThat(node.images(VM)).hasSize(1);
          Operation record = node.journal.list(MigrationDiskRecords.TARGET_DISKS).getFirst();
          node.journal.write(record.inPhase(phase));
          if (phase.equals("discarded")) {
            node.wiring.vms.runtime.storages.free(VolumeId.parse(record.allocated().getFirst()));
          }
        },
        GuestScenarios::isOnPeerOnly);
  }

  /** The guest has migrated with a copy of its disk. */
  private static CrashScenario sourceDisks() {
    return staged(
        MigrationDiskRecords.SOURCE_DISKS,
        (node, phase) -> {
          node.configure(PEER, VM, UNLOCKED);
          node.image(VM, RAW);
          node.wiring.migration.sourceDiskCleanup.note(
              MIGRATION,
              PEER,
              node.guests.vms.runtime.store.requireOnAnyNode(VM),
              List.of("scsi0"));
        },
        GuestScenarios::isOnPeerOnly);
  }

  /** In the first phase the file is still here; in the others the target has it. */
  private static CrashScenario departure() {
    return staged(
        DepartureRecords.VM,
        (node, phase) -> {
          boolean here = phase.equals("locked");
          node.configure(here ? HERE : PEER, VM, here ? MIGRATING : UNLOCKED);
          node.image(VM, RAW);
          var config = node.guests.vms.runtime.store.requireOnAnyNode(VM);
          var copied = List.of(VolumeId.parse("store:900210/" + RAW));
          node.journal.write(DepartureRecords.of(MIGRATION, PEER, config, copied).inPhase(phase));
        },
        (node, phase) -> {
          if (phase.equals("locked")) {
            isHereWithItsDisk(node, phase);
          } else {
            isOnPeerOnly(node, phase);
          }
        });
  }

  /** The guest has no configuration here: the record alone must do, whatever the guest's type. */
  private static CrashScenario sourceTokens() {
    return staged(
        SourceTokens.KIND,
        (node, phase) -> {
          node.image(VM, RAW);
          List<Operation> records = new ArrayList<>();
          List<String> files = new ArrayList<>();
          node.guests.migration.replicating.sourceTokens.during(
              VM,
              List.of(VolumeId.parse("store:900210/" + RAW)),
              () -> {
                records.addAll(node.journal.list(SourceTokens.KIND));
                files.addAll(node.images(VM));
              });
          assertThat(files).hasSize(2);
          for (String file : files) {
            node.image(VM, file);
          }
          node.journal.write(records.getFirst());
        },
        (node, phase) -> assertThat(node.images(VM)).containsExactly(RAW));
  }

  /** A first sync is discarded unless it was complete. */
  private static CrashScenario replica() {
    return staged(
        LocalReplicas.KIND,
        (node, phase) -> {
          node.configure(PEER, VM, UNLOCKED);
          node.image(VM, "." + RAW + ".arriving");
          ReplicaDisk disk =
              new ReplicaDisk(
                  VolumeId.parse("store:900210/" + RAW), DiskFormat.RAW, 1 << 20, SyncBase.NOTHING);
          Replica replica =
              new Replica(
                  Optional.empty(),
                  Optional.of(ARRIVING),
                  Replica.Phase.valueOf(phase.toUpperCase(Locale.ROOT)));
          new ReplicaRecords(node.settings.replicas())
              .write(VM, new ReplicaInventory(0, replica, List.of(), List.of(disk)));
        },
        (node, phase) -> {
          Replica replica = new ReplicaRecords(node.settings.replicas()).read(VM).replica();
          if (phase.equals("complete")) {
            assertThat(replica.whole()).contains(ARRIVING);
            assertThat(node.images(VM)).containsExactly(RAW);
          } else {
            assertThat(replica).isEqualTo(Replica.NONE);
            assertThat(node.images(VM)).isEmpty();
          }
        });
  }

  /** The guest's QEMU ended while no daemon ran. */
  private static CrashScenario reattach() {
    return staged(
        VmOperationKinds.REATTACH,
        (node, phase) -> {
          node.configure(HERE, VM, "memory: 16\n");
          Files.createFile(Files.createDirectories(node.settings.run()).resolve(VM + ".qmp"));
        },
        (node, phase) -> {
          assertThat(node.settings.run()).isEmptyDirectory();
          assertThat(node.findings).containsExactly(VM + ": VM " + VM + " is stopped");
        });
  }

  /** The guest has stopped and left. GuestFreezeTest and CloudInitTest cover one that runs. */
  private static CrashScenario ofDepartedGuest(OperationKind kind) {
    return staged(
        kind,
        (node, phase) -> {
          node.configure(PEER, VM, UNLOCKED);
          node.journal.write(kind.of(VM.toString()));
        },
        GuestScenarios::isOnPeerOnly);
  }

  /** QEMU has ended too. InterruptedHibernationTest covers one that still exists. */
  private static CrashScenario hibernation() {
    String state = "vm-900210-state-suspend.raw";
    return staged(
        Hibernation.KIND,
        (node, phase) -> {
          node.image(VM, state);
          node.configure(
              HERE, VM, "lock: suspending\nmemory: 16\nvmstate: store:900210/" + state + "\n");
          node.journal.write(Hibernation.KIND.of(VM.toString()).inPhase(phase));
        },
        (node, phase) -> assertThat(node.images(VM)).isEmpty());
  }

  private static CrashScenario blockHelper() {
    List<ProcessHandle> tools = new ArrayList<>();
    return staged(
        StorageDaemon.KIND,
        (node, phase) -> {
          var unused = StorageDaemon.start(node.settings.run());
          try (Stream<Path> directories = Files.list(node.settings.run())) {
            String pid =
                Files.readString(StorageDaemon.pidFile(directories.findFirst().orElseThrow()));
            tools.add(ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow());
          }
        },
        (node, phase) -> {
          assertThat(node.settings.run()).isEmptyDirectory();
          // A zombie has no command.
          assertThat(tools).isNotEmpty().allMatch(tool -> tool.info().command().isEmpty());
        });
  }

  /** Only this host's partial file is removed; another host may still write to its own. */
  private static CrashScenario storage() {
    return staged(
        StorageRecovery.KIND,
        (node, phase) -> {
          String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
          Path dump = Files.createDirectories(node.root.resolve("store/dump"));
          Files.createFile(dump.resolve(".incoming-" + host + "-1-7-1"));
          Files.createFile(dump.resolve(".incoming-other.example-1-7-1"));
        },
        (node, phase) ->
            assertThat(node.root.resolve("store/dump").toFile().list())
                .containsExactly(".incoming-other.example-1-7-1"));
  }
}
