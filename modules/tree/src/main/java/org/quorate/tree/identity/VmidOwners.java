package org.quorate.tree.identity;

import java.util.Optional;
import org.quorate.tree.FormerGuests;

/** The guests that have and had one VMID, at one moment. */
public final class VmidOwners {
  final VmidHistory history;
  final FormerGuests former;

  /** It is not in the history if nothing has needed its identity yet. */
  final Optional<RecordedGuest> guest;

  /** Those of the present configuration. */
  final GuestMarks marks;

  VmidOwners(
      VmidHistory history, FormerGuests former, Optional<RecordedGuest> guest, GuestMarks marks) {
    this.history = history;
    this.former = former;
    this.guest = guest;
    this.marks = marks;
  }

  /**
   * Empty if the VMID is free. Use it only to compare: what is stored must come from {@link
   * GuestIdentities#require}.
   */
  public Optional<GuestUid> present() {
    return guest.map(RecordedGuest::uid);
  }

  /** The present guest, or the last one of a free VMID; empty if none is known. */
  public Optional<GuestUid> last() {
    return guest.or(() -> history.find(one -> !one.isReservation())).map(RecordedGuest::uid);
  }

  /**
   * Whether this is the present guest, or one that it has replaced in place: a restore over a guest
   * keeps its permissions and its other volumes, also if the backup is another guest's.
   */
  public boolean continues(GuestUid uid) {
    return guest.filter(one -> one.uid().equals(uid) || one.replaced().contains(uid)).isPresent();
  }

  /** Whether a configuration with these marks was an earlier guest's, and not the present one's. */
  public boolean isPredecessor(GuestMarks saved) {
    GuestMarks unique = saved.unique();
    return guest
            .filter(one -> !one.marks().overlaps(unique) && !one.first().overlaps(unique))
            .isPresent()
        && history.find(one -> one.marks().overlaps(unique)).isPresent();
  }

  /** As {@link #present}, unless it began after that time, in seconds since 1970. */
  public Optional<GuestUid> presentSince(long seconds) {
    return guest.filter(one -> one.sinceSeconds() <= seconds).map(RecordedGuest::uid);
  }

  /**
   * The guest that made a backup which names no owner.
   *
   * @param backup the marks of its configuration
   * @param seconds its time, which can only rule a guest out
   */
  public Optional<GuestUid> maker(GuestMarks backup, long seconds) {
    return recordedMaker(backup, seconds).map(RecordedGuest::uid);
  }

  Optional<RecordedGuest> recordedMaker(GuestMarks backup, long seconds) {
    // A guest that is older than its record may have copied the marks of its predecessor.
    Optional<RecordedGuest> earlier =
        history.find(
            one -> !present().equals(Optional.of(one.uid())) && one.made(backup, seconds, former));
    return earlier.or(() -> guest.filter(one -> one.made(backup, seconds, former)));
  }
}
