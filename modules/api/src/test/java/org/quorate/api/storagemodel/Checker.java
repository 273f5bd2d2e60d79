package org.quorate.api.storagemodel;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Compares an observation with the model; throws at the first broken {@link Invariant}. */
record Checker(Model model, Observation seen, Statistics statistics) {
  /** The jobs run daily. */
  private static final Duration PERIOD = Duration.ofHours(25);

  void check() {
    statistics.require(
        Invariant.CONFIGURATION,
        seen.guests().keySet().equals(model.guests.keySet()),
        "the guests are %s, expected %s",
        seen.guests().keySet(),
        model.guests.keySet());
    model.guests.forEach((vmid, guest) -> checkGuest(guest, seen.guests().get(vmid)));
    checkNothingShared();
    model.guests.forEach((vmid, guest) -> checkUnused(guest, seen.guests().get(vmid)));
    seen.jobs().forEach(this::checkJob);
    model.guests.forEach((vmid, guest) -> checkForecast(guest, seen.guests().get(vmid)));
    model.guests.forEach(this::checkConflictCopies);
    checkNoOrphans();
    if (seen.cluster().hasDatastores()) {
      checkBackups();
    }
    seen.tenants().ifPresent(view -> view.check(model, statistics));
  }

  private void checkBackups() {
    statistics.require(
        Invariant.BACKUPS_LISTED,
        seen.listed().keySet().equals(model.backups.keySet())
            && seen.backups().keySet().equals(model.backups.keySet()),
        "the datastores list %s and have %s, expected %s",
        seen.listed().keySet(),
        seen.backups().keySet(),
        model.backups.keySet());
    seen.backups()
        .forEach((name, backup) -> {
          statistics.require(
              Invariant.BACKUP_CONTENT,
              model.damagedChunks.keySet().containsAll(backup.damaged()),
              "%s needs %s, which is damaged or missing",
              name,
              backup.damaged());
          statistics.require(
              Invariant.BACKUP_CONTENT,
              backup.has(model.backups.get(name)),
              "%s has %s, expected %s",
              name,
              backup.disks(),
              model.backups.get(name));
          // On disks this small, the sample repairs every missed write, and would hide it.
          statistics.require(
              Invariant.BITMAP_RIGHT,
              !backup.manifest().contains("bitmap-mismatch"),
              "a bitmap missed a write before %s: %s",
              name,
              backup.manifest());
        });
  }

  private void checkGuest(Model.Guest guest, GuestFile file) {
    statistics.require(
        Invariant.CONFIGURATION,
        file.node().equals(guest.node)
            && file.disks().keySet().equals(guest.disks.keySet())
            && file.snapshots().containsAll(certainSnapshots(guest))
            && !file.isRestoring()
            && (guest.hibernated ? file.isHibernated() : !file.values().containsKey("lock")),
        "VM %d is on %s with %s, snapshots %s and lock %s; expected %s, %s, %s and %s",
        file.vmid(),
        file.node(),
        file.disks().keySet(),
        file.snapshots(),
        file.values().getOrDefault("restoring", file.values().get("lock")),
        guest.node,
        guest.disks.keySet(),
        guest.snapshots.keySet(),
        guest.hibernated ? "saved memory" : "no lock");
    file.disks()
        .forEach((key, volume) -> {
          Content expected = guest.disks.get(key).content();
          Optional<Content> actual = seen.content(guest.node, volume);
          statistics.require(
              Invariant.DISK_CONTENT,
              actual.equals(Optional.of(expected)),
              "%s of VM %d (%s on %s) is %s, expected %s",
              key,
              file.vmid(),
              volume,
              guest.node,
              describe(actual),
              expected);
        });
    Map<String, Instance> instances = seen.instances().get(file.vmid());
    Map<String, String> states = new TreeMap<>();
    instances.forEach((node, instance) -> states.put(node, instance.status()));
    Map<String, String> expected = guest.running ? Map.of(guest.node, Instance.RUNNING) : Map.of();
    statistics.require(
        Invariant.RUN_STATE,
        states.equals(expected),
        "the instances of guest %d are %s, expected %s",
        file.vmid(),
        states,
        expected);
    instances.values().forEach(instance -> checkInstance(guest, file, instance));
  }

