package org.quorate.clusterfs.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.sync.SentRequest;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.clusterfs.wire.Index;
import org.quorate.clusterfs.wire.Index.IndexEntry;
import org.quorate.clusterfs.wire.Revision;
import org.quorate.clusterfs.wire.RoundId;

/**
 * Test fixture: node 1 of three (or of two and a quorum device), which leads its rounds, with
 * helpers for its events.
 */
class EpochsStage {
  static final Member SELF = new Member(1, 10);
  static final Member TWO = new Member(2, 20);
  static final Member THREE = new Member(3, 30);
  static final Now NOW = new Now(1_800_000_000, 1);
  static final Outcome DONE = new Outcome.Done(0);

  final List<Command> commands = new ArrayList<>();
  long version = 10;
  final Epochs epochs =
      new Epochs(SELF, EpochRecord.FRESH, Rules.ALL, commands::add, () -> version);
  int rounds;
  Optional<Votes> counted = Optional.empty();

  /** The id of the last round. */
  RoundId last = RoundId.NONE;

  /** The requests to resend since the last OPEN. */
  List<SentRequest> again = List.of();

  /** Runs a round of these members, all of which have this node's tree and epoch history. */
  RoundId round(Member... members) {
    return round(epochs.record(), true, members);
  }

  RoundId round(EpochRecord theirs, boolean unbroken, Member... members) {
    epochs.membershipChanged();
    RoundId id = new RoundId(++rounds, 1, 1, 10);
    SortedMap<Member, Index> indexes = new TreeMap<>();
    Map<Member, byte[]> pasts = new HashMap<>();
    for (Member member : members) {
      List<IndexEntry> root = List.of(new IndexEntry(0, new Digest(new byte[32])));
      long mtime = member.equals(SELF) ? 2 : 1; // this node leads, whatever the others claim
      indexes.put(member, new Index(version, 0, 1, mtime, root));
      pasts.put(member, new EpochState(theirs, unbroken).encode());
    }
    pasts.put(SELF, epochs.past().orElseThrow());
    epochs.begin(id, Election.of(indexes, pasts, true, Revision.CURRENT), version, NOW);
    epochs.stored(NOW);
    counted.ifPresent(this::count);
    last = id;
    return id;
  }

  /**
   * Runs a round whose leader continued without this node, from the tree before its last change.
   *
   * @param number of its epochs since this node's last one
   */
  void leaderOfLaterEpochs(int number) {
    EpochRecord others = epochs.record();
    version--;
    for (int i = 2; i < 2 + number; i++) {
      Era later = new Era(i, 3, new RoundId(i, 1, 2, 20), version, new TreeSet<>(Set.of(2, 3)));
      others = others.entering(others, later);
    }
    round(others, true, SELF, TWO, THREE);
  }

  /** Answers the last query with Corosync's current vote count. */
  void count(Votes votes) {
    long asked =
        commands.stream()
            .filter(Command.ReadVotes.class::isInstance)
            .mapToLong(command -> ((Command.ReadVotes) command).asked())
            .max()
            .orElse(0);
    epochs.votes(votes, asked, NOW);
  }

  void quorum(Votes votes) {
    epochs.quorum(true, true, NOW);
    counted = Optional.of(votes);
    count(votes);
  }

  void three(Member... present) {
    quorum(Votes.oneEach(3, List.of(present).stream().map(Member::nodeid).toList()));
  }

  void says(Member member, RoundId round, long promised, long position) {
    epochs.acknowledged(member, new Ack(round, promised, position).encode(), NOW);
  }

  List<EpochMessage.Kind> announced() {
    return commands.stream()
        .filter(c -> c instanceof Command.Multicast m && m.group() == Group.DCDB)
        .map(c -> EpochMessage.parse(((Command.Multicast) c).message()).orElseThrow().kind())
        .toList();
  }

  /** The leader's own OPEN comes back in order. */
  void open() {
    assertThat(announced()).last().isEqualTo(EpochMessage.Kind.OPEN);
    Command.Multicast said =
        commands.stream()
            .filter(c -> c instanceof Command.Multicast m && m.group() == Group.DCDB)
            .map(Command.Multicast.class::cast)
            .reduce((first, last) -> last)
            .orElseThrow();
    again = epochs.opened(EpochMessage.parse(said.message()).orElseThrow().payload());
    epochs.stored(NOW);
  }

  void change(long id) {
    epochs.applying(SELF);
    version++;
    epochs.answer(id, DONE);
  }

  List<Command> answers() {
    return commands.stream().filter(Command.Complete.class::isInstance).toList();
  }
}
