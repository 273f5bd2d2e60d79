package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Command.step;
import static org.quorate.api.storagemodel.Operation.ADD_DISK;
import static org.quorate.api.storagemodel.Operation.BACKUP;
import static org.quorate.api.storagemodel.Operation.BACKUP_MODE_STOP;
import static org.quorate.api.storagemodel.Operation.CLONE;
import static org.quorate.api.storagemodel.Operation.COLLECT;
import static org.quorate.api.storagemodel.Operation.COPY_OFFSITE;
import static org.quorate.api.storagemodel.Operation.CREATE;
import static org.quorate.api.storagemodel.Operation.CREATE_JOB;
import static org.quorate.api.storagemodel.Operation.DELETE_SNAPSHOT;
import static org.quorate.api.storagemodel.Operation.DESTROY;
import static org.quorate.api.storagemodel.Operation.FREE_UNUSED;
import static org.quorate.api.storagemodel.Operation.HIBERNATE;
import static org.quorate.api.storagemodel.Operation.MANAGE;
import static org.quorate.api.storagemodel.Operation.MIGRATE;
import static org.quorate.api.storagemodel.Operation.MOVE_DISK;
import static org.quorate.api.storagemodel.Operation.POWER_ON;
import static org.quorate.api.storagemodel.Operation.PRUNE;
import static org.quorate.api.storagemodel.Operation.REASSIGN;
import static org.quorate.api.storagemodel.Operation.REBOOT;
import static org.quorate.api.storagemodel.Operation.REMOVE_DISK;
import static org.quorate.api.storagemodel.Operation.RESIZE;
import static org.quorate.api.storagemodel.Operation.RESTORE;
import static org.quorate.api.storagemodel.Operation.RESTORE_LIVE;
import static org.quorate.api.storagemodel.Operation.RESTORE_STORED;
import static org.quorate.api.storagemodel.Operation.RESUME;
import static org.quorate.api.storagemodel.Operation.ROLLBACK;
import static org.quorate.api.storagemodel.Operation.SHUT_DOWN;
import static org.quorate.api.storagemodel.Operation.SHUT_DOWN_NODE;
import static org.quorate.api.storagemodel.Operation.SNAPSHOT;
import static org.quorate.api.storagemodel.Operation.START;
import static org.quorate.api.storagemodel.Operation.START_HA;
import static org.quorate.api.storagemodel.Operation.STOP;
import static org.quorate.api.storagemodel.Operation.STORE;
import static org.quorate.api.storagemodel.Operation.SYNC;
import static org.quorate.api.storagemodel.Operation.TEMPLATE;
import static org.quorate.api.storagemodel.Operation.VERIFY;
import static org.quorate.api.storagemodel.Operation.WRITE;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An operation whose kill points are enumerated, and the commands that prepare its guest. */
record Scenario(String name, List<Command> setup, Command subject) {
  private static final List<Scenario> ANY_GUEST =
      List.of(
          of("create", step(CREATE)),
          of("start", step(CREATE), step(START)),
          of("stop", step(CREATE), step(START), step(WRITE), step(STOP)),
          of("shutdown", step(CREATE), step(START), step(WRITE), step(SHUT_DOWN)),
          of("reboot", step(CREATE), step(START), step(WRITE), step(REBOOT)),
          of("destroy", step(CREATE), step(DESTROY)),
          of("add-disk", step(CREATE), step(ADD_DISK).on("scsi1")),
          of("hotplug", step(CREATE), step(START), step(WRITE), step(ADD_DISK).on("scsi1")),
          of("resize-stopped", step(CREATE), step(RESIZE)),
          of("move-stopped", step(CREATE), step(MOVE_DISK).to(Storage.POND).with("delete")),
          of(
              "reassign",
              step(CREATE).with("two disks"),
              step(CREATE).of(101),
              step(REASSIGN).on("scsi1")),
          of(
              "free-unused",
              step(CREATE).with("two disks"),
              step(REMOVE_DISK).on("scsi1"),
              step(FREE_UNUSED)),
          of("snapshot-stopped", step(CREATE).with("two disks"), step(SNAPSHOT)),
          of("snapshot-running", step(CREATE), step(START), step(WRITE), step(SNAPSHOT)),
          of(
              "rollback",
              step(CREATE).with("two disks"),
              step(SNAPSHOT),
              step(START),
              step(WRITE),
              step(ROLLBACK)),
          of(
              "delete-disk-snapshot",
              step(CREATE).with("two disks"),
              step(SNAPSHOT),
              step(WRITE),
              step(DELETE_SNAPSHOT)),
          of("template", step(CREATE), step(TEMPLATE)),
          of("clone", step(CREATE), step(CLONE)),
          of("backup-stopped", step(CREATE), step(BACKUP)),
          of("backup-running", step(CREATE), step(START), step(WRITE), step(BACKUP)),
          of("backup-mode-stop", step(CREATE), step(START), step(WRITE), step(BACKUP_MODE_STOP)),
          of("restore", step(CREATE), step(BACKUP), step(WRITE), step(RESTORE)),
          of("migrate-stopped", step(CREATE), step(MIGRATE).to("node2")),
          of("migrate-running", step(CREATE), step(START), step(WRITE), step(MIGRATE).to("node2")),
          of(
              "migrate-shared",
              step(CREATE).to(Storage.NAS),
              step(START),
              step(WRITE),
              step(MIGRATE).to("node2")),
          of(
              "sync-first",
              step(CREATE),
              step(START),
              step(WRITE),
              step(CREATE_JOB).to("node2"),
              step(SYNC)),
          of(
              "sync-next",
              step(CREATE),
              step(START),
              step(WRITE),
              step(CREATE_JOB).to("node2"),
              step(SYNC),
              step(WRITE),
              step(SYNC)),
          of(
              "migrate-replica",
              step(CREATE),
              step(START),
              step(WRITE),
              step(CREATE_JOB).to("node2"),
              step(SYNC),
              step(WRITE),
              step(MIGRATE).to("node2")));

