package org.quorate.api.storagemodel;

import static org.awaitility.Awaitility.await;
import static org.quorate.api.storagemodel.Context.options;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.api.Verb;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.GarbageCollection;

/** Removal, garbage collection, damage, verification and sync of backups in datastores. */
final class DatastoreOperations {
  private DatastoreOperations() {}

  static Store store(Context c) {
    return c.command().chance("offsite", 15) ? Store.OFFSITE : Store.VAULT;
  }

  /** Oldest first within each group. */
  static List<Store.Backup> backups(Model model, Store store) {
    return model.backups.keySet().stream().filter(one -> one.store() == store).toList();
  }

  private static String node(Context c) {
    return c.cluster().isOn(c.command().node())
        ? c.command().node()
        : c.cluster().nodesOn().getFirst();
  }

  private static Plan pvesm(
      Context c, String line, Store store, Verb verb, String path, Map<String, String> options) {
    return c.call(node(c), "pvesm " + line, verb, store.path(node(c)) + path, options)
        .writesTo(c.cluster().datastores().get(store));
  }

  static Optional<Plan> remove(Context c) {
    if (c.model().backups.isEmpty()) {
      return Optional.empty();
    }
    Store.Backup backup = c.command().pick("backup", c.model().backups.keySet());
    return removing(c, List.of(backup), free(c, backup)).planned();
  }

  static Plan free(Context c, Store.Backup backup) {
    return pvesm(
        c,
        "free " + backup,
        backup.store(),
        Verb.DELETE,
        "/content/" + backup.toString().replace("/", "%2F"),
        options());
  }

  static Optional<Plan> prune(Context c) {
    Store store = store(c);
    // A backup that took the next free second displaces no other while that lies in the future.
    for (Store.Backup backup : backups(c.model(), store)) {
      Instant dated = Instant.parse(backup.toString().replaceFirst(".*/", ""));
      if (dated.isAfter(Instant.now())) {
        await().pollInSameThread().until(() -> Instant.now().isAfter(dated));
      }
    }
    int keep = c.command().chance("keep two", 50) ? 2 : 1;
    List<Store.Backup> old =
        backups(c.model(), store).stream()
            .collect(Collectors.groupingBy(Store.Backup::group))
            .values()
            .stream()
            .flatMap(group -> expired(c, group.reversed(), keep).stream())
            .toList();
    Plan plan =
        pvesm(
            c,
            "prune-backups " + store,
            store,
            Verb.DELETE,
            "/prunebackups",
            options("prune-backups", "keep-last=" + keep));
    return old.isEmpty() ? Optional.empty() : removing(c, old, plan).planned();
  }

  /** A backup that a verification or a restore has found damaged displaces no other. */
  private static List<Store.Backup> expired(Context c, List<Store.Backup> newestFirst, int keep) {
    List<Store.Backup> keptInstead =
        newestFirst.stream()
            .filter(one -> !verification(c.seen(), one).equals("failed"))
            .limit(keep)
            .toList();
    return newestFirst.stream().skip(keep).filter(one -> !keptInstead.contains(one)).toList();
  }

  private static String verification(Observation seen, Store.Backup backup) {
    return seen.listed().get(backup).path("verification").path("state").asString("");
  }

  /** An interruption may leave any of them, but only as a whole. */
  private static Plan removing(Context c, List<Store.Backup> backups, Plan plan) {
    return plan.onAttempt(
            model -> {
              Set<Store.Backup> present = Observation.backups(c.cluster()).keySet();
              backups.stream().filter(one -> !present.contains(one)).forEach(model.backups::remove);
            })
        .effect(model -> backups.forEach(model.backups::remove))
        .mustSucceedIf(true);
  }

  static Optional<Plan> collect(Context c) {
    Store store = store(c);
    DatastoreFiles files = c.cluster().datastores().get(store);
    boolean garbage = !files.unusedChunks().isEmpty();
    if (!garbage && c.command().chance("pointless", 95)) {
      return Optional.empty();
    }
    return pvesm(c, "gc " + store, store, Verb.POST, "/quorate/gc", options())
        .variant(garbage ? "garbage" : "clean")
        .mustSucceedIf(true)
        .ensures((_, statistics) ->
            statistics.require(
                Invariant.NO_GARBAGE,
                files.unusedChunks().isEmpty(),
                "no backup uses %s",
                files.unusedChunks()))
        .planned();
  }

  static Optional<Plan> damage(Context c) {
    List<Store.Backup> backups = backups(c.model(), Store.VAULT);
    if (backups.isEmpty() || !damaged(c).isEmpty()) {
      return Optional.empty();
    }
    Store.Backup backup = c.command().pick("backup", backups);
    Path chunk = c.command().pick("chunk", c.seen().backups().get(backup).chunks());
    DatastoreFiles.Damage damage =
        c.command().pick("damage", List.of(DatastoreFiles.Damage.values()));
    return new Plan(
            node(c),
            "# %s chunk %.8s of %s".formatted(damage, chunk.getFileName(), backup),
            () -> damage.apply(chunk))
        .effect(model -> model.damagedChunks.put(chunk, false))
        .planned();
  }

