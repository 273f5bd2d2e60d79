package org.quorate.clusterfs.cpg;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Votes;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.cmap.CmapNode;
import org.quorate.corosync.connection.PersistentConnection;
import org.quorate.corosync.quorum.VoteInfo;
import org.quorate.corosync.quorum.VoteQuorum;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports Corosync's votes on request and whenever they change (expected votes may be set
 * manually). It has its own thread, because votequorum does not respond while it waits for a quorum
 * device.
 */
final class VotesReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VotesReader.class);
  private static final long PERIOD_SECONDS = 2;
  private static final long RETRY_MILLIS = 200;

  /** Half a minute. */
  private static final int LOOKS_A_READING = 15;

  private static final String DEVICE_VOTES = "quorum.device.votes"; // corosync.conf(5)
  private static final String DEVICE_MODEL = "quorum.device.model"; // every device has one

  /** The votes configured in corosync.conf. */
  private record Configured(List<CmapNode> nodes, boolean device, Optional<Long> deviceVotes) {}

  private final GroupEvents events;
  private final QuorumNotifier news;
  private final int self;
  private final Semaphore wanted = new Semaphore(0);
  private final PersistentConnection<Cmap> configuration =
      new PersistentConnection<>(Cmap::connect);
  private final PersistentConnection<VoteQuorum> quorum =
      new PersistentConnection<>(VoteQuorum::connect);
  private final DeviceLinkReader links = new DeviceLinkReader();
  private final Thread thread;
  private volatile long asked;
  private Optional<Votes> told = Optional.empty();
  private Optional<Votes> logged = Optional.empty();

  /** The last reported connection to the quorum device; accessed only by the thread. */
  private DeviceLink link = new DeviceLink.NoDevice();

  /** This node's entry in the last reported votes; accessed only by the thread. */
  private Optional<VoteInfo> totals = Optional.empty();

  /** The number of the thread's periodic polls. */
  private int looks;

  /**
   * @param news used to suppress votes that are read while Corosync is recalculating
   * @param self this node's id
   */
  VotesReader(GroupEvents events, QuorumNotifier news, int self) {
    this.events = events;
    this.news = news;
    this.self = self;
    this.thread = Thread.ofPlatform().daemon().name("votes").start(this::run);
  }

  /** Forces the next reading to be reported. */
  void tellSoon() {
    wanted.release();
  }

  /** As {@link #tellSoon}; later readings are reported with this request number. */
  void read(long question) {
    asked = question;
    wanted.release();
  }

  private void run() {
    boolean owed = false;
    try (configuration;
        quorum) {
      while (true) {
        long periodMillis =
            links.isDown() ? DeviceLinkReader.PERIOD_WHILE_DOWN.toMillis() : PERIOD_SECONDS * 1000;
        owed |= wanted.tryAcquire(owed ? RETRY_MILLIS : periodMillis, TimeUnit.MILLISECONDS);
        wanted.drainPermits();
        if (owed) {
          told = Optional.empty();
        }
        if (owed || !isAsBefore()) {
          owed = !tell() && owed;
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * A cheap check for changes: reading the configuration takes about ten requests per node, and
   * reading the totals only one in all. A change of the configuration or of a member's votes
   * usually shows in the totals; a periodic full read catches the rest.
   */
  private boolean isAsBefore() {
    try {
      return !told.isEmpty()
          && ++looks % LOOKS_A_READING != 0
          && quorum.ask(votes -> votes.info(self)).equals(totals)
          && links.read(!(link instanceof DeviceLink.NoDevice), told.get()).equals(link);
    } catch (CorosyncUnavailable unavailable) {
      return false;
    }
  }

  private boolean tell() {
    try {
      long question = asked;
      OptionalLong before = news.counting();
      Configured configured = configuration.ask(VotesReader::configured);
      SortedMap<Integer, VoteInfo> present =
          quorum.ask(votes -> members(votes, configured.nodes()));
      Optional<Votes> now = Optional.of(votes(configured, present));
      DeviceLink linkNow = links.read(configured.device(), now.get());
      if (before.isEmpty() || !before.equals(news.counting())) {
        return false;
      }
      news.device(before.getAsLong(), configured.device());
      totals = Optional.ofNullable(present.get(self));
      if (!now.equals(told) || !linkNow.equals(link)) {
        told = now;
        link = linkNow;
        events.votes(now.get(), question, link);
        say(now);
      }
      return true;
    } catch (CorosyncUnavailable unavailable) {
      LOG.debug("cannot read the quorum votes from Corosync: {}", ErrorText.describe(unavailable));
      return false;
    }
  }

  private void say(Optional<Votes> now) {
    if (!now.equals(logged)) {
      logged = now;
      now.ifPresent(votes ->
          LOG.info(
              "corosync votes: expected {}, configured {}, quorum {}; nodes {}, QDevice {}",
              votes.expected(),
              votes.configured(),
              votes.quorum(),
              votes.nodes(),
              votes.witness()));
    }
  }

  private static Configured configured(Cmap cmap) throws CorosyncUnavailable {
    return new Configured(
        cmap.nodes(), cmap.get(DEVICE_MODEL).isPresent(), cmap.number(DEVICE_VOTES));
  }

  private Votes votes(Configured configured, SortedMap<Integer, VoteInfo> present)
      throws CorosyncUnavailable {
    return count(
            self,
            present,
            configured.nodes().stream().mapToInt(CmapNode::votes).sum(),
            configured.deviceVotes().map(Long::intValue))
        .orElseThrow(() -> new CorosyncUnavailable("this node is not a member yet"));
  }

  private static SortedMap<Integer, VoteInfo> members(VoteQuorum quorum, List<CmapNode> nodes)
      throws CorosyncUnavailable {
    SortedMap<Integer, VoteInfo> members = new TreeMap<>();
    for (CmapNode node : nodes) {
      quorum
          .info(node.nodeId())
          .filter(info -> info.nodeState() == VoteInfo.NodeState.MEMBER)
          .ifPresent(info -> members.put(node.nodeId(), info));
    }
    return members;
  }

  /**
   * Computes the votes. A member's votes come from Corosync's entry for it. The cluster's totals
   * come from the entry for this node, because another node's total lacks the quorum device's vote
   * if that node does not have it.
   *
   * <p>After a start, Corosync (3.1.7) omits the device's votes from the expected votes until it
   * has seen that many present. With too few expected votes, nodes would assume a majority that one
   * node and the device could overrule. Expected votes therefore count as manually lowered only if
   * they are below the nodes' own total.
   *
   * @param self this node's id
   * @param members Corosync's entry for each member, by node id
   * @param nodes the configured votes of all nodes
   * @param configured the quorum device's configured votes, if specified
   * @return empty while this node is not a member
   */
  static Optional<Votes> count(
      int self, SortedMap<Integer, VoteInfo> members, int nodes, Optional<Integer> configured) {
    VoteInfo all = members.get(self);
    if (all == null) {
      return Optional.empty();
    }
    SortedMap<Integer, Integer> votes = new TreeMap<>();
    members.forEach((id, info) -> votes.put(id, info.nodeVotes()));
    int present = votes.values().stream().mapToInt(Integer::intValue).sum();
    int device = configured.orElse(all.deviceVotes());
    int expected = all.highestExpected();
    return Optional.of(
        new Votes(
            expected < nodes ? expected : Math.max(expected, nodes + device),
            all.quorum(),
            Math.max(0, all.totalVotes() - present),
            nodes + device,
            votes));
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
