package org.quorate.container.config;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.guest.config.RawLine;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * How a container's user and group IDs map to the host's. Source: lxc.container.conf(5),
 * user_namespaces(7).
 *
 * @param ranges empty for a privileged container, whose IDs are the host's
 * @throws InvalidInput if ranges overlap or the container's root is not mapped
 */
public record IdMap(List<Range> ranges) {
  /**
   * Consecutive IDs.
   *
   * @param kind {@code u} for users, {@code g} for groups
   */
  public record Range(char kind, long container, long host, long count) {
    /** As {@code lxc.idmap} spells it: {@code u 0 100000 65536}. */
    @Override
    public String toString() {
      return kind + " " + container + " " + host + " " + count;
    }

    private boolean overlaps(Range other) {
      return kind == other.kind
          && (container < other.container + other.count && other.container < container + count
              || host < other.host + other.count && other.host < host + count);
    }
  }

  public static final IdMap PRIVILEGED = new IdMap(List.of());
  public static final IdMap UNPRIVILEGED =
      new IdMap(List.of(new Range('u', 0, 100_000, 65_536), new Range('g', 0, 100_000, 65_536)));

  /** The kernel takes 340 ranges of each kind. */
  private static final int MAX_RANGES = 2 * 340;

  private static final long MAX_END = 0xffff_ffffL;
  private static final Pattern LINE =
      Pattern.compile("([ug])\\h+([0-9]{1,10})\\h+([0-9]{1,10})\\h+([0-9]{1,10})");

  public IdMap {
    ranges = List.copyOf(ranges);
    if (ranges.size() > MAX_RANGES) {
      throw new InvalidInput(
          Message.of(
              "ct.idmap.too-many",
              "lxc.idmap: more than {max} ranges: merge adjacent ranges",
              MAX_RANGES));
    }
    for (int i = 0; i < ranges.size(); i++) {
      Range range = ranges.get(i);
      if (range.count < 1 || Math.max(range.container, range.host) + range.count > MAX_END) {
        throw new InvalidInput(
            Message.of(
                "ct.idmap.range",
                "lxc.idmap: range '{range}' is empty or exceeds the highest ID",
                range));
      }
      for (Range earlier : ranges.subList(0, i)) {
        if (earlier.overlaps(range)) {
          throw new InvalidInput(
              Message.of(
                  "ct.idmap.overlap",
                  "lxc.idmap: ranges '{earlier}' and '{range}' overlap: map each ID once",
                  earlier,
                  range));
        }
      }
    }
    if (!ranges.isEmpty()
        && (toHost(ranges, 'u', 0).isEmpty() || toHost(ranges, 'g', 0).isEmpty())) {
      throw new InvalidInput(
          Message.of(
              "ct.idmap.no-root",
              "lxc.idmap: the container's root is not mapped: add ranges that begin with 'u 0' and 'g 0'"));
    }
  }

  /** Raw {@code lxc.idmap} lines replace the default; an empty one discards those before it. */
  public static IdMap of(boolean unprivileged, List<RawLine> rawLines) {
    List<Range> ranges = new ArrayList<>();
    for (RawLine line : rawLines.stream().filter(IdMap::isLine).toList()) {
      Matcher m = LINE.matcher(line.value());
      if (line.value().isEmpty()) {
        ranges.clear();
      } else if (m.matches()) {
        ranges.add(
            new Range(
                m.group(1).charAt(0),
                Long.parseLong(m.group(2)),
                Long.parseLong(m.group(3)),
                Long.parseLong(m.group(4))));
      } else {
        throw new InvalidInput(
            Message.of(
                "ct.idmap.format",
                "lxc.idmap: cannot parse '{line}': use the format u 0 100000 65536",
                Quoted.of(line.value())));
      }
    }
    return !ranges.isEmpty() ? new IdMap(ranges) : unprivileged ? UNPRIVILEGED : PRIVILEGED;
  }

  /** Whether the line is part of the map; {@code lxc.id_map} is the name before LXC 2.1. */
  public static boolean isLine(RawLine line) {
    return line.key().equals("lxc.idmap") || line.key().equals("lxc.id_map");
  }

  /** Whether the container's IDs are the host's. */
  public boolean isIdentity() {
    return ranges.isEmpty();
  }

  /** The host's ID of a user of the container; empty if it is not mapped. */
  public OptionalLong hostUid(long uid) {
    return toHost(ranges, 'u', uid);
  }

  /** The host's ID of a group of the container; empty if it is not mapped. */
  public OptionalLong hostGid(long gid) {
    return toHost(ranges, 'g', gid);
  }

  /** The container's ID of a user of the host; empty if it is not mapped. */
  public OptionalLong containerUid(long hostUid) {
    return toContainer('u', hostUid);
  }

  /** The container's ID of a group of the host; empty if it is not mapped. */
  public OptionalLong containerGid(long hostGid) {
    return toContainer('g', hostGid);
  }

  /** The host's user ID of the container's root. */
  public long rootUid() {
    return hostUid(0).orElseThrow();
  }

  /** The host's group ID of the container's root. */
  public long rootGid() {
    return hostGid(0).orElseThrow();
  }

  /** The options of lxc-usernsexec(1) for this map: {@code -m u:0:100000:65536 …}. */
  public List<String> usernsexecOptions() {
    return ranges.stream()
        .flatMap(range -> List.of("-m", range.toString().replace(' ', ':')).stream())
        .toList();
  }

  private OptionalLong toContainer(char kind, long id) {
    return isIdentity()
        ? OptionalLong.of(id)
        : ranges.stream()
            .filter(
                range -> range.kind == kind && id >= range.host && id < range.host + range.count)
            .mapToLong(range -> range.container + id - range.host)
            .findFirst();
  }

  private static OptionalLong toHost(List<Range> ranges, char kind, long id) {
    return ranges.isEmpty()
        ? OptionalLong.of(id)
        : ranges.stream()
            .filter(range ->
                range.kind == kind && id >= range.container && id < range.container + range.count)
            .mapToLong(range -> range.host + id - range.container)
            .findFirst();
  }
}
