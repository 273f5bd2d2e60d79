package org.quorate.ha.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.fencing.ledger.Proof;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A proof keeps its scope in the shared ledger. */
class LedgerScopeTest {
  private static final NodeName LOST = new NodeName("node3");
  private static final Set<String> LOCKS = Set.of("a3");

  private static LedgerFile provenBy(Proof proof, ProofScope scope) {
    return new LedgerFile(
        LOST,
        List.of(),
        new LedgerFile.Proven(proof.label(), scope, 1, 1, "node1", LOCKS),
        List.of());
  }

  @Test
  void theGuestsOfAStorageAreStored() {
    LedgerFile file =
        provenBy(Proof.STORAGE, new ProofScope.FencedDisks(Set.of(ServiceId.parse("ct:100"))));

    assertThat(LedgerFile.parse(LOST, file.text())).isEqualTo(file);
  }

  @ParameterizedTest
  @CsvSource({"fence-agent,true", "operator,true", "lease,false", "storage,false", "newer,false"})
  void ofAnotherReleasesProofsOnlyAPowerOffCoversTheHost(String label, boolean host) {
    LedgerFile file =
        LedgerFile.parse(LOST, "{\"proven\":{\"proof\":\"%s\",\"by\":\"node1\"}}".formatted(label));

    assertThat(file.proven().scope()).isEqualTo(host ? ProofScope.HOST : ProofScope.LEASE);
  }

  @Test
  void aConfirmationReplacesANarrowerProofForTheSameLocks() {
    LedgerFile file =
        provenBy(Proof.LEASE, ProofScope.LEASE).proven(Proof.OPERATOR, 2, "node2", LOCKS);

    assertThat(file.proven().scope()).isEqualTo(ProofScope.HOST);
  }
}
