package org.quorate.clusterfs.ipc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.quorate.clusterfs.tree.Path;
import org.quorate.clusterfs.wire.WireReader;
import org.quorate.model.InvalidInput;

/**
 * A request of a client of the service, by the numbers of section 11. Strings end at their NUL or
 * with their field, whichever comes first.
 */
sealed interface Request {
  /** A file of {@code /etc/pve}; the path is empty if it is invalid. */
  record File(String path) implements Request {}

  /** A virtual file, for the request numbers that each denote one. */
  record Shown(String virtualFile) implements Request {}

  record SetStatus(String key, byte[] value) implements Request {}

  /**
   * A node's status value.
   *
   * @param node empty for this node
   */
  record GetStatus(String key, String node) implements Request {}

  record Log(int priority, String ident, String tag, String message) implements Request {}

  /**
   * The end of the cluster log.
   *
   * @param user whose entries; empty for all
   */
  record GetLog(int max, String user) implements Request {}

  /**
   * Lines of guests' configurations.
   *
   * @param guest 0 for all guests
   */
  record Properties(long guest, List<String> names) implements Request {}

  /** Whether {@code priv/token.cfg} has this line. */
  record VerifyToken(String line) implements Request {
    /** Without the line, which has the token's secret. */
    @Override
    public String toString() {
      return "VerifyToken";
    }
  }

  /** An unknown request number. */
  record Unknown() implements Request {}

  /** The field size of a key and of a node name, including the NUL. */
  int NAME_FIELD = 256;

  /** The virtual file whose text is answered with a NUL. */
  String STATISTICS = ".rrd";

  int LOG_ENTRIES_USUAL = 50;

  Pattern PROPERTY = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  /**
   * Reads a request.
   *
   * @param id its number
   * @param body what follows the header
   * @throws InvalidInput when the body is not that of such a request
   */
  static Request parse(int id, byte[] body) {
    WireReader in = new WireReader(body, "request " + id);
    return switch (id) {
      case 1 -> shown(in, ".version");
      case 2 -> shown(in, ".members");
      case 3 -> shown(in, ".vmlist");
      case 4 -> new SetStatus(key(in), in.rest());
      case 5 -> getStatus(in);
      case 6 -> new File(path(in));
      case 7 -> log(in);
      case 8 -> getLog(in);
      case 10 -> shown(in, STATISTICS);
      case 11 -> oneProperty(in);
      case 12 -> new VerifyToken(line(in));
      case 13 -> properties(in);
      default -> new Unknown();
    };
  }

  private static Request shown(WireReader in, String virtualFile) {
    in.rest();
    return new Shown(virtualFile);
  }

  private static String key(WireReader in) {
    String key = WireReader.cString(in.bytes(NAME_FIELD));
    if (key.isEmpty()) {
      throw new InvalidInput("a status request has no key");
    }
    return key;
  }

  private static Request getStatus(WireReader in) {
    String key = key(in);
    return new GetStatus(key, WireReader.cString(in.bytes(NAME_FIELD)));
  }

  /** Leading slashes are ignored; a path without its NUL is invalid. */
  private static String path(WireReader in) {
    byte[] text = in.rest();
    String path = WireReader.cString(text);
    int from = 0;
    while (from < path.length() && path.charAt(from) == '/') {
      from++;
    }
    String below = path.substring(from);
    boolean ends = text.length > 0 && text[text.length - 1] == 0;
    return ends && Path.wellFormed(below) && !Path.tooLong(below) ? below : "";
  }

  private static Request log(WireReader in) {
    int priority = in.u8();
    int identLength = in.u8();
    int tagLength = in.u8();
    String ident = WireReader.cString(in.bytes(identLength));
    String tag = WireReader.cString(in.bytes(tagLength));
    if (priority > 7) {
      throw new InvalidInput("the priority of a log entry must be 0 to 7, not " + priority);
    }
    return new Log(priority, ident, tag, WireReader.cString(in.rest()));
  }

  private static Request getLog(WireReader in) {
    long max = in.u32();
    in.bytes(12);
    int shown = max == 0 ? LOG_ENTRIES_USUAL : (int) Math.min(max, Integer.MAX_VALUE);
    return new GetLog(shown, WireReader.cString(in.rest()));
  }

  private static String line(WireReader in) {
    String line = WireReader.cString(in.rest());
    if (line.isBlank() || line.indexOf('\n') >= 0) {
      throw new InvalidInput("a token to verify must be a single line");
    }
    return line;
  }

  /** An empty property name matches no guest. */
  private static Request oneProperty(WireReader in) {
    long guest = in.u32();
    String name = WireReader.cString(in.rest());
    return new Properties(guest, name.isEmpty() ? List.of() : List.of(property(name)));
  }

  private static Request properties(WireReader in) {
    long guest = in.u32();
    int count = in.u8();
    byte[] text = in.rest();
    List<String> names = new ArrayList<>();
    int from = 0;
    while (names.size() < count && from < text.length) {
      String name = WireReader.cString(Arrays.copyOfRange(text, from, text.length));
      names.add(property(name));
      from += name.length() + 1; // a property's name is ASCII
    }
    if (count == 0 || names.size() < count || from < text.length) {
      throw new InvalidInput("a request for " + count + " properties contains " + names.size());
    }
    return new Properties(guest, names);
  }

  private static String property(String name) {
    if (!PROPERTY.matcher(name).matches()) {
      throw new InvalidInput("a property name must have 1 to 64 letters, digits, '_' and '-'");
    }
    return name;
  }
}
