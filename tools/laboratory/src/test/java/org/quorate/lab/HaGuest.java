package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;

/** The heartbeat guest under HA: the precondition of most scenarios, and what they observe. */
final class HaGuest {
  private static final String PID_FILE = "/run/qemu-server/" + HeartbeatGuest.VMID + ".pid";

  private final TestLab lab;
  private final HeartbeatGuest guest;
  private final LabNode first;

  HaGuest(TestLab lab) {
    this.lab = lab;
    this.guest = lab.guest();
    this.first = lab.plan.nodes().getFirst();
  }

  /**
   * Creates the guest unless the cluster has it, and waits until it runs. All nodes have to be on.
   *
   * @return the node that runs it
   */
  LabNode ensureRunning() throws IOException {
    String find = "ls /etc/pve/nodes/*/qemu-server/" + HeartbeatGuest.VMID + ".conf";
    if (!lab.shell.command(first, "sh", "-c", find).run().ok()) {
      lab.startHighlyAvailable(guest, first);
    }
    lab.awaitNoHolds();
    lab.waitFor("the guest's QEMU", first, () -> host().isPresent());
    LabNode host = host().orElseThrow();
    awaitStartedOn(host);
    lab.waitFor(
        "the HA manager to see all nodes",
        host,
        () -> !lab.run(host, "ha-manager", "status").contains(" lost ("));
    return host;
  }

  /** Waits until the guest runs on that node, the HA manager reports so, and the guest writes. */
  void awaitStartedOn(LabNode node) {
    String started = "service " + HeartbeatGuest.SERVICE + " (" + node.name() + ", started)";
    lab.waitFor(
        started,
        node,
        () ->
            host().equals(Optional.of(node))
                && lab.shell.command(node, "ha-manager", "status").run().out().contains(started));
    lab.awaitBeats(guest, node);
  }

  /**
   * Waits until a new instance of the guest writes to its disk.
   *
   * @param oldBoot the boot id of the instance that ended
   * @return the node that runs the new one
   */
  LabNode awaitRestart(String oldBoot) {
    lab.waitFor("a new instance of the guest", first, () -> !boot().equals(oldBoot));
    LabNode host = host().orElseThrow();
    lab.awaitBeats(guest, host);
    return host;
  }

  /** Waits until the node has recorded a hold, and the kernel reports its QEMU as stopped. */
  void awaitHeldOn(LabNode node) {
    String stopped = "grep -q '^State:.T' /proc/$(cat " + PID_FILE + ")/status";
    lab.waitFor(
        "a held QEMU in state T on " + node.name(),
        node,
        () ->
            lab.holds.on(node).contains(HeartbeatGuest.SERVICE)
                && lab.shell.command(node, "sh", "-c", stopped).run().ok());
  }

  /** The node that runs it; empty while none does. */
  Optional<LabNode> host() {
    return guest.host();
  }

  /** Whether that node has a QEMU of the guest, in whatever state. */
  boolean hasQemuOn(LabNode node) {
    return lab.shell.command(node, "test", "-e", PID_FILE).run().ok();
  }

  /** The process id of its QEMU on that node. */
  String qemuPid(LabNode node) {
    return lab.run(node, "cat", PID_FILE);
  }

  /** The boot id of the instance that wrote last. */
  String boot() {
    return lab.record(guest).boot();
  }

  /** No instance has seen another one write to its disk. */
  void assertNoForeignWrites() {
    assertThat(lab.record(guest).violations()).as("foreign writes").isZero();
  }
}
