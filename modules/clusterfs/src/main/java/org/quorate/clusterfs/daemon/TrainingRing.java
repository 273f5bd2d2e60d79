package org.quorate.clusterfs.daemon;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;

/** Delivers every message to all members in one order, as Corosync does, within one process. */
final class TrainingRing implements AutoCloseable {
  private record Joined(Engine engine, long connection) {}

  private final ExecutorService order =
      Executors.newSingleThreadExecutor(
          task -> Thread.ofPlatform().daemon().name("ring").unstarted(task));

  /** Accessed only by the thread above. */
  private final Map<Group, Map<Member, Joined>> groups = new EnumMap<>(Group.class);

  /** The cluster connection of a node that stays a member until the end. */
  Cluster member(Member self, Engine engine) {
    return new Cluster() {
      @Override
      public void join(Group group, long connection) {
        order.execute(() -> joined(group, self, new Joined(engine, connection)));
      }

      @Override
      public void leave(Group group) {
        throw new IllegalStateException(self + " leaves " + group);
      }

      @Override
      public void multicast(Group group, byte[] message) {
        order.execute(() -> {
          for (Joined to : members(group).values()) {
            to.engine().delivered(group, to.connection(), self, message);
            to.engine().process();
          }
        });
      }

      @Override
      public void multicastBulk(Group group, List<byte[]> messages) {
        messages.forEach(message -> multicast(group, message));
      }

      @Override
      public void readVotes(long asked) {
        engine.votes(Votes.oneEach(3, Set.of(1, 2, 3)), asked, new DeviceLink.NoDevice());
      }
    };
  }

  private Map<Member, Joined> members(Group group) {
    return groups.computeIfAbsent(group, unused -> new TreeMap<>());
  }

  private void joined(Group group, Member joining, Joined joined) {
    members(group).put(joining, joined);
    List<Member> all = List.copyOf(members(group).keySet());
    members(group)
        .values()
        .forEach(
            to -> to.engine().membership(group, to.connection(), all, List.of(joining), List.of()));
  }

  @Override
  public void close() {
    order.shutdownNow();
  }
}
