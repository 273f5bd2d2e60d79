package org.quorate.model.tree;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.tree.StoredGuest.Place;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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
  private record Listing(Optional<TreeVersion.Guests> version, Map<Place, Long> guests) {
    boolean continues(Listing before) {
      return version.isPresent()
          && before.version.isPresent()
          && version.get().start().equals(before.version.get().start());
    }
  }

  private record Reading(Listing listing, StoredGuests guests) {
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
      new Reading(new Listing(Optional.empty(), Map.of()), StoredGuests.NONE);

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
        known = readChanged(tree, list(tree, version), known);
      }
    } while (!known.isComplete() && ++reads < READS_MAX);
    return known.guests();
  }

  private static Reading readChanged(Tree tree, Listing listing, Reading before)
      throws IOException {
    Map<Place, Long> versions =
        listing.continues(before.listing()) ? before.listing().guests() : Map.of();
    int room = KEPT_BYTES_MAX;
    Map<String, StoredGuest> guests = new LinkedHashMap<>();
    List<Place> changed = new ArrayList<>();
    for (Map.Entry<Place, Long> listed : listing.guests().entrySet()) {
      Place place = listed.getKey();
      String path = place.path();
      StoredGuest guest = before.guests().at(path).orElse(null);
      if (guest != null && listed.getValue().equals(versions.get(place))) {
        guests.put(path, guest);
        room -= guest.keptBytes();
      } else {
        changed.add(place);
      }
    }
    for (Place place : changed) {
      String path = place.path();
      byte[] content = tree.content(path).orElse(null);
      if (content == null) {
        continue; // it has moved or was removed
      }
      boolean fits = content.length <= room;
      // A restart or a synchronization renumbers unchanged files too.
      StoredGuest guest =
          before
              .guests()
              .at(path)
              .filter(old -> fits && old.hasContent(content))
              .orElseGet(() -> new StoredGuest(tree, place, content, fits));
      guests.put(path, guest);
      room -= guest.keptBytes();
    }
    return new Reading(listing, new StoredGuests(guests));
  }

  private static Listing list(Tree tree, Optional<TreeVersion.Guests> version) throws IOException {
    Optional<Map<Place, Long>> listed =
        version.isEmpty() ? Optional.empty() : tree.guestList().flatMap(GuestConfigCache::parse);
    // After a restart, the list has other numbers than those that belong to this version.
    return listed.isPresent()
            && tree.guestsVersion()
                .map(TreeVersion.Guests::start)
                .equals(version.map(TreeVersion.Guests::start))
        ? new Listing(version, listed.get())
        : new Listing(Optional.empty(), scan(tree));
  }

  private static Map<Place, Long> scan(Tree tree) throws IOException {
    Map<Place, Long> found = new LinkedHashMap<>();
    for (NodeName node :
        tree.list("nodes").stream().flatMap(name -> NodeName.of(name).stream()).toList()) {
      for (GuestType type : GuestType.values()) {
        for (String file : tree.list(type.configDirectory(node))) {
          Matcher name = FILE.matcher(file);
          if (name.matches()) {
            found.put(new Place(node, type, VmId.parse(name.group(1))), 0L);
          }
        }
      }
    }
    return found;
  }

  /** Empty if the list has another format. Entries that are no VM or container are skipped. */
  private static Optional<Map<Place, Long>> parse(byte[] list) {
    Map<Place, Long> guests = new LinkedHashMap<>();
    Map<String, Optional<NodeName>> nodes = new HashMap<>();
    Map<String, Optional<GuestType>> types = new HashMap<>();
    try {
      for (var guest : JsonMapper.shared().readTree(list).path("ids").properties()) {
        JsonNode entry = guest.getValue();
        var node = nodes.computeIfAbsent(entry.required("node").asString(), NodeName::of);
        var type = types.computeIfAbsent(entry.required("type").asString(), GuestType::ofApiName);
        if (node.isPresent() && type.isPresent() && VmId.isValid(guest.getKey())) {
          guests.put(
              new Place(node.get(), type.get(), VmId.parse(guest.getKey())),
              entry.required("version").asLong());
        }
      }
    } catch (JacksonException other) {
      return Optional.empty();
    }
    return Optional.of(guests);
  }
}
