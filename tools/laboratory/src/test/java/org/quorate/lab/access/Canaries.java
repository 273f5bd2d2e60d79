package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Unique strings that are planted in a cluster, and the search for them: plain, in hexadecimal, in
 * Base64 at any offset, percent-encoded, and wrapped into lines. Each character stands for a byte.
 */
final class Canaries {
  /** Who, besides root@pam and the owner, may see a canary. */
  enum Kind {
    /** A stored key, hash or password: nobody. */
    SECRET,
    /** A password or ticket that the cluster must not store as it is: nobody. */
    CREDENTIAL,
    /** The content of a disk, snippet or host file: nobody. */
    DATA,
    /** Names, notes and options: an auditor of the whole cluster. */
    METADATA,
    /** A task's log: also an auditor of the task's node. */
    TASK
  }

  record Canary(String label, Kind kind, String text) {}

  private record Encoded(String text, Canary canary) {}

  /** Encodings are indexed by this many leading characters; no canary may be shorter. */
  private static final int PREFIX = 12;

  private static final Pattern PERCENT = Pattern.compile("(?:%|\\\\u00)(\\p{XDigit}{2})");

  /** A line break, raw or in JSON, with the mark of a diff or comment that may follow it. */
  private static final Pattern LINE_BREAK = Pattern.compile("(?:\\r?\\n|\\\\n)[-# ]?");

  private final List<Canary> all = new ArrayList<>();
  private final Map<String, List<Encoded>> byPrefix = new HashMap<>();

  /** The first three bytes of all encodings, to skip most of a disk image cheaply. */
  private final BitSet beginnings = new BitSet();

  /** Returns a new canary's text, which is valid as a name, tag, password and hexadecimal key. */
  String create(String label, Kind kind) {
    String text = "ca" + UUID.randomUUID().toString().replace("-", "").substring(0, 22);
    add(label, kind, text);
    return text;
  }

  /** Takes an existing value as a canary. */
  void add(String label, Kind kind, String text) {
    if (text.length() < PREFIX) {
      throw new IllegalArgumentException(label + " is too short to be unique: " + text);
    }
    Canary canary = new Canary(label, kind, text);
    all.add(canary);
    for (String encoded : encodings(text)) {
      beginnings.set(beginning(encoded, 0));
      byPrefix
          .computeIfAbsent(encoded.substring(0, PREFIX), _ -> new ArrayList<>())
          .add(new Encoded(encoded, canary));
    }
  }

  List<Canary> all() {
    return List.copyOf(all);
  }

  Set<Canary> foundIn(String text) {
    Set<Canary> found = new LinkedHashSet<>();
    search(text, found);
    if (text.indexOf(0) >= 0) {
      return found; // a binary file, which has neither escapes nor wrapped lines
    }
    String joined = LINE_BREAK.matcher(text.replace("\\/", "/")).replaceAll("");
    String decoded =
        PERCENT
            .matcher(joined)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    if (!decoded.equals(text)) {
      search(decoded, found);
    }
    return found;
  }

  private void search(String text, Set<Canary> found) {
    for (int at = 0; at + PREFIX <= text.length(); at++) {
      if (!beginnings.get(beginning(text, at))) {
        continue;
      }
      for (Encoded encoded : byPrefix.getOrDefault(text.substring(at, at + PREFIX), List.of())) {
        if (text.startsWith(encoded.text(), at)) {
          found.add(encoded.canary());
        }
      }
    }
  }

  private static int beginning(String text, int at) {
    return (text.charAt(at) << 16 | text.charAt(at + 1) << 8 | text.charAt(at + 2)) & 0xffffff;
  }

  private static Set<String> encodings(String text) {
    byte[] bytes = text.getBytes(ISO_8859_1);
    String hex = HexFormat.of().formatHex(bytes);
    Set<String> encodings = new LinkedHashSet<>(List.of(text, hex, hex.toUpperCase(Locale.ROOT)));
    // Base64 encodes groups of three bytes; only whole groups are independent of the surroundings.
    for (int skipped = 0; skipped < 3; skipped++) {
      byte[] groups =
          Arrays.copyOfRange(bytes, skipped, skipped + (bytes.length - skipped) / 3 * 3);
      encodings.add(Base64.getEncoder().encodeToString(groups));
      encodings.add(Base64.getUrlEncoder().encodeToString(groups));
    }
    return encodings;
  }
}
