package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.quorate.api.Verb;

/** Restores from a datastore. */
final class DatastoreRestores {
  /** In KiB/s: the restore cannot end before the test lifts this limit. */
  private static final int CRAWL = 1;

  /** What ends the task of a live restore after its guest has written. */
  private enum Interruption {
    STOP,
    KILL,
    POWER_CUT
  }

  private DatastoreRestores() {}

  static Optional<Plan> restore(Context c) {
    return CopyOperations.restoringNode(c)
        .filter(_ -> !c.model().backups.isEmpty())
        .map(node ->
            restore(c, node, c.command().pick("backup", c.model().backups.keySet()), Map.of()));
  }

  private static Plan restore(
      Context c, String node, Store.Backup backup, Map<String, String> options) {
    boolean damaged = !c.seen().backups().get(backup).damaged().isEmpty();
    return CopyOperations.restore(
        c,
        node,
        new CopyOperations.Source(
            backup.toString(),
            backup.toString(),
            backup.isOfContainer(),
            c.model().backups.get(backup),
            damaged),
        options);
  }

  static Optional<Plan> restoreLive(Context c) {
    List<Store.Backup> backups =
        c.model().backups.keySet().stream()
            .filter(one -> !one.isOfContainer() && c.seen().backups().get(one).damaged().isEmpty())
            .toList();
    return CopyOperations.restoringNode(c)
        .filter(_ -> !backups.isEmpty())
        .flatMap(node -> restoreLive(c, node, c.command().pick("backup", backups)));
  }

  private static Optional<Plan> restoreLive(Context c, String node, Store.Backup backup) {
    Plan plan = restore(c, node, backup, options("live-restore", true));
    if (c.seen().backups().get(backup).isOfTemplate()) {
      return Optional.empty();
    }
    if (plan.expectation == Plan.Expectation.SUCCESS
        && !plan.faults.contains(c.command().fault())
        && c.command().chance("interrupted", 80)) {
      return interrupted(c, node, backup).planned();
    }
    return plan.effect(c.change(guest -> guest.running = true))
        .interruptionMay(model ->
            Optional.ofNullable(model.guests.get(c.vmid()))
                .ifPresent(guest -> guest.running = false))
        .planned();
  }

  /** The guest writes to its unfinished disk before the interruption, and the restore resumes. */
  private static Plan interrupted(Context c, String node, Store.Backup backup) {
    Plan begin = restore(c, node, backup, options("live-restore", true, "bwlimit", CRAWL));
    Interruption interruption = c.command().pick("interruption", List.of(Interruption.values()));
    boolean restart = interruption != Interruption.KILL && c.command().chance("restart", 60);
    int blocks = c.model().backups.get(backup).get("scsi0").content().size();
    Content.Write write =
        new Content.Write(
            c.pattern(),
            c.command().choose("offset", c.command().chance("over data", 50) ? 12 : blocks),
            1);
    String vm = "/nodes/" + node + "/qemu/" + c.vmid();
    TestCluster cluster = c.cluster();
    Plan.Action action =
        () -> {
          FutureTask<Void> task =
              new FutureTask<>(() -> {
                begin.action.run();
                return null;
              });
          Thread.ofPlatform().daemon().start(task);
          awaitStart(c, node, task).write("scsi0", write);
          requireRefusals(c, node, vm, backup);
          switch (interruption) {
            case STOP -> cluster.call(node, Verb.POST, vm + "/status/stop", Map.of());
            case KILL -> {
              cluster.daemon(node).kill();
              cluster.restartIfKilled(node);
            }
            case POWER_CUT -> {
              cluster.powerOff(node);
              cluster.powerOn(node);
            }
          }
          if (restart) {
            cluster.call(node, Verb.POST, vm + "/status/start", Map.of());
          }
          if (isRestoring(c)) {
            cluster.call(node, Verb.POST, vm + "/quorate/live-restore", options("bwlimit", 0));
          }
        };
    return new Plan(
            node,
            "%s  # %s to scsi0; %s%s; resume"
                .formatted(begin.text, write, interruption, restart ? "; start" : ""),
            action)
        .onAttempt(begin.attempt)
        .effect(begin.effect)
        .effect(model ->
            model.guests.values().stream()
                .filter(guest -> interruption == Interruption.POWER_CUT && guest.node.equals(node))
                .forEach(guest -> guest.running = false))
        .effect(
            c.change(guest -> {
              guest.running = interruption == Interruption.KILL;
              guest.write("scsi0", write);
              guest.running |= restart;
            }))
        .variant(interruption.name())
        .mustSucceedIf(true);
  }

  private static boolean isRestoring(Context c) throws IOException {
    return Observation.guests(c.cluster()).get(c.vmid()).isRestoring();
  }

  private static RunningGuest awaitStart(Context c, String node, FutureTask<Void> task)
      throws InterruptedException {
    while (true) { // the task has a time limit
      boolean ended = task.isDone();
      Optional<RunningGuest> qemu = c.cluster().qemu(node, c.vmid());
      if (qemu.isPresent() && qemu.get().isRunning()) {
        return qemu.get();
      }
      if (ended) {
        throw new Invariant.Violation(
            Invariant.MUST_SUCCEED,
            "the VM has not started: "
                + (task.state() == Future.State.FAILED ? task.exceptionNow() : "no error"));
      }
      Thread.sleep(50);
    }
  }

  /** Nothing may copy the unfinished disks, or remove the backup that they still need. */
  private static void requireRefusals(Context c, String node, String vm, Store.Backup backup)
      throws IOException, InterruptedException {
    String other =
        c.cluster().nodesOn().stream().filter(one -> !one.equals(node)).findFirst().orElseThrow();
    for (Plan plan :
        List.of(
            DatastoreOperations.free(c, backup),
            c.call(
                node,
                "vzdump",
                Verb.POST,
                "/nodes/" + node + "/vzdump",
                options("vmid", c.vmid(), "storage", Store.VAULT)),
            c.call(node, "qm snapshot", Verb.POST, vm + "/snapshot", options("snapname", "early")),
            c.call(node, "qm clone", Verb.POST, vm + "/clone", options("newid", 199, "full", true)),
            c.call(
                node,
                "qm migrate",
                Verb.POST,
                vm + "/migrate",
                options("target", other, "online", true, "with-local-disks", true)))) {
      String answer = Sequence.attempt(plan).orElse("");
      c.cluster().log(node, plan.text + ": " + answer);
      if (answer.isEmpty()) {
        throw new Invariant.Violation(
            Invariant.MUST_REFUSE, plan.text + " succeeded during a live restore");
      }
    }
  }
}
