package org.quorate.model.tree;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  /** Four times the files of 5,000 usual guests. Of further files, only parsed facts are kept. */
  static final int KEPT_BYTES_MAX = 16 << 20;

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

  StoredGuests read(Tree tree) throws IOException {
    Optional<TreeVersion.Guests> version = tree.guestsVersion();
    Reading last = known;
    if (last.isAt(version)) {
      return last.guests();
    }
    try {
      refreshing.lockInterruptibly(); // each access of its holder has a time limit
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("reading the guests' configurations: interrupted");
    }
    try {
      return refresh(tree);
    } finally {
      refreshing.unlock();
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
    int room =
        KEPT_BYTES_MAX - before.guests().all().stream().mapToInt(StoredGuest::keptBytes).sum();
    Map<String, StoredGuest> guests = new LinkedHashMap<>();
    for (Map.Entry<Place, Long> listed : listing.guests().entrySet()) {
      Place place = listed.getKey();
      String path = place.path();
      StoredGuest guest = before.guests().at(path).orElse(null);
      if (guest == null || !listed.getValue().equals(versions.get(place))) {
        byte[] content = tree.content(path).orElse(null);
        if (content == null) {
          continue; // it has moved or was removed
        }
        // A restart or a synchronization renumbers unchanged files too.
        if (guest == null || !guest.hasContent(content)) {
          guest = new StoredGuest(tree, place, content, content.length <= room);
          room -= guest.keptBytes();
        }
      }
      guests.put(path, guest);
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
