package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.nio.file.Files;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.quorate.api.ApiException;
import org.quorate.api.Page;
import org.quorate.api.Verb;
import org.quorate.model.Message;

/** Replication jobs, failover and failback. */
final class ReplicationOperations {
  private static final String JOBS = "/cluster/replication";
  private static final int MAX_RUNS = 3;

  private ReplicationOperations() {}

  private static String jobId(Context c) {
    return c.vmid() + "-" + c.command().choose("job", 2);
  }

  private static Optional<Observation.Job> job(Context c) {
    return c.isAvailable()
        ? c.seen().job(jobId(c)).filter(job -> !job.removing())
        : Optional.empty();
  }

  static Optional<Plan> createJob(Context c) {
    String id = jobId(c);
    String target = c.command().node();
    if (!c.isAvailable()
        || c.seen().configuredJobs().contains(id)
        || target.equals(c.guest().node)
        || c.seen().jobs().stream()
            .anyMatch(job -> job.vmid() == c.vmid() && job.target().equals(target))) {
      return Optional.empty();
    }
    // Half a day ahead, so that a job runs only when a command triggers it.
    String schedule = "%02d:00".formatted(LocalTime.now().plusHours(12).getHour());
    Map<String, String> options =
        options("id", id, "type", "local", "target", target, "schedule", schedule);
    String node = c.guest().node;
    return new Plan(
            node,
            "pvesr create-local-job " + id + " " + target,
            () -> c.cluster().call(node, Verb.POST, JOBS, options))
        .effect(c.change(guest -> guest.lastSync.remove(id)))
        .planned();
  }

  static Optional<Plan> sync(Context c) {
    return job(c)
        .filter(job ->
            c.cluster().isOn(job.target()) && isReplicable(c)
                || !c.command().chance("pointless", 85))
        .map(job -> sync(c, job));
  }

  /** Thick LVM takes no replicas. */
  private static boolean isReplicable(Context c) {
    return !c.seen().replicatedDisks(c.file()).isEmpty()
        && !(c.cluster().kind() == StorageKind.LVM && c.file().uses(Storage.TANK));
  }

  private static Plan sync(Context c, Observation.Job job) {
    String node = job.node();
    AtomicReference<String> target = new AtomicReference<>(job.target());
    Plan.Action action =
        () -> {
          if (job.lastSync() == Instant.now().getEpochSecond()) {
            Context.awaitNextSecond();
          }
          long began = Instant.now().getEpochSecond();
          String path = "/nodes/" + node + "/replication/" + job.id();
          // A sync yields to other work on the guest, such as the cleanup after an earlier QEMU's
          // end, and the scheduler repeats it.
          boolean yielded = true;
          for (int run = 0; yielded && run < MAX_RUNS; run++) {
            yielded =
                run(c, job, path).stream()
                    .anyMatch(line -> line.contains("interrupted by another operation"));
          }
          Object row = c.cluster().call(node, Verb.GET, path + "/status", options());
          Observation.Job after = Observation.Job.of(node, (Map<?, ?>) row);
          target.set(after.target());
          if (!after.ok() || after.lastSync() < began) {
            throw ApiException.failed(
                Message.verbatim(after.error().isEmpty() ? "no sync was made" : after.error()));
          }
        };
    Map<String, Volume> disks = c.seen().replicatedDisks(c.file());
    boolean supported = isReplicable(c) && !c.file().uses(Storage.BOTH);
    Storage written = disks.values().stream().map(Volume::storage).findFirst().orElse(Storage.POND);
    return new Plan(node, "pvesr schedule-now " + job.id(), action)
        .onAttempt(c.change(guest -> guest.replicas.clear()))
        .effect(model -> {
          Model.Guest guest = model.guests.get(c.vmid());
          guest.replicas.addAll(c.guest().replicas);
          guest.replicas.remove(target.get());
          guest.replicas.add(target.get());
          guest.tampered.remove(target.get());
          guest.awaitingTakeover.clear();
          guest.lastSync.put(job.id(), c.guest().history.size() - 1);
          disks
              .values()
              .forEach(disk -> model.leftBehind.remove(new Model.Located(target.get(), disk)));
        })
        .variant(c.guest().running ? "live" : "stopped")
        .writesTo(c.cluster().pool(job.target(), written))
        .under(Fault.KILLED_DAEMON, Fault.KILLED_PEER, Fault.UNREACHABLE_PEER)
        .under(Fault.CLOCK_AHEAD, Fault.CONCURRENT_WRITE)
        .mustSucceedIf(supported && c.cluster().nodesOn().equals(TestCluster.NODES));
  }

