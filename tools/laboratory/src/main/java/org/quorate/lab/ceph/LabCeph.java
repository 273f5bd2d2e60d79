package org.quorate.lab.ceph;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The Ceph cluster of docs/start/three-nodes.md: a monitor and an OSD on each node. */
public final class LabCeph {
  public static final String POOL = "vm-pool";
  public static final String RBD_STORAGE = "ceph-pool";
  public static final String FILE_STORAGE = "cephfs";

  private static final Duration LIMIT = Duration.ofMinutes(4);

  /** Each look starts Python, which competes with the daemons that are awaited. */
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  private final LabPlan plan;
  private final LabPaths paths;
  private final NodeShell shell;
  private final Progress progress;

  public LabCeph(LabPlan plan, LabPaths paths, Progress progress) {
    this.plan = plan;
    this.paths = paths;
    this.shell = new NodeShell(paths);
    this.progress = progress;
  }

  private void type(LabNode node, String line) {
    progress.step(
        node.name() + "# " + line,
        () -> {
          var unused = shell.command(node, line.split(" ", -1)).within(LIMIT).check();
        });
  }

  private boolean hasStorage(String id) {
    return shell
        .command(plan.nodes().getFirst(), "grep", "-q", ": " + id + "$", "/etc/pve/storage.cfg")
        .run()
        .ok();
  }

  /** Sets Ceph up with the storage {@link #RBD_STORAGE}, unless that exists. */
  public void create() {
    if (hasStorage(RBD_STORAGE)) {
      return;
    }
    LabNode first = plan.nodes().getFirst();
    plan.nodes().forEach(node -> type(node, "pveceph install"));
    type(first, "pveceph init --network 10.70.2.0/24");
    plan.nodes().forEach(node -> type(node, "pveceph mon create"));
    plan.nodes().forEach(node -> type(node, "pveceph osd create /dev/sdb"));
    type(plan.nodes().get(1), "pveceph mgr create");
    type(first, "pveceph pool create " + POOL + " --size 3 --min_size 2 --pg_num 32");
    type(first, "pvesm add rbd " + RBD_STORAGE + " --pool " + POOL);
  }

  /**
   * Adds CephFS with a metadata server on each node, as {@link #FILE_STORAGE}, unless it exists.
   */
  public void createFileSystem() {
    if (hasStorage(FILE_STORAGE)) {
      return;
    }
    LabNode first = plan.nodes().getFirst();
    plan.nodes().forEach(node -> type(node, "pveceph mds create"));
    type(first, "pveceph fs create --pg_num 8 --add-storage");
    type(first, "pvesm set " + FILE_STORAGE + " --fuse 1 --content images");
  }

  /** The answer of a ceph(8) command; a missing node if Ceph does not respond. */
  public JsonNode ask(LabNode node, String... words) {
    List<String> argv = new ArrayList<>(List.of("ceph", "--connect-timeout", "15"));
    argv.addAll(List.of(words));
    argv.addAll(List.of("--format", "json"));
    var answer = shell.command(node, argv.toArray(String[]::new)).run();
    return JsonMapper.shared().readTree(answer.ok() ? answer.out() : "");
  }

  /** Waits until all daemons are up, all data has three replicas and no node is blocklisted. */
  public void awaitHealthy() {
    LabNode first = plan.nodes().getFirst();
    await("all monitors, OSDs and placement groups", () -> isHealthy(ask(first, "status")));
    await(
        "an empty blocklist",
        () ->
            ask(first, "osd", "dump").path("blocklist").propertyNames().stream()
                .noneMatch(client -> client.endsWith(":0/0")));
  }

  private void await(String what, BooleanSupplier reached) {
    new Waiting(what, paths.disk(plan.nodes().getFirst()) + "/var/log/ceph", LIMIT)
        .until(() -> {
          Waiting.pause(BETWEEN_LOOKS);
          return reached.getAsBoolean();
        });
  }

  private boolean isHealthy(JsonNode status) {
    JsonNode states = status.path("pgmap").path("pgs_by_state");
    return status.path("quorum").size() == plan.size()
        && status.path("osdmap").path("num_up_osds").asInt(0) == plan.size()
        && states.size() == 1
        && states.path(0).path("state_name").asString("").equals("active+clean");
  }

  /** The name of the monitors' leader, which is its node's name. */
  public String leader() {
    return ask(plan.nodes().getFirst(), "quorum_status").path("quorum_leader_name").asString("");
  }
}
