package org.quorate.tree.identity;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.model.json.StoredJson;
import tools.jackson.core.JacksonException;

/**
 * The content of {@code priv/guest-identities/VMID}.
 *
 * @param guests the last one first
 */
record VmidHistory(List<RecordedGuest> guests) {
  static final VmidHistory NONE = new VmidHistory(List.of());

  /** An earlier guest still returns with its backup, which names it. */
  static final int GUESTS_MAX = 16;

  VmidHistory {
    guests = guests.stream().limit(GUESTS_MAX).toList();
  }

  /** A damaged file counts as empty: its guest gets a new identity, which owns nothing. */
  static VmidHistory parse(String text) {
    try {
      return Optional.ofNullable(StoredJson.read(text, VmidHistory.class)).orElse(NONE);
    } catch (JacksonException damaged) {
      return NONE;
    }
  }

  String text() {
    return StoredJson.text(this) + "\n";
  }

  Optional<RecordedGuest> find(Predicate<RecordedGuest> wanted) {
    return guests.stream().filter(wanted).findFirst();
  }

  /** With this guest as the last one; the others keep their state. */
  VmidHistory preceding(RecordedGuest guest) {
    return new VmidHistory(
        Stream.concat(
                Stream.of(guest),
                guests.stream()
                    .filter(other -> !other.uid().equals(guest.uid()) && !other.isReservation()))
            .toList());
  }

  /** With this guest as the last one, and all others ended. */
  VmidHistory with(RecordedGuest guest) {
    return ended().preceding(guest);
  }

  VmidHistory ended() {
    return new VmidHistory(
        guests.stream().filter(guest -> !guest.isReservation()).map(RecordedGuest::ended).toList());
  }
}
