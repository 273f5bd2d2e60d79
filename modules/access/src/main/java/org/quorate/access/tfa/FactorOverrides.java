package org.quorate.access.tfa;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.access.store.AccessStore;
import org.quorate.model.UserId;

/**
 * An override is a list of our own without an enabled factor. It hides the user's entry in tfa.cfg
 * and the user's {@code keys} in user.cfg, but only as they were when it was written: factors
 * enrolled later take effect. Their digests are in a separate file, so that 0.2.0 can still read
 * the lists. An instance is a snapshot of the files.
 */
final class FactorOverrides {
  /** {@code USER ENTRY KEYS}, each of the two a SHA-256 or {@link #ABSENT}. */
  static final String PATH = "priv/quorate-tfa-overrides.cfg";

  private static final String ABSENT = "-";

  private record Digests(String entry, String keys) {}

  private final AccessStore files;
  private final Map<String, Digests> recorded;

  /** By user; empty when tfa.cfg is damaged. */
  private final Optional<Map<String, String>> entries;

  private final String damaged;

  FactorOverrides(AccessStore files) {
    this.files = files;
    String foreign = files.text(ProxmoxFactors.PATH);
    recorded = parse(files.text(PATH));
    entries = ProxmoxFactors.entries(foreign);
    damaged = entries.isPresent() ? ABSENT : digest(foreign);
  }

  static boolean isOverride(List<Factor> own) {
    return own.stream().noneMatch(Factor::enabled);
  }

  /** False for an override that 0.2.0 wrote. */
  static boolean isRecorded(AccessStore files, UserId user) {
    return parse(files.text(PATH)).containsKey(user.toString());
  }

  /** Whether there is something that the user's override was not written to hide. */
  boolean isOutdated(String user) {
    Digests then = recorded.get(user);
    if (then == null) {
      return false;
    }
    Digests now = digests(user);
    return isNew(now.entry(), then.entry()) || isNew(now.keys(), then.keys());
  }

  private static boolean isNew(String now, String then) {
    return !now.equals(ABSENT) && !now.equals(then);
  }

  /**
   * Records what overrides hide, as it was read.
   *
   * @param lists the users' own lists as they were written
   * @param withKeys false for removed users, whose keys went with them
   */
  void record(Collection<UserId> users, Map<String, List<Factor>> lists, boolean withKeys) {
    Map<String, Digests> fresh = new HashMap<>();
    for (UserId user : users) {
      String name = user.toString();
      List<Factor> own = lists.get(name);
      if (own != null && isOverride(own)) {
        Digests now = digests(name);
        fresh.put(name, withKeys ? now : new Digests(now.entry(), ABSENT));
      }
    }
    if (fresh.isEmpty() && users.stream().noneMatch(u -> recorded.containsKey(u.toString()))) {
      return;
    }
    files.editText(
        PATH,
        text -> {
          Map<String, Digests> all = parse(text);
          users.forEach(user -> all.remove(user.toString()));
          all.putAll(fresh);
          return all.entrySet().stream()
              .map(e -> e.getKey() + " " + e.getValue().entry() + " " + e.getValue().keys() + "\n")
              .collect(Collectors.joining());
        });
  }

  private Digests digests(String user) {
    String keys = files.file().user(UserId.parse(user)).map(u -> u.keys().reveal()).orElse("");
    return new Digests(
        entries.map(all -> digest(all.getOrDefault(user, ""))).orElse(damaged), digest(keys));
  }

  private static String digest(String text) {
    return text.isEmpty() ? ABSENT : DigestUtils.sha256Hex(text);
  }

  /** A damaged line hides nothing. */
  private static Map<String, Digests> parse(String text) {
    Map<String, Digests> all = new TreeMap<>();
    text.lines()
        .map(line -> line.split(" ", -1))
        .forEach(words ->
            all.put(
                words[0],
                words.length == 3 ? new Digests(words[1], words[2]) : new Digests(ABSENT, ABSENT)));
    return all;
  }
}
