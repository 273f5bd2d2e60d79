package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.storagemodel.Command.step;
import static org.quorate.api.storagemodel.Operation.BACKUP;
import static org.quorate.api.storagemodel.Operation.BACKUP_MODE_STOP;
import static org.quorate.api.storagemodel.Operation.CLONE;
import static org.quorate.api.storagemodel.Operation.CREATE;
import static org.quorate.api.storagemodel.Operation.CREATE_JOB;
import static org.quorate.api.storagemodel.Operation.DELETE_SNAPSHOT;
import static org.quorate.api.storagemodel.Operation.DESTROY;
import static org.quorate.api.storagemodel.Operation.HIBERNATE;
import static org.quorate.api.storagemodel.Operation.MANAGE;
import static org.quorate.api.storagemodel.Operation.MIGRATE;
import static org.quorate.api.storagemodel.Operation.MOVE_DISK;
import static org.quorate.api.storagemodel.Operation.POWER_ON;
import static org.quorate.api.storagemodel.Operation.PROTECT;
import static org.quorate.api.storagemodel.Operation.REASSIGN;
import static org.quorate.api.storagemodel.Operation.REBOOT;
import static org.quorate.api.storagemodel.Operation.REFUSED;
import static org.quorate.api.storagemodel.Operation.RESIZE;
import static org.quorate.api.storagemodel.Operation.RESTORE;
import static org.quorate.api.storagemodel.Operation.RESUME;
import static org.quorate.api.storagemodel.Operation.ROLLBACK;
import static org.quorate.api.storagemodel.Operation.SET_ARMED;
import static org.quorate.api.storagemodel.Operation.SHUT_DOWN;
import static org.quorate.api.storagemodel.Operation.SHUT_DOWN_NODE;
import static org.quorate.api.storagemodel.Operation.SNAPSHOT;
import static org.quorate.api.storagemodel.Operation.START;
import static org.quorate.api.storagemodel.Operation.START_HA;
import static org.quorate.api.storagemodel.Operation.STOP;
import static org.quorate.api.storagemodel.Operation.SUSPEND;
import static org.quorate.api.storagemodel.Operation.SYNC;
import static org.quorate.api.storagemodel.Operation.TEMPLATE;
import static org.quorate.api.storagemodel.Operation.WRITE;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/**
 * Takes a VM and a container, each with and without HA, through the same commands. The real HA
 * managers run in all four cases, and every {@link Invariant} is checked after each command.
 */
@Tag(Suite.CONTAINERS)
@ExtendWith(Instrumented.class)
class GuestContractTest {
  /** The commands for one kind of guest. They begin with a stopped guest that has two disks. */
  private record Script(boolean vm, boolean managed, List<Command> commands) {
    Script then(Command... more) {
      return onlyIf(true, more);
    }

    Script onlyIf(boolean condition, Command... more) {
      if (condition) {
        commands.addAll(List.of(more));
      }
      return this;
    }
  }

  @Test
  void power() throws Exception {
    holdsForEveryGuest(s ->
        s.then(Refusal.REBOOT_STOPPED.step(), Refusal.SUSPEND_STOPPED.step())
            .then(step(START), step(WRITE), step(SUSPEND), step(WRITE), step(REBOOT))
            .onlyIf(s.vm(), step(WRITE), step(HIBERNATE))
            .onlyIf(
                s.vm() && !s.managed(),
                step(RESUME),
                step(WRITE),
                step(HIBERNATE),
                step(RESUME).with("by start"))
            .onlyIf(s.managed(), Refusal.REBOOT_WITHOUT_MANAGER.step())
            .then(Refusal.DESTROY_RUNNING.step(), Refusal.TEMPLATE_RUNNING.step())
            .then(step(WRITE), step(SHUT_DOWN), step(START), step(WRITE), step(STOP))
            .onlyIf(s.managed(), Refusal.DESTROY_MANAGED.step())
            .then(step(DESTROY).with("purge")));
  }

