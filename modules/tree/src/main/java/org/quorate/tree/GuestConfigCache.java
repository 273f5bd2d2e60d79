package org.quorate.tree;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.tree.StoredGuest.Place;

/**
 * Caches the guests' configurations. Each call reads {@code .version}, and rereads the guests whose
 * version in {@code .vmlist} has changed. Unlike a watch event, these versions change together with
 * the files, so no answer is older than a direct read.
 */
final class GuestConfigCache {
  /** A guest that migrates during one read is in the next list. */
  private static final int READS_MAX = 3;

  /** Four times the files of 5,000 usual guests. Of further files, only the settings are kept. */
  static final int KEPT_BYTES_MAX = 16 << 20;

  /** In time limits of one access: the first reading makes thousands of them. */
  private static final int WAIT_LIMITS = 3;

  private static final Pattern FILE = Pattern.compile("([1-9][0-9]{2,8})\\.conf");

  /**
   * @param version read before the list; empty if nothing counts changes, as in an ordinary
   *     directory, so that all files are compared
   * @param guests each with the version of its configuration
   */
  private record Listing(Optional<TreeVersion.Guests> version, List<GuestList.Entry> guests) {
    boolean continues(Listing before) {
      return version.isPresent()
          && before.version.isPresent()
          && version.get().start().equals(before.version.get().start());
    }
  }

  /**
   * @param found the entry of each of the guests
   */
  private record Reading(Listing listing, List<GuestList.Entry> found, StoredGuests guests) {
    /** The first position, from that one on, whose ID is not lower. */
    int skipTo(VmId id, int from) {
      int position = from;
      while (position < found.size() && found.get(position).place().id().compareTo(id) < 0) {
        position++;
      }
      return position;
    }

    boolean has(GuestList.Entry entry, int position) {
      return position < found.size()
          && found.get(position).version() == entry.version()
          && found.get(position).place().equals(entry.place());
    }

    boolean isComplete() {
      return listing.guests().size() == guests.all().size();
    }

    boolean isAt(Optional<TreeVersion.Guests> version) {
      return version.isPresent() && version.equals(listing.version()) && isComplete();
    }
  }

  /** Concurrent callers wait for one reading, instead of each reading all files. */
  private final ReentrantLock refreshing = new ReentrantLock();

  /** Replaced by each reading. */
  private volatile Reading known =
      new Reading(new Listing(Optional.empty(), List.of()), List.of(), StoredGuests.NONE);

  /** Replaced by each reading that fails. */
  private volatile @Nullable IOException lastFailure;

  @SuppressWarnings("ReferenceEquality") // another instance is another failure
  StoredGuests read(Tree tree) throws IOException {
    IOException earlier = lastFailure;
    Optional<TreeVersion.Guests> version = tree.guestsVersion();
    Reading last = known;
    if (last.isAt(version)) {
      return last.guests();
    }
    lock(tree.accessLimit().multipliedBy(WAIT_LIMITS));
    try {
      if (known.isAt(version)) {
        return known.guests();
      }
      IOException failure = lastFailure;
      if (failure != null && failure != earlier) {
        throw failure; // or each waiter would run into the same timeout in turn
      }
      return refresh(tree);
    } catch (IOException failed) {
      if (!Thread.currentThread().isInterrupted()) {
        lastFailure = failed;
      }
      throw failed;
    } finally {
      refreshing.unlock();
    }
  }

  private void lock(Duration limit) throws IOException {
    try {
      if (!refreshing.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException(
            "reading the guests' configurations: timed out after " + limit.toMillis() + " ms");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("reading the guests' configurations: interrupted");
    }
  }

  private StoredGuests refresh(Tree tree) throws IOException {
    int reads = 0;
    do {
      Optional<TreeVersion.Guests> version = tree.guestsVersion();
      if (!known.isAt(version)) {
        known = readChanged(tree, list(tree), known);
      }
      if (!known.isComplete()) {
        GuestList.forget();
      }
    } while (!known.isComplete() && ++reads < READS_MAX);
    return known.guests();
  }

  private static Reading readChanged(Tree tree, Listing listing, Reading before)
      throws IOException {
    List<GuestList.Entry> listed = listing.guests();
    boolean continues = listing.continues(before.listing());
    int room = KEPT_BYTES_MAX;
    @Nullable StoredGuest[] unchanged = new StoredGuest[listed.size()];
    int old = 0;
    for (int i = 0; continues && i < listed.size(); i++) {
      old = before.skipTo(listed.get(i).place().id(), old);
      if (before.has(listed.get(i), old)) {
        StoredGuest guest = before.guests().all().get(old);
        unchanged[i] = guest;
        room -= guest.keptBytes();
      }
    }
    List<GuestList.Entry> found = new ArrayList<>(listed.size());
    List<StoredGuest> guests = new ArrayList<>(listed.size());
    for (int i = 0; i < listed.size(); i++) {
      StoredGuest guest = unchanged[i];
      if (guest == null) {
        guest = readGuest(tree, listed.get(i).place(), before.guests(), room).orElse(null);
        if (guest == null) {
          continue; // it has moved or was removed
        }
        room -= guest.keptBytes();
      }
      found.add(listed.get(i));
      guests.add(guest);
    }
    return new Reading(listing, found, before.guests().followedBy(guests));
  }

  private static Optional<StoredGuest> readGuest(
      Tree tree, Place place, StoredGuests before, int room) throws IOException {
    return tree.content(place.path())
        .map(content -> {
          boolean fits = content.length <= room;
          // A restart or a synchronization renumbers unchanged files too.
          return before
              .at(place.path())
              .filter(old -> fits && old.hasContent(content))
              .orElseGet(() -> new StoredGuest(tree, place, content, fits));
        });
  }

  private static Listing list(Tree tree) throws IOException {
    Optional<GuestList> list = GuestList.read(tree.root(), tree::guestsVersion, tree::guestList);
    return new Listing(
        list.map(GuestList::version), list.isPresent() ? list.get().entries() : scan(tree));
  }

  private static List<GuestList.Entry> scan(Tree tree) throws IOException {
    List<GuestList.Entry> found = new ArrayList<>();
    for (NodeName node :
        tree.list("nodes").stream().flatMap(name -> NodeName.of(name).stream()).toList()) {
      for (GuestType type : GuestType.values()) {
        for (String file : tree.list(type.configDirectory(node))) {
          Matcher name = FILE.matcher(file);
          if (name.matches()) {
            found.add(new GuestList.Entry(new Place(node, type, VmId.parse(name.group(1))), 0));
          }
        }
      }
    }
    return GuestList.sorted(found);
  }
}
