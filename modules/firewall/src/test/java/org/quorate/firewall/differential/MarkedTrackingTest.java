package org.quorate.firewall.differential;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.firewall.nft.BridgeTracking;
import org.quorate.testing.Suite;

/**
 * With br_netfilter and a bridge that ignores VLAN tags; on this host's kernel if it has the module
 * loaded.
 */
@Tag(Suite.FIREWALL)
class MarkedTrackingTest extends KernelContract {
  @Override
  TestKernel kernel() {
    return new TestKernel(BridgeTracking.MARKED, directory);
  }

  @ParameterizedTest
  @CsvSource({
    "REJECT, DROP, 'kernel DROP, .* REJECT].*'",
    "'!.*', '', .*(RULE|POLICY).*",
    "'macfilter: 1', 'macfilter: 0', 'kernel ACCEPT, .*MAC_FILTER.*'"
  })
  void aWrongRulesetIsNoticed(String right, String wrong, String disagreement) throws Exception {
    long seed = 1; // fixed, because a few rule sets of another seed might lack the fault
    Comparison comparison =
        Comparison.of(kernel(), seed, 20, files -> files.replacing(right, wrong));

    assertThat(comparison.disagreements()).anyMatch(line -> line.matches(".*: " + disagreement));
  }
}
