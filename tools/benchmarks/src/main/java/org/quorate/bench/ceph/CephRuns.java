package org.quorate.bench.ceph;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.quorate.lab.ceph.Bystander;
import org.quorate.lab.ceph.CephLog;
import org.quorate.lab.ceph.GuestWrites;
import org.quorate.lab.ceph.LabCeph;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Fails the guest's node in a lab with Ceph. All times are read from records afterwards. */
final class CephRuns {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** The time for the daemons to finish what the preparation of a run has caused. */
  private static final Duration CALM = Duration.ofSeconds(3);

  /** The boot that is not counted is the fastest of this many. */
  private static final int BOOTS = 2;

  private static final String VMID = Integer.toString(HeartbeatGuest.VMID);

  private final LabPlan plan;
  private final LabPaths paths;
  private final LabCeph ceph;
  private final NodeShell shell;
  private final HeartbeatGuest guest;
  private final Failover failover;
  private final GuestWrites writes;

  /** From QEMU's start to the first write, on a healthy cluster; set by {@link #startGuest}. */
  private long bootMs = Long.MAX_VALUE;

  CephRuns(LabPlan plan, LabPaths paths, LabCeph ceph, Progress progress) {
    this.plan = plan;
    this.paths = paths;
    this.ceph = ceph;
    this.shell = new NodeShell(paths);
    this.guest = new HeartbeatGuest(plan, paths);
    this.failover = new Failover(plan, paths, progress);
    this.writes = new GuestWrites(paths);
  }

  private String run(LabNode node, String... argv) {
    return shell.command(node, argv).within(LIMIT).check();
  }

  /**
   * Creates the guest, and leaves it running under HA.
   *
   * @return the milliseconds that it needs to boot
   */
  long startGuest(String storage) throws IOException {
    LabNode host = plan.nodes().getFirst();
    guest.remove();
    guest.create(host, storage);
    for (int boot = 0; boot < BOOTS; boot++) {
      if (boot > 0) {
        run(host, "qm", "stop", VMID);
      }
      long beganMs = System.currentTimeMillis();
      run(host, "qm", "start", VMID);
      bootMs = Math.min(bootMs, writes.firstAfter(beganMs) - startedMs(host));
    }
    guest.makeHighlyAvailable(host);
    return bootMs;
  }

  private long startedMs(LabNode host) {
    return Long.parseLong(
        run(host, "date", "+%s%3N", "-r", "/run/qemu-server/" + VMID + ".pid").strip());
  }

  private LabNode host() {
    return guest.host().orElseThrow();
  }

  private LabNode otherThan(LabNode victim) {
    return plan.nodes().reversed().stream()
        .filter(node -> !node.equals(victim))
        .findFirst()
        .orElseThrow();
  }

  private void awaitStatus(LabNode node, String text, boolean shown) {
    new Waiting("HA's state of the guest", paths.logs(node).toString(), LIMIT)
        .until(() -> run(node, "ha-manager", "status").contains(text) == shown);
  }

  private String role(LabNode victim) {
    return ceph.leader().equals(victim.name()) ? "leader" : "peon";
  }

  /** One failover; the failed node is back afterwards. */
  Outage failover(HostFault fault) throws IOException {
    LabNode victim = host();
    LabNode survivor = otherThan(victim);
    awaitStatus(survivor, HeartbeatGuest.SERVICE + " (" + victim.name() + ", started)", true);
    new FenceDevices(plan, paths).awaitVerified();
    String title = "Quorate, " + victim.name() + " (" + role(victim) + ")";
    Outage outage;
    try (Bystander bystander = new Bystander(shell, survivor, true)) {
      Waiting.pause(CALM);
      long faultMs = failover.inject(fault, victim);
      CompletableFuture<Long> peered = bystander.write();
      long wroteMs = writes.firstAfter(faultMs);
      long peeredMs = await(peered);
      String file = "/etc/pve/ha/ledger/" + victim.name() + ".json";
      JsonNode ledger = JsonMapper.shared().readTree(run(survivor, "cat", file));
      CephLog log = CephLog.of(paths, survivor);
      outage =
          new Outage(
              title,
              OptionalLong.of(ledger.path("evidence").path(0).path("at_ms").asLong() - faultMs),
              OptionalLong.of(ledger.path("proven").path("at_ms").asLong() - faultMs),
              since(faultMs, log.quorumAfter(faultMs)),
              since(faultMs, log.osdDownAfter(faultMs)),
              peeredMs - faultMs,
              OptionalLong.of(startedMs(host()) - faultMs),
              wroteMs - faultMs,
              bootMs);
    }
    failover.rejoin(victim);
    ceph.awaitHealthy();
    return outage;
  }

  /**
   * Fails a node without HA guests, which nobody fences. The writes are those of a client on the
   * guest's node. The failed node is back afterwards.
   *
   * @param index among the nodes without the guest
   */
  Outage otherNode(HostFault fault, int index) throws IOException {
    LabNode survivor = host();
    LabNode victim =
        plan.nodes().stream().filter(node -> !node.equals(survivor)).toList().get(index);
    String title = "no HA guest, " + victim.name() + " (" + role(victim) + ")";
    Outage outage;
    try (Bystander bystander = new Bystander(shell, survivor, true)) {
      Waiting.pause(CALM);
      long faultMs = failover.inject(fault, victim);
      long peeredMs = await(bystander.write());
      outage = unfenced(title, survivor, faultMs, peeredMs, peeredMs);
    }
    failover.rejoin(victim);
    ceph.awaitHealthy();
    return outage;
  }

  /**
   * The peer: the same failure without quorate-ha. A bare client on another node opens the guest's
   * image at the moment of the fault and writes to it. The lab is of no use afterwards.
   */
  Outage cephAlone(HostFault fault) throws IOException {
    LabNode victim = host();
    LabNode survivor = otherThan(victim);
    run(survivor, "ha-manager", "remove", HeartbeatGuest.SERVICE);
    awaitStatus(survivor, HeartbeatGuest.SERVICE, false);
    plan.nodes().forEach(node -> run(node, "systemctl", "stop", "quorate-ha"));
    String title = "Ceph alone, " + victim.name() + " (" + role(victim) + ")";
    String disk =
        run(victim, "qm", "config", VMID).replaceFirst("(?s).*virtio0: ([^,\\n]+).*", "$1");
    String image = run(survivor, "pvesm", "path", disk).strip().replaceFirst(":conf=.*", "");
    try (Bystander bystander = new Bystander(shell, survivor, false)) {
      Waiting.pause(CALM);
      long faultMs = failover.inject(fault, victim);
      CompletableFuture<Long> peered = bystander.write();
      run(survivor, "qemu-io", "-f", "raw", "--cache", "none", "-c", "write 512M 4k", image);
      long wroteMs = System.currentTimeMillis();
      return unfenced(title, survivor, faultMs, await(peered), wroteMs);
    }
  }

  private Outage unfenced(String title, LabNode survivor, long faultMs, long peeredMs, long wroteMs)
      throws IOException {
    CephLog log = CephLog.of(paths, survivor);
    return new Outage(
        title,
        OptionalLong.empty(),
        OptionalLong.empty(),
        since(faultMs, log.quorumAfter(faultMs)),
        since(faultMs, log.osdDownAfter(faultMs)),
        peeredMs - faultMs,
        OptionalLong.empty(),
        wroteMs - faultMs,
        0);
  }

  private static long await(CompletableFuture<Long> time) {
    return time.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static OptionalLong since(long faultMs, OptionalLong atMs) {
    return atMs.isPresent() ? OptionalLong.of(atMs.getAsLong() - faultMs) : atMs;
  }
}
