package org.quorate.api.storagemodel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.api.Verb;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The real state of the cluster after a step.
 *
 * @param instances the QEMUs and running containers, by guest and node
 * @param jobs the rows of {@code pvesr status} on the nodes that are on
 * @param configuredJobs the ids in replication.cfg
 * @param restarts for each guest, the node where the forecast restarts it if its own node fails
 * @param backups what the directories of the datastores hold
 * @param listed the rows of {@code pvesm list} for the datastores
 * @param tenants what the users can read, if the cluster has any
 */
record Observation(
    TestCluster cluster,
    Map<Integer, GuestFile> guests,
    Map<Integer, Map<String, Instance>> instances,
    Map<Pool, Map<String, Content>> volumes,
    List<Job> jobs,
    Set<String> configuredJobs,
    Map<Integer, String> restarts,
    Map<Store.Backup, DatastoreFiles.Backup> backups,
    Map<Store.Backup, JsonNode> listed,
    Optional<TenantView> tenants) {

  /** A row of {@code pvesr status}; times in seconds since 1970. */
  record Job(
      String id,
      String node,
      String target,
      long lastSync,
      long nextSync,
      String error,
      boolean ok,
      boolean warning,
      boolean removing) {
    static Job of(String node, Map<?, ?> row) {
      long lastSync = number(row, "last_sync");
      String error = Objects.toString(row.get("error"), "");
      return new Job(
          (String) row.get("id"),
          node,
          (String) row.get("target"),
          lastSync,
          number(row, "next_sync"),
          error,
          lastSync > 0 && number(row, "fail_count") == 0 && error.isEmpty(),
          row.containsKey("warning"),
          row.containsKey("remove_job"));
    }

    private static long number(Map<?, ?> row, String key) {
      return row.get(key) instanceof Number number ? number.longValue() : 0;
    }

    int vmid() {
      return Integer.parseInt(id.split("-")[0]);
    }
  }

  static Observation of(TestCluster cluster) throws IOException, InterruptedException {
    Map<Integer, GuestFile> guests = guests(cluster);
    Map<Integer, Map<String, Instance>> instances = instances(cluster, guests);
    Map<Pool, Map<String, Content>> volumes = new HashMap<>();
    for (String node : TestCluster.NODES) {
      for (Storage storage : Storage.values()) {
        Pool pool = cluster.pool(node, storage);
        if (!volumes.containsKey(pool)) {
          volumes.put(pool, pool.read());
        }
      }
    }
    for (GuestFile file : guests.values()) {
      cluster
          .container(file.node(), file.vmid())
          .ifPresent(running ->
              file.disks()
                  .forEach((key, volume) ->
                      volumes
                          .get(cluster.pool(file.node(), volume.storage()))
                          .replace(volume.name(), running.read(cluster, file, key))));
    }
    Set<String> configured = configuredJobs(cluster);
    List<Job> jobs = new ArrayList<>();
    for (String node : configured.isEmpty() ? List.<String>of() : cluster.nodesOn()) {
      jobs.addAll(jobs(cluster, node));
    }
    return new Observation(
        cluster,
        guests,
        instances,
        volumes,
        jobs,
        configured,
        restarts(cluster, guests),
        backups(cluster),
        listed(cluster),
        cluster.hasTenants() ? Optional.of(TenantView.of(cluster, guests)) : Optional.empty());
  }

  /** With other configurations; the rest is not read again. */
  Observation with(Map<Integer, GuestFile> files) {
    return new Observation(
        cluster,
        files,
        instances,
        volumes,
        jobs,
        configuredJobs,
        restarts,
        backups,
        listed,
        tenants);
  }

  /** As {@link #guests(TestCluster)}, while a command may move or remove their files. */
  static Map<Integer, GuestFile> guestsNow(TestCluster cluster) {
    try {
      return guests(cluster);
    } catch (NoSuchFileException moved) {
      return guestsNow(cluster);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  static Map<Store.Backup, DatastoreFiles.Backup> backups(TestCluster cluster) {
    Map<Store.Backup, DatastoreFiles.Backup> backups = new TreeMap<>();
    cluster
        .datastores()
        .forEach((store, files) ->
            files
                .read()
                .forEach((name, backup) -> backups.put(new Store.Backup(store, name), backup)));
    return backups;
  }

  List<String> manifests(Store store) {
    return backups.keySet().stream()
        .filter(one -> one.store() == store)
        .map(one -> backups.get(one).manifest())
        .toList();
  }

  private static Map<Store.Backup, JsonNode> listed(TestCluster cluster) {
    Map<Store.Backup, JsonNode> listed = new TreeMap<>();
    for (Store store : cluster.datastores().keySet()) {
      String node = cluster.nodesOn().getFirst();
      JsonNode rows =
          JsonMapper.shared()
              .valueToTree(cluster.call(node, Verb.GET, store.path(node) + "/content", Map.of()));
      rows.forEach(row ->
          listed.put(new Store.Backup(store, row.path("volid").asString().split("/", 2)[1]), row));
    }
    return listed;
  }

  static Map<Integer, GuestFile> guests(TestCluster cluster) throws IOException {
    Map<Integer, GuestFile> guests = new TreeMap<>();
    for (String node : TestCluster.NODES) {
      for (int vmid : Command.VMIDS) {
        for (boolean container : List.of(false, true)) {
          Path file = cluster.guestFile(node, vmid, container);
          if (Files.exists(file)) {
            guests.put(vmid, GuestFile.parse(vmid, node, container, Files.readAllLines(file)));
          }
        }
      }
    }
    return guests;
  }

  private static Map<Integer, Map<String, Instance>> instances(
      TestCluster cluster, Map<Integer, GuestFile> guests) throws InterruptedException {
    Map<Integer, Map<String, Instance>> instances = new TreeMap<>();
    for (int vmid : Command.VMIDS) {
      Map<String, Instance> byNode = new TreeMap<>();
      instances.put(vmid, byNode);
      for (String node : cluster.nodesOn()) {
        try {
          Optional<RunningGuest> qemu = cluster.qemu(node, vmid);
          Optional<RunningContainer> container =
              guests.containsKey(vmid) ? cluster.container(node, vmid) : Optional.empty();
          if (qemu.isPresent()) {
            byNode.put(node, qemu.get().inspect());
          } else if (container.isPresent()) {
            byNode.put(node, container.get().inspect(cluster, guests.get(vmid)));
          }
        } catch (IOException | UncheckedIOException failed) {
          byNode.put(node, Instance.of(failed.toString()));
        }
      }
    }
    return instances;
  }

  static List<Job> jobs(TestCluster cluster, String node) {
    List<?> rows =
        (List<?>) cluster.call(node, Verb.GET, "/nodes/" + node + "/replication", Map.of());
    return rows.stream().map(row -> Job.of(node, (Map<?, ?>) row)).toList();
  }

  private static Set<String> configuredJobs(TestCluster cluster) throws IOException {
    Path file = cluster.etcPve().resolve("replication.cfg");
    return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
        .stream()
            .filter(line -> line.startsWith("local: "))
            .map(line -> line.substring("local: ".length()))
            .collect(Collectors.toSet());
  }

  /**
   * Asks as if every guest were under HA, unless the real managers run. With a node off, another
   * loss ends the quorum.
   */
  private static Map<Integer, String> restarts(TestCluster cluster, Map<Integer, GuestFile> guests)
      throws IOException {
    Map<Integer, String> restarts = new TreeMap<>();
    List<GuestFile> managed = guests.values().stream().filter(one -> !one.isTemplate()).toList();
    if (managed.isEmpty() || !cluster.nodesOn().equals(TestCluster.NODES)) {
      return restarts;
    }
    if (cluster.ha().isEmpty()) {
      Files.writeString(
          cluster.etcPve().resolve("ha/resources.cfg"),
          managed.stream()
              .map(guest ->
                  (guest.container() ? "ct: " : "vm: ") + guest.vmid() + "\n\tstate started\n\n")
              .collect(Collectors.joining()));
    }
    for (String node : managed.stream().map(GuestFile::node).distinct().toList()) {
      Object answer =
          cluster.call(node, Verb.GET, "/cluster/ha/quorate/forecast", Map.of("lose", node));
      for (JsonNode restart : JsonMapper.shared().valueToTree(answer).path(0).path("restarts")) {
        int vmid = Integer.parseInt(restart.path("sid").asString().substring("vm:".length()));
        if (guests.get(vmid).node().equals(node)) {
          restarts.put(vmid, restart.path("to").asString());
        }
      }
    }
    return restarts;
  }

  /** What a guest on that node would read from the volume; empty if it is not there. */
  Optional<Content> content(String node, Volume volume) {
    return Optional.ofNullable(volumes(node, volume.storage()).get(volume.name()));
  }

  Map<String, Content> volumes(String node, Storage storage) {
    return volumes.get(cluster.pool(node, storage));
  }

  /** The local volumes that a node has under a guest's id. */
  List<Model.Located> localVolumes(String node, int vmid) {
    return Stream.of(Storage.TANK, Storage.POND)
        .filter(cluster::isLocal)
        .flatMap(storage ->
            volumes(node, storage).keySet().stream().map(name -> new Volume(storage, name)))
        .filter(volume -> volume.name().contains("-" + vmid + "-"))
        .map(volume -> new Model.Located(node, volume))
        .toList();
  }

  Optional<Job> job(String id) {
    return jobs.stream().filter(job -> job.id().equals(id)).findFirst();
  }

  boolean hasJob(int vmid) {
    return configuredJobs.stream().anyMatch(id -> id.startsWith(vmid + "-"));
  }

  /** The guest's disks that only its node has. */
  Map<String, Volume> localDisks(GuestFile guest) {
    Map<String, Volume> disks = guest.disks();
    disks.values().removeIf(volume -> !cluster.isLocal(volume.storage()));
    return disks;
  }

  /** Those of them that a replication job copies. */
  Map<String, Volume> replicatedDisks(GuestFile guest) {
    Map<String, Volume> disks = localDisks(guest);
    disks.keySet().removeIf(guest::excludesFromReplication);
    return disks;
  }
}
