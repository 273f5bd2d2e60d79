package org.quorate.tree.identity;

import java.util.List;
import java.util.Objects;
import org.quorate.tree.FormerGuests;

/**
 * One guest that has or had a VMID.
 *
 * @param marks of its configuration; a file that has none of them is another guest's
 * @param first the unique marks that it had when it was first recorded. No later option changes
 *     them, so they recognize those of its backups that name no owner.
 * @param sinceSeconds no older such backup is its own
 * @param ends the {@link FormerGuests#count} during its life: a greater one shows that a node which
 *     keeps no identities has destroyed it. Negative after its end.
 * @param replaced the guests that it has replaced in place, by a restore; the last one first
 */
record RecordedGuest(
    GuestUid uid,
    GuestMarks marks,
    GuestMarks first,
    long sinceSeconds,
    int ends,
    List<GuestUid> replaced) {

  RecordedGuest {
    Objects.requireNonNull(uid);
    Objects.requireNonNull(marks);
    Objects.requireNonNull(first);
    replaced = replaced.stream().distinct().limit(VmidHistory.GUESTS_MAX).toList();
  }

  /** A guest that begins now. */
  static RecordedGuest born(GuestUid uid, GuestMarks marks, long nowSeconds, int ends) {
    return new RecordedGuest(uid, marks, marks.unique(), nowSeconds, ends, List.of());
  }

  /** Whether its creation has written nothing but the reservation of the VMID. */
  boolean isReservation() {
    return marks.isEmpty();
  }

  boolean hasEnded() {
    return ends < 0;
  }

  boolean made(GuestMarks backup, long seconds, FormerGuests former) {
    return first.overlaps(backup) && (seconds >= sinceSeconds || former.hasReturned(seconds));
  }

  RecordedGuest marked(GuestMarks next) {
    return new RecordedGuest(
        uid,
        next,
        isReservation() && first.isEmpty() ? next.unique() : first,
        sinceSeconds,
        ends,
        replaced);
  }

  RecordedGuest living(int count) {
    return new RecordedGuest(uid, marks, first, sinceSeconds, count, replaced);
  }

  RecordedGuest ended() {
    return living(-1);
  }

  RecordedGuest replacing(List<GuestUid> others) {
    return new RecordedGuest(uid, marks, first, sinceSeconds, ends, others);
  }
}
