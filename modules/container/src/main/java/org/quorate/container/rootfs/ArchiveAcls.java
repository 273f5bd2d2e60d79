package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.container.config.IdMap;
import org.quorate.linux.process.Program;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;

/**
 * Rewrites the ACLs of one archive with IDs that the container has. GNU tar 1.34 stores its host's
 * account names even with {@code --numeric-owner}. When it extracts, it discards an ACL with one
 * unknown name or unmapped ID, which leaves the mask's permissions to the owning group.
 */
final class ArchiveAcls {
  static final String TEXT = "SCHILY.acl.";
  static final String BINARY = "SCHILY.xattr.system.posix_acl_";

  /** star and bsdtar append the ID as a fourth field. */
  private static final Pattern ENTRY =
      Pattern.compile(
          "(?:default:)?(u|user|g|group|m|mask|o|other):(?:([^:]{0,256}):)?([-rwx]{1,3})(?::([0-9]{1,10}))?");

  private static final Pattern ID = Pattern.compile("[0-9]{1,10}");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2}|\\\\)");

  /** The ID that the kernel shows for an unmapped one; it marks the entries to leave out. */
  private static final long NO_ID = 0xffff_ffffL;

  private static final String LEFT_OUT = Long.toString(NO_ID);

  /** These IDs have the same names on all Debian hosts (base-passwd), as has the group users. */
  private static final int FIXED_IDS = 100;

  private static final int NOBODY = 65_534;

  /** The kernel stores an ACL in at most 64 KiB; names take more room than IDs. */
  private static final int MAX_ACL_CHARS = 256 << 10;

  /** Each name costs a process, and perhaps a request to a directory server. */
  private static final int MAX_NAMES = 4096;

  private static final Duration LOOKUP_LIMIT = Duration.ofMinutes(1);
  private static final int MAX_WARNINGS = 20;

  private final IdMap ids;
  private final Progress progress;

  /** The IDs of the names that were looked up so far, by tag and name. */
  private final Map<String, Long> accounts = new HashMap<>();

  /** Counts the warnings, including those that are not logged. */
  private long warnings;

  ArchiveAcls(IdMap ids, Progress progress) {
    this.ids = ids;
    this.progress = progress;
  }

  /**
   * Rewrites the current entry. Its mode is reduced in case the volume refuses the ACL; otherwise
   * the ACL, which tar applies last, restores the mode.
   */
  void translate(TarReader reader, String path) throws IOException, InterruptedException {
    for (String kind : List.of("access", "default")) {
      Optional<String> binary = reader.aclRecord(BINARY + kind);
      String stored = binary.or(() -> reader.aclRecord(TEXT + kind)).orElse("");
      if (stored.length() > MAX_ACL_CHARS) {
        throw new IOException(
            "the archive is refused: the ACL of '%s' is too large".formatted(Quoted.of(path)));
      }
      if (!stored.isBlank()) {
        Acl acl = parse(binary.isPresent() ? decode(stored) : stored, path);
        reader.overrideRecord(TEXT + kind, acl.text());
        if (kind.equals("access")) {
          reader.limitMode(acl.modeLimit());
        }
      }
    }
  }

  /** The text of an attribute in the format of linux/posix_acl_xattr.h. */
  static String decode(String attribute) {
    ByteBuffer bytes =
        ByteBuffer.wrap(attribute.getBytes(ISO_8859_1)).order(ByteOrder.LITTLE_ENDIAN);
    List<Acl.Entry> entries = new ArrayList<>();
    for (int at = 4; at + 8 <= bytes.limit(); at += 8) {
      int permissions = bytes.getShort(at + 2);
      String id = Integer.toUnsignedString(bytes.getInt(at + 4));
      entries.add(
          switch (bytes.getShort(at)) {
            case 0x01 -> new Acl.Entry('u', "", permissions);
            case 0x02 -> new Acl.Entry('u', id, permissions);
            case 0x04 -> new Acl.Entry('g', "", permissions);
            case 0x08 -> new Acl.Entry('g', id, permissions);
            case 0x10 -> new Acl.Entry('m', "", permissions);
            case 0x20 -> new Acl.Entry('o', "", permissions);
            default -> new Acl.Entry('?', id, permissions);
          });
    }
    return new Acl(entries).text();
  }

  private Acl parse(String text, String path) throws IOException, InterruptedException {
    Map<String, Acl.Entry> entries = new LinkedHashMap<>();
    for (String line : text.replaceAll("\\s#.*", "").split("[,\n]", -1)) {
      if (line.isBlank()) {
        continue;
      }
      Acl.Entry entry = entry(line.strip());
      if (entry.qualifier().equals(LEFT_OUT)) {
        warn(
            "skipping the ACL entry '%s' of '%s': its account is unknown on this node or outside the ID map. Check the file with getfacl in the container"
                .formatted(Quoted.of(line), Quoted.of(path)));
      }
      // A name can resolve to the ID of another entry.
      entries.merge(
          entry.tag() + entry.qualifier(),
          entry,
          (a, b) -> new Acl.Entry(a.tag(), a.qualifier(), a.permissions() & b.permissions()));
    }
    return new Acl(List.copyOf(entries.values()))
        .without(entry -> entry.qualifier().equals(LEFT_OUT));
  }

  private Acl.Entry entry(String line) throws IOException, InterruptedException {
    Matcher fields = ENTRY.matcher(line);
    if (!fields.matches()) {
      return new Acl.Entry('u', LEFT_OUT, 0); // it may have denied everything
    }
    char tag = fields.group(1).charAt(0);
    String letters = fields.group(3);
    int permissions =
        (letters.contains("r") ? 4 : 0)
            | (letters.contains("w") ? 2 : 0)
            | (letters.contains("x") ? 1 : 0);
    String name = fields.group(2);
    if (name == null || name.isEmpty() || tag == 'm' || tag == 'o') {
      return new Acl.Entry(tag, "", permissions);
    }
    String account = fields.group(4) == null ? name : fields.group(4);
    long id =
        ID.matcher(account).matches() ? Long.parseLong(account) : lookUp(tag, unescape(account));
    boolean mapped = id < NO_ID && (tag == 'u' ? ids.hostUid(id) : ids.hostGid(id)).isPresent();
    return new Acl.Entry(tag, mapped ? Long.toString(id) : LEFT_OUT, permissions);
  }

  /** libacl writes blanks in octal, and doubles backslashes. */
  private static String unescape(String name) {
    String bytes =
        ESCAPE
            .matcher(name)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    escape.group(1).equals("\\")
                        ? "\\"
                        : Character.toString(Integer.parseInt(escape.group(1), 8))));
    return TreeFile.text(bytes);
  }

  private long lookUp(char tag, String name) throws IOException, InterruptedException {
    Long known = accounts.get(tag + name);
    if (known != null) {
      return known;
    }
    if (accounts.size() >= MAX_NAMES || name.contains("\0")) {
      return NO_ID;
    }
    List<String> getent = List.of("getent", "--", tag == 'u' ? "passwd" : "group", name);
    String[] fields = Program.run(getent, LOOKUP_LIMIT).output().split(":", -1);
    long id =
        fields.length > 2 && ID.matcher(fields[2]).matches() ? Long.parseLong(fields[2]) : NO_ID;
    accounts.put(tag + name, id);
    boolean fixed = id < FIXED_IDS || id == NOBODY || (tag == 'g' && name.equals("users"));
    if (id != NO_ID && !fixed) {
      warn(
          "ACL entries for the %s '%s' get this node's ID %d: check that it had the same ID on the host that wrote the archive"
              .formatted(tag == 'u' ? "user" : "group", Quoted.of(name), id));
    }
    return id;
  }

  private void warn(String text) {
    if (++warnings <= MAX_WARNINGS) {
      progress.warn(text);
    }
  }

  /** Call after the last entry. */
  void finish() {
    if (warnings > MAX_WARNINGS) {
      progress.warn("further warnings about ACL entries: " + (warnings - MAX_WARNINGS));
    }
  }
}
