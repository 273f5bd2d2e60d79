package org.quorate.lab.cluster;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.Request;
import org.quorate.lab.supervisor.SupervisorClient;

/**
 * The last node of a lab, which leaves the cluster and is its QDevice.
 *
 * @param first a node that stays, and runs the cluster's commands
 */
public record Witness(LabPaths paths, LabNode first, LabNode host) {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  /** Matches the output of 'pvecm qdevice setup --manual'. */
  private static final Pattern PASTE =
      Pattern.compile("(?s)on the QDevice host.*?\n {4}(\\S.*?)\n.*\n {4}(pvecm .*?) 'LINE'");

  /** Matches the output of 'pveceph stretch tiebreaker --manual'. */
  private static final Pattern PASTE_ONCE =
      Pattern.compile("(?s)on the tiebreaker host.*?\n {4}(\\(.*?\\))\n");

  /**
   * Removes the node from the cluster and starts corosync-qnetd on it.
   *
   * @param more lines of bash that it runs afterwards
   */
  public void make(String more) {
    SupervisorClient supervisor = new SupervisorClient(paths);
    supervisor.power(Request.Operation.OFF, host);
    String name = host.name();
    await(
        name + "'s loss",
        first,
        () -> run(first, "pvecm", "nodes").lines().noneMatch(line -> line.contains(name)));
    run(first, "pvecm", "delnode", name);
    supervisor.power(Request.Operation.ON, host);
    await(
        name + "'s return",
        host,
        () -> new NodeShell(paths).command(host, "systemctl", "is-system-running").run().ok());
    run(
        host,
        "bash",
        "-ec",
        """
        systemctl stop quorate-ha quorate-api quorate-clusterfs corosync
        corosync-qnetd-certutil -i >/dev/null
        systemctl enable corosync-qnetd
        systemctl start corosync-qnetd
        """
            + more);
  }

  /** Sets the QDevice up for the cluster, at the witness's address in that network. */
  public void setUp(Network network) {
    paste(run(first, "pvecm", "qdevice", "setup", host.address(network), "--manual"));
  }

  /** Waits until the QDevice votes on that node. */
  public void awaitVote(LabNode node) {
    await(
        "the QDevice's vote on " + node.name(),
        node,
        () ->
            new NodeShell(paths)
                .command(node, "corosync-qdevice-tool", "-sv")
                .run()
                .out()
                .contains("(cast vote)"));
  }

  /** Runs on the witness the instructions that a command printed. */
  public void paste(String printed) {
    Matcher next = PASTE.matcher(printed);
    Matcher last = PASTE_ONCE.matcher(printed);
    if (last.find()) {
      run(host, "bash", "-c", last.group(1));
    } else if (next.find()) {
      String answer = run(host, "bash", "-c", next.group(1)).strip();
      paste(run(first, "bash", "-c", next.group(2) + " '" + answer + "'"));
    }
  }

  private String run(LabNode node, String... argv) {
    return new NodeShell(paths).command(node, argv).within(LIMIT).check();
  }

  private void await(String what, LabNode node, BooleanSupplier seen) {
    new Waiting(what, paths.logs(node).toString(), LIMIT).until(seen);
  }
}