  /** The source is lost at the kill point, and the configuration is moved: {@link MovedByHand}. */
  private static final List<Scenario> MOVED =
      List.of(
          of("moved-stopped", step(CREATE).with("two disks"), moved()),
          of("moved-unlocked", step(CREATE), moved(MovedByHand.UNLOCKED)),
          of("moved-running", step(CREATE), step(START), step(WRITE), moved()),
          of(
              "moved-rebooted",
              step(CREATE),
              step(START),
              step(WRITE),
              moved(MovedByHand.REBOOTED)));

  private static final List<Scenario> NODE_SHUTDOWNS =
      List.of(
          replicated("node-poweroff", step(MANAGE), step(SHUT_DOWN_NODE)),
          replicated("node-poweroff-unmanaged", step(SHUT_DOWN_NODE)),
          replicated("node-poweroff-migrate", step(MANAGE), step(SHUT_DOWN_NODE).with("migrate")),
          replicated("node-reboot", step(MANAGE), step(SHUT_DOWN_NODE).with("reboot")));

  private static final List<Scenario> VMS_ONLY =
      List.of(
          stored("datastore-live-restore", step(STOP), step(RESTORE_LIVE)),
          of("clone-running", step(CREATE), step(START), step(WRITE), step(CLONE).with("running")),
          of("resize-running", step(CREATE), step(START), step(WRITE), step(RESIZE)),
          of(
              "move-running",
              step(CREATE),
              step(START),
              step(WRITE),
              step(MOVE_DISK).to(Storage.POND).with("delete")),
          of(
              "unplug",
              step(CREATE).with("two disks"),
              step(START),
              step(WRITE),
              step(REMOVE_DISK).on("scsi1")),
          of("hibernate", step(CREATE), step(START), step(WRITE), step(HIBERNATE)),
          of("resume", step(CREATE), step(START), step(WRITE), step(HIBERNATE), step(RESUME)),
          of(
              "snapshot-memory",
              step(CREATE),
              step(START),
              step(WRITE),
              step(SNAPSHOT).with("vmstate")),
          of(
              "rollback-memory",
              step(CREATE),
              step(START),
              step(WRITE),
              step(SNAPSHOT).with("vmstate"),
              step(WRITE),
              step(ROLLBACK)),
          of(
              "delete-snapshot",
              step(CREATE),
              step(START),
              step(WRITE),
              step(SNAPSHOT).with("vmstate"),
              step(WRITE),
              step(DELETE_SNAPSHOT)));