  private void checkInstance(Model.Guest guest, GuestFile file, Instance instance) {
    statistics.require(
        Invariant.MEMORY,
        file.container() || instance.memory() == guest.memory,
        "the last write that VM %d remembers is 0x%02x, expected 0x%02x",
        file.vmid(),
        instance.memory(),
        guest.memory);
    Map<String, String> configured = new TreeMap<>();
    file.disks()
        .forEach((key, volume) ->
            configured.put(
                key, seen.cluster().pool(guest.node, volume.storage()).location(volume.name())));
    statistics.require(
        Invariant.OPEN_FILES,
        instance.files().keySet().equals(configured.keySet())
            && configured.keySet().stream()
                .allMatch(key -> instance.uses(key, configured.get(key))),
        "the devices of guest %d have %s open, expected %s",
        file.vmid(),
        instance.files(),
        configured);
    statistics.require(
        Invariant.OPEN_FILES,
        instance.deleted().isEmpty(),
        "guest %d has %s open",
        file.vmid(),
        instance.deleted());
    statistics.require(
        Invariant.NO_LEFTOVER_NODE,
        instance.leftovers().isEmpty(),
        "no device of VM %d uses the block nodes %s",
        file.vmid(),
        instance.leftovers());
  }

  private static List<String> certainSnapshots(Model.Guest guest) {
    return guest.snapshots.keySet().stream()
        .filter(name -> !guest.snapshots.get(name).mayBeLost())
        .toList();
  }

  private static String describe(Optional<Content> content) {
    return content.map(Content::toString).orElse("missing");
  }

  /** A rescan or a failed move may add unused disks, but only with the guest's own data. */
  private void checkUnused(Model.Guest guest, GuestFile file) {
    List<Content> actual = new ArrayList<>();
    for (Volume volume : file.unused().values()) {
      Optional<Content> content = seen.content(guest.node, volume);
      content.ifPresent(actual::add);
      statistics.require(
          Invariant.UNUSED_DISK_CONTENT,
          content.isPresent()
              ? guest.patterns().containsAll(content.get().patterns())
              : !guest.failedNode.isEmpty(),
          "unused disk %s of VM %d is %s, which this guest never wrote",
          volume,
          file.vmid(),
          describe(content));
    }
    for (Model.Disk disk : guest.unused) {
      statistics.require(
          Invariant.UNUSED_DISK_CONTENT,
          actual.remove(disk.content()),
          "VM %d has lost its unused disk %s; it has %s",
          file.vmid(),
          disk.content(),
          file.unused());
    }
  }

  private List<Object> place(String node, Volume volume) {
    return List.of(seen.cluster().pool(node, volume.storage()), volume.name());
  }

  private void checkNothingShared() {
    Map<List<Object>, String> users = new HashMap<>();
    for (GuestFile file : seen.guests().values()) {
      file.volumes()
          .forEach((key, volume) -> {
            String user = "%s of VM %d (%s)".formatted(key, file.vmid(), volume);
            String other = users.put(place(file.node(), volume), user);
            statistics.require(
                Invariant.NO_SHARED_VOLUME,
                other == null,
                "%s and %s are the same volume",
                other,
                user);
          });
    }
  }

  private void checkJob(Observation.Job job) {
    Model.Guest guest = model.guests.get(job.vmid());
    statistics.require(
        Invariant.JOB_SCHEDULED,
        job.nextSync() <= Instant.now().plus(PERIOD).getEpochSecond(),
        "the daily job %s runs next at %s",
        job.id(),
        Instant.ofEpochSecond(job.nextSync()));
    if (!job.ok() || job.removing() || guest.tampered.contains(job.target())) {
      return;
    }
    statistics.require(
        Invariant.REPLICA_CONTENT,
        !job.target().equals(job.node()),
        "job %s is OK with its own node as its target",
        job.id());
    List<Model.State> states =
        guest.history.subList(guest.lastSync.getOrDefault(job.id(), 0), guest.history.size());
    Map<Volume, String> actual = new HashMap<>();
    for (Volume volume : states.getFirst().replicated().keySet()) {
      actual.put(volume, describe(seen.content(job.target(), volume)));
    }
    statistics.require(
        Invariant.REPLICA_CONTENT,
        states.stream().anyMatch(state -> hasReplica(job.target(), state)),
        "job %s is OK, but %s has %s; expected %s or a later state",
        job.id(),
        job.target(),
        actual,
        states.getFirst().replicated());
    if (!job.warning()) {
      checkStartable(
          Invariant.REPLICA_CONTENT, "job " + job.id() + " is OK", job.vmid(), job.target());
    }
  }