  /** Runs the job now, and returns its log. */
  private static List<String> run(Context c, Observation.Job job, String path) {
    c.cluster().call(job.node(), Verb.POST, path + "/schedule_now", options());
    c.cluster().runDueJobs(job.node(), job.id()::equals);
    List<String> lines = new ArrayList<>();
    if (c.cluster().call(job.node(), Verb.GET, path + "/log", options()) instanceof Page log) {
      log.rows().forEach(row -> lines.add((String) ((Map<?, ?>) row).get("t")));
    }
    lines.forEach(line -> c.cluster().log(job.node(), line));
    return lines;
  }

  static Optional<Plan> deleteJob(Context c) {
    boolean keep = c.command().chance("keep", 25);
    return job(c)
        .map(job ->
            new Plan(
                    job.node(),
                    "pvesr delete " + job.id() + (keep ? " --keep 1" : ""),
                    () -> {
                      String path = JOBS + "/" + job.id();
                      c.cluster().call(job.node(), Verb.DELETE, path, options("keep", keep));
                      c.cluster().call(job.node(), Verb.POST, scheduleNow(job), options());
                      c.cluster().runDueJobs(job.node(), job.id()::equals);
                    })
                .onAttempt(c.invalidateReplicas())
                .effect(model -> {
                  if (keep) {
                    model.leftBehind.addAll(c.seen().localVolumes(job.target(), c.vmid()));
                  }
                })
                .mustSucceedIf(true));
  }

  private static String scheduleNow(Observation.Job job) {
    return "/nodes/" + job.node() + "/replication/" + job.id() + "/schedule_now";
  }

  /** As when the target's data disk was replaced. */
  static Optional<Plan> removeReplica(Context c) {
    Volume volume =
        c.isAvailable() ? c.seen().replicatedDisks(c.file()).get(c.command().disk()) : null;
    String node = c.command().node();
    if (volume == null
        || !c.guest().replicas.contains(node)
        || !c.cluster().isOn(node)
        || c.seen().content(node, volume).isEmpty()) {
      return Optional.empty();
    }
    return new Plan(
            node,
            "rm $(pvesm path " + volume + ")",
            () -> c.cluster().pool(node, volume.storage()).remove(volume.name()))
        .effect(c.invalidateReplicas())
        .effect(c.change(guest -> guest.tampered.add(node)))
        .effect(model -> {
          // A linked clone may have left its disk there as a replica.
          for (GuestFile file : c.seen().guests().values()) {
            if (file.bases().contains(volume)) {
              model.guests.get(file.vmid()).tampered.add(node);
              model.guests.get(file.vmid()).replicas.remove(node);
            }
          }
        })
        .planned();
  }

