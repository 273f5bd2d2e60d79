package org.quorate.api.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.api.ApiException;
import org.quorate.api.pki.AuthorityRenewal;
import org.quorate.api.pki.AuthorityRenewal.Decision;
import org.quorate.api.pki.AuthorityRenewal.Step;
import org.quorate.api.pki.AuthorityRenewal.Word;
import org.quorate.api.pki.ClusterKeys;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@link AuthorityRenewal}: when somebody asks for it, and by itself before the
 * authority ends. What one node began and did not end, because another was off, any node ends
 * later.
 */
final class AuthorityKeeper implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(AuthorityKeeper.class);
  private static final String LOCK = "quorate-authority";
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final Duration LOOK_EVERY = Duration.ofMinutes(5);

  private final Path etcPve;
  private final ClusterState state;
  private final ClusterKeys keys;
  private final Function<NodeName, Optional<Word>> nodes;
  private final InstantSource clock;
  private final Duration limit;
  private final Thread thread = Thread.ofPlatform().daemon().name("authority").unstarted(this::run);

  /**
   * @param nodes asks a node, also this one; empty when it does not answer
   * @param limit how long a step waits for a node
   */
  AuthorityKeeper(
      Path etcPve,
      ClusterState state,
      ClusterKeys keys,
      Function<NodeName, Optional<Word>> nodes,
      InstantSource clock,
      Duration limit) {
    this.etcPve = etcPve;
    this.state = state;
    this.keys = keys;
    this.nodes = nodes;
    this.clock = clock;
    this.limit = limit;
  }

  void start() {
    thread.start();
  }

  private void run() {
    String said = "";
    try {
      while (true) {
        Thread.sleep(LOOK_EVERY);
        try {
          look();
          said = "";
        } catch (IOException | ApiException | InvalidInput later) {
          String why = String.valueOf(later.getMessage());
          if (!why.equals(said)) {
            LOG.warn("the cluster's authority is not looked after: {}", why);
          }
          said = why;
        }
      }
    } catch (InterruptedException closed) {
      LOG.debug("no longer looking after the authority");
    }
  }

  /** Ends what was begun, and renews an authority that will end. */
  void look() throws IOException, InterruptedException {
    if (state.now().clustered() && !state.isMember()) {
      return; // nothing can be changed now
    }
    if (keys.isAuthorityDue(clock.instant()) || keys.authorities().isChanging()) {
      drive(false, new LoggedWork(LOG, text -> {}));
    }
  }

  /**
   * Makes a new authority, after what another attempt left is ended: a node that was removed
   * meanwhile may know that one, too.
   *
   * @throws IOException when a node does not take part
   */
  void renew(Progress log) throws IOException, InterruptedException {
    drive(true, log);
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
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      Decision decision = step(asked);
      switch (decision.step()) {
        case ANNOUNCE -> log.line("made a new authority; each node learns to trust it");
        case SWITCH -> log.line("the new authority signs; each node gets a new certificate");
        case RETIRE -> log.line("the former authority is trusted no longer");
        case DONE -> {
          return;
        }
        case WAIT -> {
          if (!keys.authorities().isChanging()) {
            throw new IOException(notBegun(decision));
          }
          if (System.nanoTime() > end) {
            throw new IOException(notEnded(decision));
          }
          Thread.sleep(PAUSE);
        }
      }
      if (decision.step() != Step.WAIT) {
        end = System.nanoTime() + limit.toNanos();
        asked &= decision.step() != Step.ANNOUNCE;
      }
    }
  }

  private static String notBegun(Decision decision) {
    return "nothing was changed: all nodes have to take part, and "
        + names(decision)
        + " cannot. Start it or upgrade it, or remove it with 'pvecm delnode'";
  }

  private static String notEnded(Decision decision) {
    return "still waiting for "
        + names(decision)
        + ". It goes on by itself when all nodes are there; until then the former authority is"
        + " trusted, too";
  }

  private static String names(Decision decision) {
    return decision.waitingFor().stream().map(NodeName::value).collect(Collectors.joining(", "));
  }

  /** Asks all, decides, and does it; the files change by one node at a time. */
  private Decision step(boolean asked) throws IOException, InterruptedException {
    Map<NodeName, Optional<Word>> words = words();
    try (ClusterLock lock = ClusterLock.take(etcPve, LOCK)) {
      Decision decision =
          AuthorityRenewal.decide(
              asked || keys.isAuthorityDue(clock.instant()), keys.authorities(), words);
      switch (decision.step()) {
        case ANNOUNCE -> keys.announceAuthority(clock.instant());
        case SWITCH -> keys.switchAuthority();
        case RETIRE -> keys.retireAuthority();
        case WAIT, DONE -> {}
      }
      return decision;
    }
  }

  private Map<NodeName, Optional<Word>> words() throws IOException {
    Map<NodeName, Optional<Word>> words = new TreeMap<>();
    ClusterInfo info = state.now();
    for (ClusterNode node : info.nodes()) {
      words.put(node.name(), node.member() ? nodes.apply(node.name()) : Optional.empty());
    }
    words.put(info.node(), nodes.apply(info.node()));
    return words;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
