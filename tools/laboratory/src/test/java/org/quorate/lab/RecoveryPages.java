package org.quorate.lab;

import java.io.IOException;
import java.util.stream.Stream;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Command;

/** What the tests share that lose hosts and type a page on their recovery. */
abstract class RecoveryPages {
  final LabFaults faults;
  private final TestLab lab;

  RecoveryPages(TestLab lab) {
    this.lab = lab;
    faults = new LabFaults(lab);
  }

  /** Cuts the power, and erases what a new installation would not have. */
  final void destroy(LabNode... nodes) {
    Stream.of(nodes).filter(lab.shell::on).forEach(faults::cutPower);
    for (LabNode node : nodes) {
      var unused =
          Command.of(
                  "bash",
                  "-c",
                  "cd \"$0\" && rm -rf var/lib/{pve-cluster,quorate,corosync} etc/corosync/*",
                  lab.paths.disk(node).toString())
              .check();
    }
  }

  final void install(LabNode... nodes) {
    Stream.of(nodes).forEach(faults::powerOn);
    Stream.of(nodes).forEach(node -> await(node, "qm list && test -e /etc/pve/local/pve-ssl.pem"));
  }

  final void type(String page, String section) throws IOException {
    TypedLines.typeSection(lab, page, section, lab.progress::say);
  }

  final String bash(LabNode node, String script) {
    return lab.run(node, "bash", "-ec", script);
  }

  final void await(LabNode node, String script) {
    lab.waitFor(script, node, () -> lab.shell.command(node, "bash", "-c", script).run().ok());
  }
}
