package org.quorate.ha.fencing.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.ledger.Proof;
import org.quorate.ha.files.LedgerFile;
import org.quorate.model.NodeName;

class PowerProofTest {
  private static final NodeName SELF = new NodeName("node1");
  private static final LedgerFile OPEN = LedgerFile.empty(new NodeName("node2"));
  private static final long AT_MS = 1_000_000;

  private static LedgerFile proven(Proof proof) {
    return OPEN.proven(proof, AT_MS, SELF.value(), Set.of());
  }

  @Test
  void aLeaseOrStorageFencingDoesNotProveThatTheHostIsOff() {
    assertThat(Arrays.stream(Proof.values()))
        .filteredOn(proof -> PowerProof.isFresh(proven(proof), SELF, AT_MS))
        .containsExactly(Proof.FENCE_AGENT, Proof.OPERATOR);
    assertThat(PowerProof.isFresh(OPEN, SELF, AT_MS)).isFalse();
  }

  @Test
  void aProofCountsBrieflyAndOnlyOnTheNodeWhoseClockDatedIt() {
    LedgerFile off = proven(Proof.FENCE_AGENT);
    assertThat(PowerProof.isFresh(off, SELF, AT_MS + PowerProof.FRESH_MS - 1)).isTrue();
    assertThat(PowerProof.isFresh(off, SELF, AT_MS + PowerProof.FRESH_MS)).isFalse();
    assertThat(PowerProof.isFresh(off, SELF, AT_MS - 1)).as("the clock was set back").isFalse();
    assertThat(PowerProof.isFresh(off, new NodeName("node3"), AT_MS)).isFalse();
  }
}
