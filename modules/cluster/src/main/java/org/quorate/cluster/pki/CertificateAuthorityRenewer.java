package org.quorate.cluster.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.config.ClusterLock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.Decision;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.Step;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.TrustReport;
import org.quorate.cluster.remote.NodeQuery;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.linux.process.Deadline;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes {@link CertificateAuthorityRenewal}, on request or automatically before the CA expires.
 * Any node can later finish a renewal that stalled because a node was offline.
 */
public final class CertificateAuthorityRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateAuthorityRenewer.class);
  private static final Pattern ACCOUNT = Pattern.compile("^\\s+account\\s");
  private static final String LOCK = "quorate-authority";
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

  /** Every node loads new files within seconds; a busy one may take longer. */
  public static final Duration LIMIT = Duration.ofSeconds(90);

  /** The progress is in {@code /etc/pve}, so that any node can finish a renewal. */
  public static final OperationKind KIND =
      OperationKind.persistent("ca-renewal", "renewing").retriedEvery(CHECK_INTERVAL);

  private static final String SUBJECT = "cluster";

  private final Path etcPve;
  private final ClusterState state;
  private final ClusterKeys keys;
  private final NodeName self;
  private final Supplier<Optional<TrustReport>> own;
  private final NodeQuery others;
  private final Journal journal;
  private final ClusterClock clock;
  private final Duration limit;

  /**
   * @param own this node's report; empty while it has no certificate
   * @param limit how long a step waits for a node
   */
  public CertificateAuthorityRenewer(
      Path etcPve,
      ClusterState state,
      NodeName self,
      Supplier<Optional<TrustReport>> own,
      NodeQuery others,
      Journal journal,
      ClusterClock clock,
      Duration limit) {
    this.etcPve = etcPve;
    this.state = state;
    this.keys = new ClusterKeys(etcPve);
    this.self = self;
    this.own = own;
    this.others = others;
    this.journal = journal;
    this.clock = clock;
    this.limit = limit;
  }

  public void registerRecovery() {
    journal.register(KIND, (operation, log) -> recover(log));
  }

  public void schedule(Scheduler scheduler) {
    var unused = scheduler.after("ca-expiry", CHECK_INTERVAL, CHECK_INTERVAL, this::check);
  }

  /** Hands a renewal to the journal if the CA expires soon or any node left one unfinished. */
  public void check() throws IOException {
    if (isWritable() && isNeeded()) {
      journal.detected(KIND.of(SUBJECT));
    }
  }

  private boolean isWritable() throws IOException {
    return !state.now().clustered() || state.isMember();
  }

  private boolean isNeeded() throws IOException {
    return isDue() || keys.authorities().isChanging();
  }

  /** A single node cannot tell a CA from the future from its own clock being behind. */
  private boolean isDue() throws IOException {
    if (ExposedKey.AUTHORITY.removal(etcPve).isPresent()
        && ExposedKey.COROSYNC.removal(etcPve).isEmpty()) {
      return true;
    }
    Instant now = clock.agreed().orElse(null);
    return now != null
        && (keys.isCaRenewalDue(now)
            || (keys.isCaNotValidYet(now) && state.now().nodes().size() > 1));
  }

  private Instant agreedTime() throws IOException {
    return clock
        .agreed()
        .orElseThrow(() ->
            new IOException(
                "cannot create a CA, because the nodes do not agree on the time: synchronize their clocks, and check that quorate-api runs on all of them"));
  }

  /** Finishes a renewal in progress, and renews a CA that expires soon. */
  private Recovery.Outcome recover(Progress log) throws IOException, InterruptedException {
    if (!isWritable()) {
      return Recovery.Outcome.RETRY;
    }
    if (isNeeded()) {
      drive(false, log);
    }
    return Recovery.Outcome.DONE;
  }

  /**
   * Creates a new CA after finishing any earlier attempt, whose CA a since removed node may also
   * know.
   *
   * @throws IOException if a node does not take part
   */
  public void renew(Progress log) throws IOException, InterruptedException {
    renew(true, log);
  }

  /** As {@link #renew}, if a removed node has the CA's key, or a renewal has begun. */
  public void renewIfDue(Progress log) throws IOException, InterruptedException {
    if (isNeeded()) {
      renew(false, log);
    }
  }

  private void renew(boolean wanted, Progress log) throws IOException, InterruptedException {
    try (TrackedOperation _ = journal.track(KIND.of(SUBJECT))) {
      drive(wanted, log);
    }
    for (ClusterNode node : state.now().nodes()) {
      if (keys.hasCustomKey(node.name())) {
        log.line(
            "the custom certificate of %s and its key were not replaced. If that key was exposed, install a certificate with a new key and revoke the old one."
                .formatted(node.name()));
      }
    }
  }

  private void drive(boolean wanted, Progress log) throws IOException, InterruptedException {
    boolean asked = wanted;
    Deadline deadline = Deadline.after(limit);
    while (true) {
      Decision decision = step(asked);
      switch (decision.step()) {
        case ANNOUNCE -> log.line("created a new CA; adding it to each node's trusted CAs");
        case SWITCH -> log.line("the new CA is active; issuing a new certificate to each node");
        case RETIRE -> log.line("the old CA is no longer trusted");
        case DONE -> {
          return;
        }
        case WAIT -> {
          if (!keys.authorities().isChanging()) {
            throw new IOException(notBegun(decision));
          }
          if (deadline.hasPassed()) {
            throw new IOException(notEnded(decision));
          }
          Thread.sleep(PAUSE);
        }
      }
      if (decision.step() != Step.WAIT) {
        deadline = Deadline.after(limit);
        asked &= decision.step() != Step.ANNOUNCE;
      }
    }
  }

  private static String notBegun(Decision decision) {
    return "nothing was changed: the renewal requires all nodes, and "
        + names(decision)
        + " cannot take part. Start or upgrade it, or remove it with 'pvecm delnode'";
  }

  private static String notEnded(Decision decision) {
    return "still waiting for "
        + names(decision)
        + ". The renewal continues automatically when all nodes are online; until then the old"
        + " CA remains trusted";
  }

  private static String names(Decision decision) {
    return decision.waitingFor().stream().map(NodeName::value).collect(Collectors.joining(", "));
  }

  /**
   * Queries all nodes, decides and executes one step; only one node at a time changes the files.
   */
  private Decision step(boolean asked) throws IOException, InterruptedException {
    Map<NodeName, Optional<TrustReport>> reports = reports();
    try (ClusterLock lock = ClusterLock.take(etcPve, LOCK)) {
      Decision decision =
          CertificateAuthorityRenewal.decide(asked || isDue(), keys.authorities(), reports);
      switch (decision.step()) {
        case ANNOUNCE -> announce(asked);
        case SWITCH -> keys.switchCa();
        case RETIRE -> keys.retireCa();
        case WAIT, DONE -> {}
      }
      return decision;
    }
  }

  /** Only a renewal on request, or for the CA's dates, ends the pairings with other clusters. */
  private void announce(boolean asked) throws IOException {
    // A key that Corosync's exposed one has encrypted stays exposed.
    Optional<String> removal =
        ExposedKey.COROSYNC.removal(etcPve).isPresent()
            ? Optional.empty()
            : ExposedKey.AUTHORITY.removal(etcPve);
    keys.announceCa(agreedTime(), !asked && removal.isPresent() && isVerifiedByRemote(etcPve));
    ExposedKey.AUTHORITY.replacedAfter(etcPve, removal);
  }

  /** Only a remote that has an account here calls this cluster, and has pinned its CA. */
  static boolean isVerifiedByRemote(Path etcPve) throws IOException {
    Path remotes = etcPve.resolve("remotes.cfg");
    return Files.exists(remotes)
        && ReadLimit.DEFAULT.readString(remotes).lines().anyMatch(ACCOUNT.asPredicate());
  }

  private Map<NodeName, Optional<TrustReport>> reports() throws IOException {
    Map<NodeName, Optional<TrustReport>> reports = new TreeMap<>();
    ClusterInfo info = state.now();
    for (ClusterNode node : info.nodes()) {
      reports.put(node.name(), node.member() ? ask(node.name()) : Optional.empty());
    }
    reports.put(info.node(), ask(info.node()));
    return reports;
  }

  /** The CAs that this node trusts, for the node that renews. */
  public Map<String, Object> report() {
    TrustReport report =
        own.get()
            .orElseThrow(() ->
                new Refused(Message.of("certificate.not-yet", "this node has no certificate yet")));
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("trusted", report.trusted().stream().map(Fingerprint::value).sorted().toList());
    answer.put("issuer", report.issuer().value());
    return answer;
  }

  private Optional<TrustReport> ask(NodeName node) {
    if (node.equals(self)) {
      return own.get();
    }
    try {
      return read(others.ask(node));
    } catch (IOException away) {
      LOG.debug(
          "CA status of {}: {}", node, ErrorText.describe(away)); // an older or a foreign node
      return Optional.empty();
    }
  }

  private static Optional<TrustReport> read(@Nullable Object data) {
    try {
      if (data instanceof Map<?, ?> answer && answer.get("trusted") instanceof List<?> listed) {
        Set<Fingerprint> trusted =
            listed.stream()
                .map(one -> Fingerprint.parse(String.valueOf(one)))
                .collect(Collectors.toSet());
        return Optional.of(
            new TrustReport(trusted, Fingerprint.parse(String.valueOf(answer.get("issuer")))));
      }
    } catch (InvalidInput broken) {
      LOG.debug("no response: {}", ErrorText.describe(broken));
    }
    return Optional.empty();
  }
}
