package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.api.Verb;

/** Backups to a datastore, and when they must be incremental. */
final class DatastoreBackups {
  /** What a running VM's bitmaps must survive. */
  private static final Set<Operation> KEEP_BITMAPS =
      Set.of(
          Operation.WRITE,
          Operation.MIGRATE,
          Operation.STORE,
          Operation.BACKUP,
          Operation.SYNC,
          Operation.CREATE_JOB,
          Operation.PROTECT,
          Operation.RESCAN,
          Operation.REMOVE_STORED,
          Operation.PRUNE,
          Operation.COLLECT,
          Operation.VERIFY);

  private DatastoreBackups() {}

  /** Forgets the bitmaps that the product may rightly distrust after a command. */
  static void note(Model model, Command command, boolean disturbed) {
    model.guests.forEach((vmid, guest) -> {
      boolean concerned = vmid == command.vmid();
      if (!guest.running
          || disturbed
          || command.operation() == Operation.FAIL_OVER
          || (concerned && !KEEP_BITMAPS.contains(command.operation()))) {
        guest.bases.clear();
      } else if (concerned && command.operation() == Operation.MIGRATE) {
        guest.bases.replaceAll((_, base) -> new Model.Base(base.backup(), true));
      }
    });
  }

  static Optional<Plan> backup(Context c) {
    if (!c.isAvailable() || (!c.guest().running && c.command().chance("rather running", 60))) {
      return Optional.empty();
    }
    String node = c.guest().node;
    Store store = DatastoreOperations.store(c);
    String group = (c.isContainer() ? "ct/" : "vm/") + c.vmid();
    List<Store.Backup> earlier =
        DatastoreOperations.backups(c.model(), store).stream()
            .filter(one -> one.group().equals(group))
            .toList();
    boolean stop =
        c.guest().running && Instrumented.isActive() && c.command().chance("mode stop", 5);
    Map<String, String> options = options("vmid", c.vmid(), "storage", store, "remove", 0);
    if (stop) {
      options.put("mode", "stop");
    }

    Plan plan =
        c.call(node, "vzdump " + c.vmid(), Verb.POST, "/nodes/" + node + "/vzdump", options);
    List<Store.Backup> removed = new ArrayList<>();
    List<Store.Backup> added = new ArrayList<>();
    plan.underCollection(
            () -> {
              removed.addAll(earlier);
              DatastoreOperations.collectElsewhere(c, store, earlier);
            })
        .onAttempt(model -> removed.forEach(model.backups::remove))
        .onAttempt(model -> added.addAll(addNew(c, model)))
        .ensures((seen, statistics) -> {
          statistics.require(
              Invariant.BACKUPS_LISTED, added.size() == 1, "the backup has added %s", added);
          if (earlier.stream()
              .anyMatch(one ->
                  !removed.contains(one)
                      && seen.backups().get(one).damaged().size()
                          < c.seen().backups().get(one).damaged().size())) {
            statistics.count("STORE/repair", "done");
          }
          if (!c.isContainer() && !stop && removed.isEmpty()) {
            checkIncremental(c, store, earlier, statistics);
          }
        });
    if (stop) {
      plan.effect(c.change(guest -> guest.memory = 0))
          .effect(c.change(guest -> guest.bases.clear()));
    } else if (c.guest().running) {
      plan.under(Fault.CONCURRENT_WRITE)
          .effect(
              c.change(guest ->
                  added.stream()
                      .filter(_ -> c.command().fault() != Fault.KILLED_DAEMON)
                      .forEach(one -> guest.bases.put(store, new Model.Base(one, false)))));
    }
    return plan.variant(
            c.isContainer()
                ? "container"
                : stop ? "mode-stop" : c.guest().running ? "live" : "stopped")
        .writesTo(c.cluster().datastores().get(store))
        .mustSucceedIf(true)
        .planned();
  }

  /**
   * Whatever even a failed command has committed must have the guest's disks from before or after a
   * concurrent write, and no chunk that is known to be damaged.
   */
  private static Set<Store.Backup> addNew(Context c, Model model) {
    Map<Store.Backup, DatastoreFiles.Backup> added = Observation.backups(c.cluster());
    added.keySet().removeAll(model.backups.keySet());
    Map<String, Model.Disk> written = model.guests.get(c.vmid()).disks;
    added.forEach((name, backup) -> {
      model.backups.put(name, Map.copyOf(backup.has(written) ? written : c.guest().disks));
      backup.chunks().forEach(chunk -> model.damagedChunks.remove(chunk, true));
    });
    return added.keySet();
  }

  private static void checkIncremental(
      Context c, Store store, List<Store.Backup> earlier, Statistics statistics) {
    boolean incremental =
        c.cluster().peekLog().stream().anyMatch(line -> line.contains("scsi0: incremental"));
    if (incremental) {
      statistics.count("STORE/incremental", "done");
    }
    Model.Base base = c.guest().bases.get(store);
    if (base != null
        && c.guest().running
        && !earlier.isEmpty()
        && earlier.getLast().equals(base.backup())
        && c.model().damagedChunks.isEmpty()) {
      statistics.require(
          Invariant.BITMAP_RIGHT,
          incremental,
          "scsi0 was read in full, although %s is its base",
          base.backup());
      if (base.migrated()) {
        statistics.count("STORE/incremental-after-MIGRATE", "done");
      }
    }
  }
}
