package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.quorate.lab.plan.LabNode;

/**
 * An HA guest without an OS: it ignores its power button, and so uses its whole shutdown timeout.
 */
record SlowGuest(TestLab lab, LabNode host, int seconds) {
  static final String VMID = "400";

  /** Creates it unless it exists, and waits until HA reports it started. */
  void ensureRunning() {
    if (!lab.shell.command(host, "qm", "config", VMID).run().ok()) {
      lab.run(host, "qm", "create", VMID, "--memory", "16", "--startup", "order=1,down=" + seconds);
      lab.run(host, "ha-manager", "add", "vm:" + VMID, "--state", "started");
    }
    awaitRunning();
    lab.run(host, "sh", "-c", ": >/var/log/quorate/quorate-ha.log");
  }

  void awaitRunning() {
    lab.waitFor(
        "the guest under HA",
        host,
        () ->
            says("vm:" + VMID + " (" + host.name() + ", started)", "ha-manager", "status")
                && says("running", "qm", "status", VMID));
  }

  /** Whether a command on the guest's node prints the text. */
  boolean says(String text, String... argv) {
    return lab.shell.command(host, argv).run().out().contains(text);
  }

  /** Starts the orderly shutdown of each node. */
  void powerOff(List<LabNode> nodes) {
    nodes.forEach(node -> lab.run(node, "systemctl", "--no-block", "poweroff"));
  }

  void awaitOff(List<LabNode> nodes) {
    lab.waitFor("the nodes to be off", host, () -> nodes.stream().noneMatch(lab.shell::on));
  }

  /** Checks after the next boot that the guest's last shutdown lasted its whole timeout. */
  void assertItHadItsTime() {
    String newest =
        "cat \"$(find /var/log/pve/tasks -name '*:qmshutdown:%s:*' -printf '%%T@ %%p\\n'"
            + " | sort -n | tail -n 1 | cut -d ' ' -f 2)\"";
    assertThat(lab.run(host, "sh", "-c", newest.formatted(VMID)))
        .contains("did not shut down within " + seconds + " s");
    assertTheLeaseHeld();
  }

  void assertTheLeaseHeld() {
    assertThat(lab.run(host, "cat", "/var/log/quorate/quorate-ha.log"))
        .contains("shutdown requested")
        .doesNotContain("could not be refreshed", "the watchdog stays armed");
  }
}