  /** The node has every local disk of the guest, in its size and from one earlier state. */
  private void checkStartable(Invariant invariant, String claim, int vmid, String node) {
    Model.Guest guest = model.guests.get(vmid);
    Map<String, Content> there = new TreeMap<>();
    seen.localDisks(seen.guests().get(vmid))
        .forEach((key, volume) -> {
          Optional<Content> content = seen.content(node, volume);
          Content own = guest.disks.get(key).content();
          statistics.require(
              invariant,
              content.isPresent() && content.get().size() == own.size(),
              "%s, but %s (%s) on %s is %s; the guest has %s",
              claim,
              key,
              volume,
              node,
              describe(content),
              own);
          there.put(key, content.orElseThrow());
        });
    statistics.require(
        invariant,
        guest.had(there),
        "%s, but %s has %s, which never was a state of this guest",
        claim,
        node,
        there);
  }

  private boolean hasReplica(String node, Model.State state) {
    return state.replicated().entrySet().stream()
        .allMatch(disk -> seen.content(node, disk.getKey()).equals(Optional.of(disk.getValue())));
  }

  private void checkForecast(Model.Guest guest, GuestFile file) {
    String target = seen.restarts().get(file.vmid());
    if (target != null && !guest.tampered.contains(target)) {
      String claim = "the forecast restarts VM " + file.vmid();
      checkStartable(Invariant.FORECAST_RIGHT, claim, file.vmid(), target);
    }
    boolean replicable =
        !seen.localDisks(file).isEmpty()
            && seen.localDisks(file).equals(seen.replicatedDisks(file))
            && !file.isTemplate()
            && !file.uses(Storage.BOTH);
    boolean forecast = seen.cluster().ha().isEmpty() || (guest.managed && guest.running);
    if (forecast
        && replicable
        && !guest.replicas.isEmpty()
        && seen.cluster().nodesOn().size() == 3) {
      String newest = guest.replicas.getLast();
      statistics.require(
          Invariant.NEWEST_REPLICA,
          target != null
              && (guest.tampered.contains(target)
                  || seen.localDisks(file).values().stream()
                      .allMatch(
                          disk -> seen.content(target, disk).equals(seen.content(newest, disk)))),
          "the forecast restarts VM %d on %s, but its newest replica is on %s",
          file.vmid(),
          target == null ? "no node" : target,
          newest);
    }
  }

  private void checkConflictCopies(int vmid, Model.Guest guest) {
    for (Model.Unreplicated data : guest.unreplicated) {
      statistics.require(
          Invariant.CONFLICT_COPY,
          seen.volumes(data.node(), data.storage()).containsValue(data.content()),
          "%s no longer has %s, which VM %d wrote there before it failed over",
          data.node(),
          data.content(),
          vmid);
    }
  }

  private void checkNoOrphans() {
    Set<List<Object>> allowed = new HashSet<>();
    for (GuestFile file : seen.guests().values()) {
      file.named().forEach(volume -> allowed.add(place(file.node(), volume)));
      file.bases().forEach(volume -> allowed.add(place(file.node(), volume)));
    }
    model.leftBehind.forEach(left -> allowed.add(place(left.node(), left.volume())));
    for (String node : seen.cluster().nodesOn()) {
      for (Storage storage : List.of(Storage.TANK, Storage.POND, Storage.NAS, Storage.BOTH)) {
        for (String name : seen.volumes(node, storage).keySet()) {
          Volume volume = new Volume(storage, name);
          statistics.require(
              Invariant.NO_ORPHAN,
              allowed.contains(place(node, volume))
                  || name.contains("-conflict-")
                  || mayBeReplica(node, volume),
              "nothing refers to %s on %s",
              volume,
              node);
        }
      }
    }
  }

  /** After a sync, a replica has no other disks than the guest, and nothing is half transferred. */
  private boolean mayBeReplica(String node, Volume volume) {
    for (int vmid : Command.VMIDS) {
      if (volume.name().contains("-" + vmid + "-") && seen.cluster().isLocal(volume.storage())) {
        Model.Guest guest = model.guests.get(vmid);
        if (guest != null && guest.replicas.contains(node)) {
          return seen.guests().get(vmid).named().contains(volume);
        }
        return seen.hasJob(vmid)
            && (guest == null
                || !guest.node.equals(node)
                || guest.awaitingTakeover.contains(new Model.Located(node, volume)));
      }
    }
    return false;
  }
}