  private static final List<Scenario> DATASTORES =
      List.of(
          of("datastore-first", step(CREATE), step(START), step(WRITE), step(STORE)),
          of(
              "datastore-stopped",
              step(CREATE),
              step(STORE),
              step(WRITE).with("last chunk"),
              step(STORE)),
          stored("datastore-next", step(STORE)),
          stored("datastore-migrate", step(MIGRATE).to("node2")),
          stored("datastore-prune", step(STORE), step(STORE), step(PRUNE)),
          stored("datastore-collect", step(STORE), step(PRUNE), step(COLLECT)),
          stored("datastore-verify", step(VERIFY)),
          stored("datastore-sync", step(STORE), step(COPY_OFFSITE)),
          stored("datastore-restore", step(STOP), step(RESTORE_STORED)));

  /** The last command is the one that is interrupted. */
  private static Scenario of(String name, Command... commands) {
    List<Command> all = List.of(commands);
    return new Scenario(name, all.subList(0, all.size() - 1), all.getLast());
  }

  private static Command moved(String... choices) {
    return step(MIGRATE)
        .to("node2")
        .with(
            Stream.concat(Stream.of(MovedByHand.CHOICE), Stream.of(choices))
                .toArray(String[]::new));
  }

  /** The guest runs, and has written since its last sync. */
  private static Scenario replicated(String name, Command... last) {
    Stream<Command> first =
        Stream.of(
            step(START_HA),
            step(CREATE),
            step(START),
            step(CREATE_JOB).to("node2"),
            step(SYNC),
            step(WRITE));
    return of(name, Stream.concat(first, Stream.of(last)).toArray(Command[]::new));
  }

  /** The guest runs, and has changed a chunk since its backup that no later write changes. */
  private static Scenario stored(String name, Command... last) {
    Stream<Command> first =
        Stream.of(step(CREATE), step(START), step(STORE), step(WRITE).with("last chunk"));
    return of(name, Stream.concat(first, Stream.of(last)).toArray(Command[]::new));
  }

  /** Containers have no snapshots on directories. */
  Settings adapt(Settings settings) {
    if (uses(STORE)) {
      return settings.withDatastores();
    }
    return settings.containers() && uses(SNAPSHOT) ? settings.on(StorageKind.BTRFS) : settings;
  }

  static List<Scenario> all(Settings settings) {
    Scenario shared =
        of(
            "node-poweroff-shared",
            step(START_HA),
            step(CREATE).to(settings.kind().isShared() ? Storage.TANK : Storage.NAS),
            step(MANAGE),
            step(START),
            step(WRITE),
            step(SHUT_DOWN_NODE));
    return Stream.of(
            ANY_GUEST,
            MOVED,
            DATASTORES,
            NODE_SHUTDOWNS,
            List.of(shared),
            settings.containers() ? List.<Scenario>of() : VMS_ONLY)
        .flatMap(List::stream)
        .filter(one -> one.isPossibleOn(settings.kind()))
        .toList();
  }

  private boolean isPossibleOn(StorageKind kind) {
    return switch (kind) {
      case LVM -> !uses(SYNC) && !uses(SNAPSHOT) && !uses(TEMPLATE);
      case RBD -> !uses(SYNC) && !subject.asks(MovedByHand.CHOICE); // nothing is copied
      case DIR, BTRFS, LVMTHIN, ZFS -> true;
    };
  }

  private boolean uses(Operation operation) {
    return subject.operation() == operation
        || setup.stream().anyMatch(one -> one.operation() == operation);
  }

  /** What follows the recovery. Commands that do not apply to the guest's state are skipped. */
  List<Command> followUp() {
    if (uses(STORE)) {
      return List.of(
          subject, step(STORE), step(PRUNE), step(COLLECT), step(RESTORE_STORED).of(102));
    }
    if (subject.operation() == SHUT_DOWN_NODE) {
      return List.of(step(POWER_ON), step(START), step(SYNC), step(WRITE), step(MIGRATE));
    }
    List<Command> commands = new ArrayList<>();
    if (subject.operation() == BACKUP || subject.operation() == BACKUP_MODE_STOP) {
      commands.add(step(RESTORE).of(102));
    }
    commands.addAll(List.of(subject, step(RESUME)));
    if (subject.operation() == SNAPSHOT) {
      commands.addAll(List.of(step(ROLLBACK), step(DELETE_SNAPSHOT)));
    }
    commands.addAll(
        List.of(step(BACKUP), step(WRITE), step(MIGRATE).to("node3"), step(STOP), step(START)));
    return commands;
  }
}
