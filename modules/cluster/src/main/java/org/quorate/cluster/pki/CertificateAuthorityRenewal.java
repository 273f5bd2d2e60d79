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
 * Replaces the cluster's authority while the nodes go on talking to each other: at every moment all
 * of them trust whoever signed the certificates that are shown. Decides only; each step may be done
 * by any node, and again after a power cut.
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
   * No node's certificate, which lives two years, outlives the authority that signed it; this is
   * half a year more, for clusters in which a node is off.
   */
  static final Duration BEFORE_END = Duration.ofDays(730 + 180);

  /** What is to be done next. */
  public enum Step {
    ANNOUNCE,
    SWITCH,
    RETIRE,
    WAIT,
    DONE
  }

  /**
   * The authorities in the files that all nodes share.
   *
   * @param signing who signs new certificates
   * @param next who will, once everybody trusts it
   * @param former who did, and is trusted until no node needs it
   */
  public record Authorities(
      Fingerprint signing, Optional<Fingerprint> next, Optional<Fingerprint> former) {
    /** Whether a renewal has begun. */
    public boolean isChanging() {
      return next.isPresent() || former.isPresent();
    }
  }

  /**
   * What a node says of itself.
   *
   * @param trusted the authorities that it took up
   * @param issuer who signed the certificate that it shows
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

  /** Whether it is time to renew an authority that nobody asked to renew. */
  public static boolean isDue(Instant end, Instant now) {
    return end.isBefore(now.plus(BEFORE_END));
  }

  /**
   * Decides.
   *
   * @param wanted a new authority is asked for; without effect on a renewal that has begun
   * @param words of all the cluster's nodes; empty when one does not answer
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
    words.forEach(
        (node, word) -> {
          if (word.filter(ready).isEmpty()) {
            others.add(node);
          }
        });
    return others.isEmpty() ? Decision.of(step) : new Decision(Step.WAIT, others);
  }
}
