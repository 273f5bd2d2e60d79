package org.quorate.remote.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.tree.JsonFile;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteReplicas;

/**
 * The disks that a switchover has left in this cluster. Until the other cluster has sent a recovery
 * point, they are the newest one, and a failover only unlocks the guest.
 */
public record ReleasedDisks(PlanContext context) {
  /**
   * @param point of the last sync
   * @param node on another one, the guest may have the disks of an older local replica
   * @param earlier the newest points that this cluster had received before; null if that was not
   *     recorded
   */
  public record Release(
      GuestIdentity guest,
      String point,
      long takenMs,
      NodeName node,
      @Nullable List<String> earlier) {
    /** An administrator may remove the newest of them. */
    private static final int EARLIER_MAX = 8;

    /**
     * @param received the points of the guest's replica here, the newest first
     */
    public static Release of(
        GuestIdentity guest,
        String point,
        long takenMs,
        NodeName node,
        List<RemoteReplicas.Point> received) {
      return new Release(
          guest,
          point,
          takenMs,
          node,
          received.stream().limit(EARLIER_MAX).map(RemoteReplicas.Point::id).toList());
    }

    /** By the order of events, because the clock may have been changed. */
    boolean isNewerThan(List<RemoteReplicas.Point> received) {
      return earlier == null
          ? received.stream().noneMatch(other -> other.taken().toEpochMilli() > takenMs)
          : received.isEmpty() || earlier.contains(received.getFirst().id());
    }
  }

  record Stored(List<Release> releases) {
    Stored {
      releases = List.copyOf(releases);
    }
  }

  public void add(List<Release> releases) throws IOException {
    List<GuestIdentity> guests = releases.stream().map(Release::guest).toList();
    replace(guests::contains, releases);
  }

  public void remove(Predicate<GuestIdentity> guests) throws IOException {
    replace(guests, List.of());
  }

  private void replace(Predicate<GuestIdentity> guests, List<Release> with) throws IOException {
    file()
        .edit(
            context.files().lock(),
            before ->
                new Stored(
                    Stream.concat(
                            before.releases().stream().filter(old -> !guests.test(old.guest())),
                            with.stream())
                        .toList()));
  }

  /**
   * The point that the disks of a guest have, which this cluster does not own or is taking over.
   *
   * @param received the points of its replica
   */
  public Optional<RemoteReplicas.Point> of(
      PlanContext.Member member, List<RemoteReplicas.Point> received) throws IOException {
    PlanGuests.Guest guest = context.guests().all().get(member.vmid());
    if (guest == null || !isIntact(member, guest)) {
      return Optional.empty();
    }
    boolean shared = context.replicas().hasOnlySharedDisks(member.vmid());
    return file().read().releases().stream()
        .filter(one -> one.guest().equals(member.identity()))
        .filter(one -> shared || one.node().equals(guest.node()))
        .filter(one -> one.isNewerThan(received))
        .map(
            one -> new RemoteReplicas.Point(one.point(), Instant.ofEpochMilli(one.takenMs()), true))
        .findAny();
  }

  private static boolean isIntact(PlanContext.Member member, PlanGuests.Guest guest) {
    return switch (member.claim().role()) {
      case STANDBY -> guest.isSwitchingOver();
      // An interrupted failover may have unlocked it.
      case OWNER -> guest.isSwitchingOver() || guest.config().get("lock").isEmpty();
      case RELEASED, SUPERSEDED -> false;
    };
  }

  private JsonFile<Stored> file() {
    return context.files().file("releases.json", Stored.class, new Stored(List.of()));
  }
}