  /** Cuts the power of the guest's node, and does what the forecast said HA would do. */
  static Optional<Plan> failOver(Context c) {
    if (!c.isAvailable() || !c.cluster().nodesOn().equals(TestCluster.NODES)) {
      return Optional.empty();
    }
    String lost = c.guest().node;
    Map<Integer, String> restarts = new TreeMap<>(c.seen().restarts());
    restarts.keySet().removeIf(vmid -> !c.model().guests.get(vmid).node.equals(lost));
    boolean unknowable =
        restarts.entrySet().stream()
            .anyMatch(one -> c.model().guests.get(one.getKey()).tampered.contains(one.getValue()));
    boolean hibernated =
        restarts.keySet().stream().anyMatch(vmid -> c.model().guests.get(vmid).hibernated);
    if (unknowable || hibernated || restarts.isEmpty() && c.command().chance("pointless", 90)) {
      return Optional.empty();
    }
    Plan.Action action =
        () -> {
          c.cluster().powerOff(lost);
          for (Map.Entry<Integer, String> restart : restarts.entrySet()) {
            int vmid = restart.getKey();
            boolean container = c.seen().guests().get(vmid).container();
            String node = restart.getValue();
            Files.move(
                c.cluster().guestFile(lost, vmid, container),
                c.cluster().guestFile(node, vmid, container));
            if (container) { // a change takes the lock, and with it the replica, as a start does
              c.cluster()
                  .call(
                      node,
                      Verb.PUT,
                      "/nodes/" + node + "/lxc/" + vmid + "/config",
                      options("description", "started"));
            } else {
              c.cluster()
                  .call(
                      node,
                      Verb.POST,
                      "/nodes/" + node + "/qemu/" + vmid + "/status/start",
                      options());
            }
          }
        };
    boolean fromReplica =
        restarts.keySet().stream()
            .anyMatch(vmid -> !c.seen().localDisks(c.seen().guests().get(vmid)).isEmpty());
    return new Plan(lost, "# power off; HA restarts " + restarts, action)
        .effect(model -> {
          model.guests.values().forEach(guest -> guest.running &= !guest.node.equals(lost));
          restarts.forEach((vmid, node) -> restart(c.seen(), model, vmid, node));
        })
        .variant(fromReplica ? "replica" : restarts.isEmpty() ? "none" : "shared")
        .mustSucceedIf(true)
        .planned();
  }

  /** The replica's content was checked against the guest's history after the previous step. */
  static void restart(Observation seen, Model model, int vmid, String node) {
    Model.Guest guest = model.guests.get(vmid);
    GuestFile file = seen.guests().get(vmid);
    String lost = guest.node;
    seen.localDisks(file)
        .forEach((key, volume) -> {
          Model.Disk disk = guest.disks.get(key);
          Content replica = seen.content(node, volume).orElseThrow();
          if (!replica.equals(disk.content())) {
            guest.unreplicated.add(new Model.Unreplicated(lost, volume.storage(), disk.content()));
          }
          guest.disks.put(key, new Model.Disk(disk.id(), replica));
        });
    for (Volume volume : file.unused().values()) {
      if (seen.cluster().isLocal(volume.storage())) {
        Content content = seen.content(lost, volume).orElse(Content.UNREADABLE);
        guest.unused.removeIf(disk -> disk.content().equals(content));
        model.leftBehind.add(new Model.Located(lost, volume));
      }
    }
    if (file.named().stream().anyMatch(volume -> seen.cluster().isLocal(volume.storage()))) {
      guest.snapshots.replaceAll((name, snapshot) ->
          new Model.Snapshot(snapshot.disks(), snapshot.memory(), snapshot.remembered(), true));
    }

    guest.replicas.clear();
    guest.failedNode = lost;
    guest.memory = 0;
    guest.node = node;
    guest.running = !file.container();
  }

  static Optional<Plan> powerOn(Context c) {
    String node = c.command().node();
    if (!c.cluster().isOn(node) && c.cluster().ha().isPresent()) {
      return HaOperations.powerOn(c, c.cluster().ha().get(), node).planned();
    }
    return c.cluster().isOn(node)
        ? Optional.empty()
        : new Plan(node, "# power on", () -> c.cluster().powerOn(node))
            .mustSucceedIf(true)
            .planned();
  }

  static Optional<Plan> failBack(Context c) {
    return c.isAvailable() && !c.guest().failedNode.isEmpty()
        ? GuestOperations.migrate(c, c.guest().failedNode)
        : Optional.empty();
  }
}
