package org.quorate.lab.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Pdu;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import tools.jackson.databind.json.JsonMapper;

/** The lab's fence devices in its cluster's configuration. */
public final class FenceDevices {
  private static final String FILE = "/etc/pve/ha/fence.cfg";
  private static final JsonMapper JSON = new JsonMapper();

  /** Nine nodes have 27 switches, and a check that failed on a busy machine is repeated. */
  private static final Duration VERIFY_LIMIT = Duration.ofMinutes(3);

  private final LabPlan plan;
  private final LabPaths paths;
  private final NodeShell shell;
  private final LabNode first;

  /** For a cluster whose first node is powered on. */
  public FenceDevices(LabPlan plan, LabPaths paths) {
    this.plan = plan;
    this.paths = paths;
    this.shell = new NodeShell(paths);
    this.first = plan.nodes().getFirst();
  }

  /** Gives each node its BMC and, as the fallback, its outlets of both PDUs. */
  void configure() throws IOException {
    var unused = shell.command(first, "mkdir", "-p", "/etc/pve/priv/fence", "/etc/pve/ha").check();
    write("/etc/pve/priv/fence/bmc", Files.readString(paths.bmcPasswordFile()));
    write(FILE, bmcs() + pdus());
  }

  /**
   * Waits until each switch has reported "on" for its node; until then it proves nothing. All nodes
   * must be members. A single node has no peer that could fence it.
   */
  public void awaitVerified() {
    if (plan.size() > 1) {
      new Waiting(
              "verified fence devices", "'./lab exec node1 -- quorate fence list'", VERIFY_LIMIT)
          .until(this::allUsable);
    }
  }

  private boolean allUsable() {
    Command.Finished list =
        shell.command(first, "quorate", "fence", "list", "--output-format", "json").run();
    return list.ok()
        && JSON.readTree(list.out())
            .valueStream()
            .filter(row -> !row.path("state").asString("").equals("none"))
            .allMatch(row -> row.path("usable").asInt(0) == 1);
  }

  /** Removes the PDUs, leaving only the BMCs, which cannot prove a power cut. */
  public void removePdus() {
    write(FILE, bmcs());
  }

  /** Removes all fence devices. */
  public void removeAll() {
    var unused = shell.command(first, "rm", FILE).check();
  }

  private String bmcs() {
    StringBuilder text =
        new StringBuilder("# A BMC proves that a crashed or isolated host is off.\n");
    for (LabNode node : plan.nodes()) {
      String device = "bmc" + node.index();
      text.append(
          """
          device %s fence_ipmilan ip="%s" username="admin" password_file="fence/bmc" lanplus="1" cipher="3" power_wait="0"
          connect %s node=%s
          """
              .formatted(device, node.bmcAddress(), device, node.name()));
    }
    return text.toString();
  }

  private String pdus() {
    StringBuilder text =
        new StringBuilder(
            "# A power cut takes the BMC with it: then both PDUs have to report off.\n");
    for (Pdu pdu : Pdu.values()) {
      text.append(
          "device %s fence_apc_snmp ip=\"%s\" community=\"%s\"\n"
              .formatted(pdu.deviceName(), pdu.address(), Pdu.COMMUNITY));
      for (LabNode node : plan.nodes()) {
        text.append(
            "connect %s:2 node=%s plug=%d\n"
                .formatted(pdu.deviceName(), node.name(), node.index()));
      }
    }
    return text.toString();
  }

  private void write(String file, String text) {
    var unused = shell.command(first, "tee", file).reading(text).check();
  }
}
