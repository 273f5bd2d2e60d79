package org.quorate.lab;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.supervisor.Request;
import org.quorate.lab.supervisor.SupervisorClient;

/** The last node of a lab, which leaves the cluster and is its witness. */
record LabWitness(TestLab lab, LabNode first, LabNode host) {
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
  void make(String more) {
    SupervisorClient supervisor = new SupervisorClient(lab.paths);
    supervisor.power(Request.Operation.OFF, host);
    String name = host.name();
    lab.waitFor(
        name + "'s loss",
        first,
        () -> lab.run(first, "pvecm", "nodes").lines().noneMatch(line -> line.contains(name)));
    lab.run(first, "pvecm", "delnode", name);
    supervisor.power(Request.Operation.ON, host);
    lab.waitFor(
        name + "'s return",
        host,
        () -> lab.shell.command(host, "systemctl", "is-system-running").run().ok());
    lab.run(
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

  /** Runs on the witness the instructions that a command printed. */
  void paste(String printed) {
    Matcher next = PASTE.matcher(printed);
    Matcher last = PASTE_ONCE.matcher(printed);
    if (last.find()) {
      lab.run(host, "bash", "-c", last.group(1));
    } else if (next.find()) {
      String answer = lab.run(host, "bash", "-c", next.group(1)).strip();
      paste(lab.run(first, "bash", "-c", next.group(2) + " '" + answer + "'"));
    }
  }
}
