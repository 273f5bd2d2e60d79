package org.quorate.cli.firewall;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Options;
import org.quorate.firewall.node.FirewallStatus;
import org.quorate.firewall.overview.CompiledFirewall;
import org.quorate.firewall.overview.FirewallEnforcement;
import org.quorate.firewall.overview.FirewallFinding;
import org.quorate.firewall.overview.FirewallNetworks;
import org.quorate.firewall.overview.NodeFirewallStatus;
import org.quorate.firewall.reachability.FirewallSimulation;
import org.quorate.firewall.rules.Direction;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** The text output of {@code pve-firewall}. */
final class FirewallText {
  private FirewallText() {}

  /** Monitoring scripts compare the first line with {@code Status: enabled/running}. */
  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    NodeFirewallStatus status = JsonData.read(answer, NodeFirewallStatus.class);
    String state =
        switch (status.state()) {
          case DISABLED, RUNNING -> "running";
          case STOPPED -> "stopped";
          case WAITING -> "waiting (run 'pve-firewall enforce')";
          case FAILED -> "failed";
          case UNKNOWN -> "unknown";
        };
    session.out().println("Status: " + (status.enable() ? "enabled/" : "disabled/") + state);
    status.problems().forEach(problem -> session.out().println(located(problem)));
    return 0;
  }

  private static String located(FirewallFinding problem) {
    String line = problem.line().map(number -> ", line " + number).orElse("");
    return problem.file().map(file -> "/etc/pve/" + file + line + ": ").orElse("") + problem.text();
  }

  /** Silent if the rules are in effect. */
  static int outcome(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    NodeFirewallStatus status = JsonData.read(answer, NodeFirewallStatus.class);
    return status.state() == FirewallStatus.State.RUNNING && status.problems().isEmpty()
        ? 0
        : status(session, answer, parsed);
  }

  static int ruleset(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().println(JsonData.read(answer, CompiledFirewall.class).ruleset().stripTrailing());
    return 0;
  }

  static int enforcement(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    FirewallEnforcement result = JsonData.read(answer, FirewallEnforcement.class);
    if (!result.lacking().isEmpty()) { // the call's warnings have named the nodes
      throw new Refused(
          Message.of(
              "firewall.enforce.incomplete",
              "the firewall files are released, but not every node enforces them"));
    }
    session
        .out()
        .println(
            result.changed()
                ? "The firewall files are now enforced."
                : "No firewall files were waiting to be enforced.");
    return 0;
  }

  static int networks(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    FirewallNetworks networks = JsonData.read(answer, FirewallNetworks.class);
    PrintStream out = session.out();
    out.println("local hostname: " + networks.node());
    out.println("network auto detect: " + listed(networks.detected()));
    out.println(
        "using "
            + (networks.localNetwork().equals(networks.detected()) ? "detected" : "user defined")
            + " local_network: "
            + listed(networks.localNetwork()));
    out.println("management: " + listed(networks.management()));
    if (!networks.required().isEmpty()) {
      out.println("\nalways accepted:");
    }
    for (FirewallNetworks.FirewallExemption traffic : networks.required()) {
      out.println(
          "  "
              + traffic.purpose()
              + ": "
              + traffic.service()
              + (traffic.direction() == Direction.IN ? " from " : " to ")
              + listed(traffic.peers()));
    }
    return 0;
  }

  static int simulation(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    FirewallSimulation result = JsonData.read(answer, FirewallSimulation.class);
    int hidden =
        Options.isOn(parsed, "verbose", false) ? 0 : Math.max(0, result.steps().size() - 1);
    PrintStream out = session.out();
    out.println(
        "Packet: "
            + result.protocol()
            + " from "
            + result.source()
            + port(result.sport())
            + " to "
            + result.dest()
            + port(result.dport()));
    result.steps().stream()
        .skip(hidden)
        .forEach(step ->
            out.println(
                step.endpoint()
                    + " "
                    + step.direction()
                    + ": "
                    + step.action()
                    + " ("
                    + step.reason()
                    + ")"));
    result.notes().forEach(note -> out.println("Note: " + note));
    out.println("ACTION: " + result.action());
    return 0;
  }

  private static String port(Optional<Integer> number) {
    return number.map(port -> " port " + port).orElse("");
  }

  private static String listed(List<String> addresses) {
    return addresses.isEmpty() ? "none" : String.join(", ", addresses);
  }
}
