package org.quorate.lab.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.lab.heartbeat.GuestConsole;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.supervisor.Reply.NodeStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "console",
    description = "Open a guest's serial console; press Ctrl-D to exit.",
    footerHeading = "%nExample:%n",
    footer = "  echo status | ./lab console 100")
final class ConsoleCommand extends LabCommand {
  private static final int ANSWER_MS = 500;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VMID",
      defaultValue = "100",
      description = "The guest ID (default: 100, the demo guest).")
  int vmid = 100;

  @Override
  public Integer call() throws Exception {
    Path socket =
        supervisor().status().nodes().stream()
            .filter(NodeStatus::on)
            .map(node -> GuestConsole.socket(node.pid(), vmid))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() ->
                new LabFailure(
                    "Guest %d is not running on any node: see './lab exec node1 -- qm list'."
                        .formatted(vmid)));
    try (GuestConsole console = GuestConsole.open(socket)) {
      Thread.ofPlatform().daemon().start(() -> show(console));
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        console.send(line);
      }
      Thread.sleep(ANSWER_MS); // show the output caused by the last line
    }
    return 0;
  }

  private void show(GuestConsole console) {
    try {
      for (Optional<String> line = console.read(); line.isPresent(); line = console.read()) {
        out.println(line.get());
      }
      out.println("lab: the guest's console was closed.");
    } catch (IOException closed) {
      // The user disconnected.
    }
  }
}
