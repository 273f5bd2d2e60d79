package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.epoch.EpochRecord;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.tree.TreeLoader;
import org.quorate.model.NodeName;

/** Two nodes, of which the first stalls after it has sent its history and before it has votes. */
class StallDuringStartTest {
  private static final long SECONDS = 1_800_000_000;
  private static final Member STALLED = new Member(1, 10);
  private static final Member OTHER = new Member(2, 20);

  private final Map<Member, ClusterFs> machines = new TreeMap<>();
  private final Map<Group, SortedSet<Member>> groups = new EnumMap<>(Group.class);
  private final Deque<Runnable> deliveries = new ArrayDeque<>();

  /** Each member's monotonic clock. */
  private final Map<Member, Long> clockMillis = new TreeMap<>(Map.of(STALLED, 0L, OTHER, 0L));

  /** The number of each member's last request for the votes. */
  private final Map<Member, Long> asked = new TreeMap<>();

  /** The members that left a group by their own decision; only grows. */
  private final List<Member> withdrawn = new ArrayList<>();

  @BeforeEach
  void stallBeforeTheVotesAreKnown() {
    start(STALLED);
    start(OTHER);
    deliverAll();
    tick(STALLED, OwnHeartbeats.LAPSE_MILLIS);
    assertThat(withdrawn).isEmpty();
  }

  @Test
  void withAQuorumDeviceItRejoinsOnceAndCanThenContinueAlone() {
    Votes votes = new Votes(3, 2, 1, 3, new TreeMap<>(Map.of(1, 1, 2, 1)));
    DeviceLink link = new DeviceLink.Up("#1", 0);
    runTenSeconds(votes, link);

    machines.remove(OTHER);
    groups.keySet().forEach(group -> leave(OTHER, group));
    runTenSeconds(votes, link);

    assertThat(openEpoch()).as("the epoch without the other daemon").isPositive();
    assertThat(withdrawn).containsExactly(STALLED);
  }

  @Test
  void withoutAQuorumDeviceItStaysInTheGroup() {
    runTenSeconds(Votes.oneEach(2, List.of(1, 2)), new DeviceLink.NoDevice());

    assertThat(openEpoch()).isPositive();
    assertThat(withdrawn).isEmpty();
  }

  private long openEpoch() {
    return machines.get(STALLED).view().info().durability().epoch();
  }

  private void start(Member member) {
    int node = member.nodeid();
    List<Row> rows =
        TreeLoader.firstStart(null, SECONDS).stream()
            .map(change -> ((RowChange.Put) change).row())
            .toList();
    Identity identity =
        new Identity(new NodeName("pve" + node), node, member.pid(), "10.0.0." + node, true);
    machines.put(member, new ClusterFs(identity, rows, EpochRecord.FRESH, Rules.ALL, now(member)));
    give(member, new Input.QuorumChanged(true, Set.of(1, 2)));
    give(member, new Input.Tick());
  }

  private void runTenSeconds(Votes votes, DeviceLink link) {
    for (int second = 0; second < 10; second++) {
      for (Member member : machines.keySet()) {
        give(member, new Input.VotesTold(votes, asked.get(member), link));
        tick(member, 1_000);
      }
    }
  }

  private void tick(Member member, long afterMillis) {
    clockMillis.merge(member, afterMillis, Long::sum);
    give(member, new Input.Tick());
    deliverAll();
  }

  private Now now(Member member) {
    return new Now(SECONDS, clockMillis.get(member));
  }

  private void give(Member member, Input input) {
    for (Input next : List.of(input, new Input.Stored())) {
      machines.get(member).step(next, now(member)).forEach(command -> carryOut(member, command));
    }
  }

  private void carryOut(Member member, Command command) {
    switch (command) {
      case Command.Join(Group group) -> {
        groups.computeIfAbsent(group, _ -> new TreeSet<>()).add(member);
        regroup(group, List.of(member), List.of());
      }
      case Command.Leave(Group group) -> {
        withdrawn.add(member);
        leave(member, group);
      }
      case Command.Multicast(Group group, byte[] message) ->
          send(group, new Input.Delivered(group, member, message));
      case Command.MulticastBulk(Group group, List<byte[]> messages) ->
          messages.forEach(message -> send(group, new Input.Delivered(group, member, message)));
      case Command.ReadVotes(long number) -> asked.put(member, number);
      default -> {}
    }
  }

  private void leave(Member member, Group group) {
    groups.get(group).remove(member);
    regroup(group, List.of(), List.of(member));
  }

  private void regroup(Group group, List<Member> joined, List<Member> departed) {
    send(group, new Input.GroupChange(group, List.copyOf(groups.get(group)), joined, departed));
  }

  private void send(Group group, Input input) {
    groups.get(group).forEach(member -> deliveries.add(() -> give(member, input)));
  }

  private void deliverAll() {
    while (!deliveries.isEmpty()) {
      deliveries.remove().run();
    }
  }
}
