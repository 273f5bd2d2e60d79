package org.quorate.firewall.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.testing.Seeds;

/** What the compiled rules do to real packets, in either form of connection tracking on bridges. */
abstract class KernelContract {
  private static final int USUAL_SETS = 500;
  private static final int RULE_SETS = Integer.getInteger("quorate.firewall.sets", USUAL_SETS);

  /** Every outcome of every step in docs/reference/firewall-order.md. */
  private static final String STEPS =
      """
      Host IN ACCEPT UNFILTERED LOOPBACK REQUIRED ESTABLISHED IGMP NDP RULE MANAGEMENT LOCAL_NETWORK ICMP_ERROR POLICY
      Host IN DROP INVALID BLACKLIST SMURFS TCP_FLAGS RULE NOISE POLICY
      Host IN REJECT RULE POLICY
      Host OUT ACCEPT UNFILTERED LOOPBACK REQUIRED ESTABLISHED IGMP NDP RULE MANAGEMENT LOCAL_NETWORK ICMP_ERROR POLICY
      Host OUT DROP INVALID RULE NOISE POLICY
      Host OUT REJECT RULE POLICY
      Host FORWARD ACCEPT UNFILTERED REQUIRED ESTABLISHED RULE POLICY
      Host FORWARD DROP INVALID BLACKLIST RULE POLICY
      Host FORWARD REJECT RULE
      Guest IN ACCEPT UNFILTERED ARP DHCP NDP ESTABLISHED RULE POLICY
      Guest IN DROP NOT_IP INVALID BLACKLIST RULE NOISE POLICY
      Guest OUT ACCEPT UNFILTERED ARP DHCP ROUTER_ADVERTISEMENT NDP ESTABLISHED RULE POLICY
      Guest OUT DROP MAC_FILTER NOT_IP IP_FILTER ROUTER_ADVERTISEMENT INVALID RULE NOISE POLICY
      """;

  private static final String TWO_OPEN_PORTS =
      """
      [OPTIONS]
      enable: 1
      policy_in: DROP
      policy_out: DROP
      [RULES]
      IN ACCEPT -p tcp -dport 7000
      OUT ACCEPT -p tcp -dport 7000
      IN ACCEPT -p udp -dport 7000,7001
      OUT ACCEPT -p udp -dport 7000,7001
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  abstract TestKernel kernel();

  @Test
  void generatedRulesAndPacketsGetTheSimulatorsVerdicts() throws Exception {
    System.out.printf("seed %d, %d rule sets in %s%n", Seeds.ofRun(), RULE_SETS, directory);
    Comparison comparison = Comparison.of(kernel(), Seeds.ofRun(), RULE_SETS, files -> files);
    System.out.println("verdicts: " + comparison.verdicts() + "\nsteps: " + comparison.steps());

    assertThat(comparison.disagreements().stream().limit(10).collect(Collectors.joining("\n")))
        .as(
            "%d disagreements, see %s; %s",
            comparison.disagreements().size(), directory, Seeds.replay(getClass()))
        .isEmpty();
    if (RULE_SETS < USUAL_SETS) {
      return; // a short replay does not reach every step
    }
    assertThat(comparison.steps().keySet())
        .containsExactlyInAnyOrderElementsOf(
            STEPS
                .lines()
                .map(line -> line.split(" "))
                .flatMap(words ->
                    Stream.of(words)
                        .skip(3)
                        .map(step -> String.join(" ", words[0], words[1], step, words[2])))
                .toList());
  }

  @Test
  void connectionsAndForeignTablesSurviveChangesAndFragmentsFollowTheRules() throws Exception {
    TestKernel kernel = kernel();
    NodeFiles files =
        new NodeFiles(
            TWO_OPEN_PORTS,
            "",
            Map.of(100, TWO_OPEN_PORTS),
            List.of(Station.VM),
            List.of(),
            AddressSet.EMPTY);
    Ruleset open = kernel.compile(files.resolve());
    Ruleset closed = kernel.compile(files.replacing("7000", "7002").resolve());
    kernel.store("open", open, Optional.empty());
    kernel.store("change", closed, Optional.of(open));
    kernel.store("closed", closed, Optional.empty());
    kernel.store("none", kernel.compile(NodeRules.NONE), Optional.of(closed));

    List<String> seen = kernel.run("sockets.py");

    int routes = 12; // three machines, in both directions and IP versions
    assertThat(seen)
        .filteredOn(line -> line.matches("(open|none),.*"))
        .hasSize(2 * routes)
        .allMatch(line -> line.endsWith("connection alive, fragments delivered"));
    assertThat(seen)
        .filteredOn(line -> line.matches("(change|closed),.*"))
        .hasSize(2 * routes)
        .allMatch(line -> line.endsWith("connection alive, fragments dropped"));
    assertThat(seen.getLast()).isEqualTo("only the foreign tables are left");
  }
}