  private static Set<Store.Backup> damaged(Context c) {
    return c.model().backups.keySet().stream()
        .filter(one -> !c.seen().backups().get(one).damaged().isEmpty())
        .collect(Collectors.toSet());
  }

  /** The task fails if it finds damage, so its marks tell whether it has done its work. */
  static Optional<Plan> verify(Context c) {
    List<Store.Backup> backups = backups(c.model(), Store.VAULT);
    Set<Store.Backup> damaged = damaged(c);
    boolean news = !damaged.isEmpty() && c.model().damagedChunks.containsValue(false);
    if (backups.isEmpty() || (!news && c.command().chance("pointless", 92))) {
      return Optional.empty();
    }
    Plan call =
        pvesm(c, "verify " + Store.VAULT, Store.VAULT, Verb.POST, "/quorate/verify", options());
    return call.variant(damaged.isEmpty() ? "intact" : "damaged")
        .mustBeRefusedIf(!damaged.isEmpty())
        .mustSucceedIf(true)
        .onAttempt(model -> {
          if (c.command().fault() == Fault.NONE || !call.faults.contains(c.command().fault())) {
            damaged.forEach(one ->
                c.seen()
                    .backups()
                    .get(one)
                    .damaged()
                    .forEach(chunk -> model.damagedChunks.put(chunk, true)));
          }
        })
        .ensures((seen, statistics) -> {
          for (Store.Backup backup : backups) {
            String state = verification(seen, backup);
            String expected = damaged.contains(backup) ? "failed" : "ok";
            statistics.require(
                Invariant.DAMAGE_REPORTED,
                state.equals(expected),
                "the verification state of %s is '%s', expected '%s'",
                backup,
                state,
                expected);
          }
        })
        .planned();
  }

  /** A damaged backup may be copied only if the target has intact copies of its damaged chunks. */
  static Optional<Plan> sync(Context c) {
    Map<String, Store.Backup> absent = new HashMap<>(); // by manifest: a copy's name may differ
    backups(c.model(), Store.VAULT).forEach(one -> absent.put(manifest(c, one), one));
    backups(c.model(), Store.OFFSITE).forEach(one -> absent.remove(manifest(c, one)));
    if (absent.isEmpty()) {
      return Optional.empty();
    }
    Set<Store.Backup> damaged = damaged(c);
    List<String> due =
        absent.keySet().stream()
            .filter(one -> !damaged.contains(absent.get(one)))
            .filter(one -> !c.model().everOffsite.contains(one))
            .toList();
    return pvesm(
            c,
            "sync " + Store.VAULT,
            Store.VAULT,
            Verb.POST,
            "/quorate/sync",
            options("target", Store.OFFSITE))
        .writesTo(c.cluster().datastores().get(Store.OFFSITE))
        .underCollection(() -> collectElsewhere(c, Store.OFFSITE, List.of()))
        .onAttempt(model -> {
          // A second copy of one backup stays out of the model, and so breaks BACKUPS_LISTED.
          Map<String, Store.Backup> awaited = new HashMap<>(absent);
          Observation.backups(c.cluster())
              .forEach((name, copy) -> {
                if (name.store() == Store.OFFSITE && awaited.containsKey(copy.manifest())) {
                  model.backups.put(name, model.backups.get(awaited.remove(copy.manifest())));
                }
              });
        })
        .ensures((seen, statistics) -> {
          statistics.require(
              Invariant.BACKUPS_LISTED,
              seen.manifests(Store.OFFSITE).containsAll(due),
              "the sync has not copied all of %s",
              due.stream().map(absent::get).toList());
          if (due.stream()
              .anyMatch(one -> c.model().backups.containsKey(absent.get(one).in(Store.OFFSITE)))) {
            statistics.count("COPY_OFFSITE/name-taken", "done");
          }
        })
        .variant(due.isEmpty() ? "none" : "new")
        .mustSucceedIf(damaged.isEmpty())
        .planned();
  }

  private static String manifest(Context c, Store.Backup backup) {
    return c.seen().backups().get(backup).manifest();
  }

  /** Removes backups and collects as another cluster would, without this cluster's locks. */
  static void collectElsewhere(Context c, Store store, List<Store.Backup> removed)
      throws IOException {
    Datastore datastore =
        Datastore.open(c.cluster().datastores().get(store).root(), Optional.empty());
    for (Store.Backup backup : removed) {
      datastore.remove(BackupId.parse(backup.name()).orElseThrow());
    }
    for (int run = 0; run < 2; run++) { // the second may remove what the first has set aside
      GarbageCollection.run(datastore, line -> c.cluster().log("elsewhere", line));
    }
  }
}
