package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.TrustReport;
import org.quorate.cluster.pki.CertificateAuthorityRenewer;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.model.NodeName;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;

/** The daemon dies after it announced a new CA and before that CA signs. */
final class CaRenewalScenario implements CrashScenario {
  @Override
  public OperationKind kind() {
    return CertificateAuthorityRenewer.KIND;
  }

  @Override
  public CrashedNode crashIn(String phase, Path directory) throws Exception {
    Journal crashing = Journal.in(directory);
    TrackedCrash crash = new TrackedCrash(crashing, kind());
    Path etcPve = directory.resolve("pve");
    ClusterKeys keys = new ClusterKeys(etcPve);
    Fingerprint former = reloadTls(keys).orElseThrow().issuer();
    crash.run(() -> renewer(etcPve, crashing).renew(crash.atLine("")));
    assertThat(keys.authorities().isChanging()).isTrue();
    return new CrashedNode() {
      @Override
      public Journal restart() {
        Journal journal = Journal.in(directory);
        renewer(etcPve, journal).registerRecovery();
        return journal;
      }

      @Override
      public void verifyRecovered() throws IOException {
        Fingerprint signing = keys.authorities().signing();
        assertThat(signing).isNotEqualTo(former);
        assertThat(keys.authorities().isChanging()).isFalse();
        assertThat(reloadTls(keys)).contains(new TrustReport(Set.of(signing), signing));
      }
    };
  }

  private static final NodeName NODE = new NodeName("node1");

  private static CertificateAuthorityRenewer renewer(Path etcPve, Journal journal) {
    ClusterState state =
        new ClusterState(
            () -> new ClusterInfo(NODE, 1, true, true, true, false, "demo", 1, 3, List.of()),
            () -> true);
    return new CertificateAuthorityRenewer(
        etcPve,
        state,
        NODE,
        () -> reloadTls(new ClusterKeys(etcPve)),
        node -> null,
        journal,
        new ClusterClock(InstantSource.system(), List::of),
        CertificateAuthorityRenewer.LIMIT);
  }

  /** What the daemon does whenever a key file changes. */
  private static Optional<TrustReport> reloadTls(ClusterKeys keys) {
    try {
      keys.ensure(NODE, List.of("127.0.0.1"), Instant.now());
      return NodeTls.load(keys, NODE).trustReport();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