  @Test
  void snapshots() throws Exception {
    holdsForEveryGuest(s ->
        s.then(step(SNAPSHOT), Refusal.SNAPSHOT_WITH_USED_NAME.step())
            .then(step(WRITE), step(CLONE), step(ROLLBACK), step(ROLLBACK).with("start"))
            .then(step(WRITE), step(DELETE_SNAPSHOT), step(SNAPSHOT), step(WRITE))
            .then(Refusal.ROLLBACK_TO_UNKNOWN.step())
            .onlyIf(s.managed(), step(SET_ARMED).with("disarm"), step(REBOOT))
            .onlyIf(s.managed(), Refusal.ROLLBACK_DISARMED.step(), step(SET_ARMED))
            .then(step(ROLLBACK).with("start"), step(WRITE), step(ROLLBACK))
            .onlyIf(!s.managed(), step(START))
            .then(step(WRITE), step(DELETE_SNAPSHOT))
            .onlyIf(s.vm(), step(SNAPSHOT).with("vmstate"), step(WRITE), step(ROLLBACK))
            .onlyIf(s.vm(), step(WRITE), step(STOP), step(ROLLBACK)));
  }

  @Test
  void disksAndClones() throws Exception {
    holdsForEveryGuest(s ->
        s.then(step(RESIZE), Refusal.SHRINK.step())
            .then(step(CREATE).of(101), Refusal.CLONE_TO_USED_ID.step())
            .then(step(REASSIGN).on("scsi1"), step(DESTROY).of(101))
            .then(step(MOVE_DISK).to(Storage.POND).with("delete"), step(START), step(WRITE))
            .then(step(STOP), step(MOVE_DISK).with("delete"))
            .then(step(CLONE), step(DESTROY).of(101))
            .then(step(TEMPLATE), Refusal.START_TEMPLATE.step())
            .then(step(CLONE).with("linked"), step(START).of(101), step(WRITE).of(101)));
  }

  @Test
  void backups() throws Exception {
    holdsForEveryGuest(s -> {
      s.then(step(BACKUP), step(WRITE), step(PROTECT))
          .then(Refusal.DESTROY_PROTECTED.step(), Refusal.RESTORE_PROTECTED.step())
          .then(step(PROTECT), step(RESTORE), step(START), Refusal.RESTORE_RUNNING.step());
      for (Command backup :
          List.of(step(BACKUP), step(BACKUP).with("suspend"), step(BACKUP_MODE_STOP))) {
        s.then(step(WRITE), backup, step(WRITE), step(STOP), step(RESTORE).with("start"));
      }
    });
  }

  @Test
  void migrationAndNodeShutdown() throws Exception {
    holdsForEveryGuest(s ->
        s.then(step(CREATE_JOB).to("node2"), step(SYNC), step(WRITE))
            .then(step(MIGRATE).to("node2"), step(START), step(WRITE), step(MIGRATE))
            .then(step(WRITE), step(SHUT_DOWN_NODE), step(POWER_ON))
            .onlyIf(!s.managed(), step(START))
            .then(step(SYNC), step(WRITE), step(SHUT_DOWN_NODE).with("final sync fails")));
  }

  private static void holdsForEveryGuest(Consumer<Script> contract) throws Exception {
    List<Future<Optional<String>>> runs = new ArrayList<>();
    try (ExecutorService workers = Executors.newCachedThreadPool()) {
      for (boolean vm : List.of(true, false)) {
        for (boolean managed : List.of(false, true)) {
          Script script = new Script(vm, managed, new ArrayList<>());
          contract.accept(
              script
                  .then(step(START_HA), step(CREATE).with("two disks"))
                  .onlyIf(managed, step(MANAGE)));
          runs.add(workers.submit(() -> failure(script)));
        }
      }
    }
    List<String> failures = new ArrayList<>();
    for (Future<Optional<String>> run : runs) {
      run.get().ifPresent(failures::add);
    }
    assertThat(failures).isEmpty();
  }

  private static Optional<String> failure(Script script) throws Exception {
    Settings vms = Settings.of(false, 1, script.commands().size());
    Statistics outcomes = new Statistics();
    Sequence.Result result =
        Sequence.run(
            script.vm() ? vms : vms.withContainers().on(StorageKind.BTRFS),
            script.commands().iterator(),
            outcomes);
    int asExpected =
        outcomes.of(REFUSED, "refused")
            + Stream.of(Operation.values()).mapToInt(one -> outcomes.of(one, "done")).sum();
    if (Boolean.getBoolean(Settings.PREFIX + "trace")) {
      System.out.println(String.join("\n", result.transcript()));
    }
    String guest = (script.vm() ? "a VM" : "a container") + (script.managed() ? " under HA" : "");
    return result.violation().isEmpty() && asExpected == script.commands().size()
        ? Optional.empty()
        : Optional.of(result.report(guest, "-Dsuite=containers -Dtest=GuestContractTest"));
  }
}
