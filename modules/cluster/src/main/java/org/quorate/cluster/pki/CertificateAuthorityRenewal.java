package org.quorate.cluster.pki;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.model.NodeName;

/**
 * Replaces the cluster CA without interrupting communication between the nodes: at all times all of
 * them trust the issuers of the presented certificates. Decisions only; each step may be run by any
 * node, and again after a power cut.
 *
 * <pre>
 * signs  trusted too  the nodes                    step
 * old    -            a new one is not wanted      DONE
 * old    -            a new one is wanted          ANNOUNCE it, when all are there
 * old    new          not all trust the new one    WAIT for those
 * old    new          all trust the new one        SWITCH: it signs, each node gets a new certificate
 * new    old          not all show one of the new  WAIT for those
 * new    old          all show one of the new      RETIRE the old one
 * </pre>
 */
public final class CertificateAuthorityRenewal {
  /**
   * A node certificate is valid for two years and must not outlive its CA; this adds half a year
   * for clusters with an offline node.
   */
  static final Duration BEFORE_END = Duration.ofDays(730 + 180);

  /** The next step of a renewal. */
  public enum Step {
    ANNOUNCE,
    SWITCH,
    RETIRE,
    WAIT,
    DONE
  }

  /**
   * The CAs in the shared files.
   *
   * @param signing signs new certificates
   * @param next will sign once all nodes trust it
   * @param former signed before, and is trusted until no node needs it
   */
  public record Authorities(
      Fingerprint signing, Optional<Fingerprint> next, Optional<Fingerprint> former) {
    /** Whether a renewal has begun. */
    public boolean isChanging() {
      return next.isPresent() || former.isPresent();
    }
  }

  /**
   * A node's report of its trust state.
   *
   * @param trusted the CAs that it has loaded
   * @param issuer the CA that signed the certificate that it presents
   */
  public record TrustReport(Set<Fingerprint> trusted, Fingerprint issuer) {
    public TrustReport {
      trusted = Set.copyOf(trusted);
    }
  }

  /**
   * The next step.
   *
   * @param waitingFor the nodes without which it cannot be done; only with {@link Step#WAIT}
   */
  public record Decision(Step step, SortedSet<NodeName> waitingFor) {
    private static Decision of(Step step) {
      return new Decision(step, new TreeSet<>());
    }
  }

  private CertificateAuthorityRenewal() {}

  /** Whether a CA is due for automatic renewal. */
  public static boolean isDue(Instant end, Instant now) {
    return end.isBefore(now.plus(BEFORE_END));
  }

  /**
   * Decides the next step.
   *
   * @param wanted a new CA is requested; ignored once a renewal has begun
   * @param words the reports of all nodes; empty for one that does not respond
   */
  public static Decision decide(
      boolean wanted, Authorities authorities, Map<NodeName, Optional<TrustReport>> words) {
    if (authorities.next().isPresent()) {
      Fingerprint next = authorities.next().get();
      return whenAll(words, word -> word.trusted().contains(next), Step.SWITCH);
    }
    if (authorities.former().isPresent()) {
      return whenAll(words, word -> word.issuer().equals(authorities.signing()), Step.RETIRE);
    }
    return wanted ? whenAll(words, word -> true, Step.ANNOUNCE) : Decision.of(Step.DONE);
  }

  private static Decision whenAll(
      Map<NodeName, Optional<TrustReport>> words, Predicate<TrustReport> ready, Step step) {
    SortedSet<NodeName> others = new TreeSet<>();
    words.forEach((node, word) -> {
      if (word.filter(ready).isEmpty()) {
        others.add(node);
      }
    });
    return others.isEmpty() ? Decision.of(step) : new Decision(Step.WAIT, others);
  }
}
