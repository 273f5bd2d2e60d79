package org.quorate.simulator.recordings;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.wire.GroupMessage;
import org.quorate.clusterfs.wire.Header;
import org.quorate.clusterfs.wire.Index;
import org.quorate.model.InvalidInput;
import org.quorate.simulator.recordings.Tally.Kind;

/**
 * Replays every process of one trace, each from its first membership to its last. All processes saw
 * the same events in the same order as the traced node while that node was in the group. Their
 * activity during its absence is missing, so they restart when it returns.
 */
final class TraceReplay {
  /** A process's continuous membership in the group; {@code to} is exclusive. */
  private record Life(Member member, int from, int to, boolean alive) {}

  private final RecordedTrace trace;
  private final List<RecordedDatabase> databases;
  private final InitialDatabases beginnings;
  private final Tally tally = new Tally();
  private final List<Replay> replayed = new ArrayList<>();

  TraceReplay(RecordedTrace trace, List<RecordedDatabase> databases, InitialDatabases beginnings) {
    this.trace = trace;
    this.databases = databases;
    this.beginnings = beginnings;
  }

  /** Replays everything; each difference names its process. */
  Tally play() {
    beginnings.nextTrace();
    for (Life life : lives()) {
      play(life);
    }
    if (trace.skipped() > 0) {
      tally.note(
          trace.skipped()
              + " events are neither a membership change nor a delivery and were not replayed");
    }
    return tally;
  }

  /** The processes whose initial database was known. */
  List<Replay> replayed() {
    return replayed;
  }

  private List<Life> lives() {
    List<Life> lives = new ArrayList<>();
    Map<Member, Integer> since = new HashMap<>();
    Optional<Integer> recorder = Optional.empty();
    for (int at = 0; at < trace.events().size(); at++) {
      if (trace.events().get(at).input() instanceof Input.GroupChange change
          && change.group() == Group.DCDB) {
        if (recorder.isPresent() && joins(change, recorder.get())) {
          int gap = at;
          since.forEach((member, from) -> lives.add(new Life(member, from, gap, false)));
          since.clear();
        } else if (recorder.isEmpty() && change.joined().size() == 1) {
          recorder = Optional.of(change.joined().getFirst().nodeid());
        }
        for (Member member : change.members()) {
          since.putIfAbsent(member, at);
        }
        int end = at;
        since.forEach((member, from) -> {
          if (!change.members().contains(member)) {
            lives.add(new Life(member, from, end, false));
          }
        });
        since.keySet().retainAll(change.members());
      }
    }
    since.forEach((member, from) -> lives.add(new Life(member, from, trace.events().size(), true)));
    lives.sort(Comparator.comparing(Life::from).thenComparing(Life::member));
    return lives;
  }

  private static boolean joins(Input.GroupChange change, int nodeid) {
    return change.joined().stream().anyMatch(member -> member.nodeid() == nodeid);
  }

  private void play(Life life) {
    List<GroupMessage> own = own(life);
    Optional<Index> first = firstState(own);
    Replay best = null;
    for (List<Row> rows : beginnings.of(life.member().nodeid(), first)) {
      Replay replay = play(life, rows);
      if (best == null || wrong(replay) < wrong(best)) {
        best = replay;
      }
      if (wrong(best) == 0) {
        break;
      }
    }
    String process = "node %d, process %d".formatted(life.member().nodeid(), life.member().pid());
    if (best == null || nothingAgrees(best)) {
      if (own.stream()
          .anyMatch(m -> m instanceof GroupMessage.State || m instanceof GroupMessage.Update)) {
        tally.note(
            process
                + ": no recording holds the database it started with; put it into db/ to have its"
                + " messages compared");
      }
      return;
    }
    tally.add(process, best.tally());
    replayed.add(best);
    beginnings.ended(life.member().nodeid(), best);
  }

  private static int wrong(Replay replay) {
    return replay.tally().differences().size();
  }

  private static boolean nothingAgrees(Replay replay) {
    return wrong(replay) > 0
        && replay.tally().agreed(Kind.STATE) == 0
        && replay.tally().agreed(Kind.VERIFY) == 0;
  }

  private Replay play(Life life, List<Row> rows) {
    double start = trace.events().get(life.from()).time();
    Replay replay = new Replay(life.member(), rows, start, trace.nodes(), databases);
    trace.events().subList(life.from(), life.to()).forEach(replay::play);
    replay.end(life.alive());
    return replay;
  }

  private List<GroupMessage> own(Life life) {
    List<GroupMessage> own = new ArrayList<>();
    for (RecordedEvent event : trace.events().subList(life.from(), life.to())) {
      if (event.input() instanceof Input.Delivered(Group group, Member sender, byte[] bytes)
          && group == Group.DCDB
          && sender.equals(life.member())
          && Header.parse(bytes).protocolVersion() == group.protocolVersion()) {
        own.add(GroupMessage.parse(bytes));
      }
    }
    return own;
  }

  /** The process's initial index: the one it sends in STATE before its first change. */
  private static Optional<Index> firstState(List<GroupMessage> own) {
    for (GroupMessage message : own) {
      if (message instanceof GroupMessage.State state) {
        return Optional.of(Index.parse(state.payload()));
      }
      if (message instanceof GroupMessage.Normal) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  /**
   * Collects the entries that leaders sent as candidates for initial databases, before anything is
   * replayed.
   */
  static void learn(RecordedTrace trace, InitialDatabases beginnings) {
    for (RecordedEvent event : trace.events()) {
      if (event.input() instanceof Input.Delivered(Group group, Member _, byte[] bytes)
          && group == Group.DCDB) {
        try {
          beginnings.sent(GroupMessage.parse(bytes));
        } catch (InvalidInput notRead) {
          // reported elsewhere as an unreadable message
          continue;
        }
      }
    }
  }
}
