package org.quorate.tree.replication;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.NodeName;

/**
 * The file {@code /etc/pve/replicas/VMID}.
 *
 * <pre>
 * guest IDENTITY GENERATION SEQUENCE OWNER
 * at-rest SEQUENCE
 * disk VOLUME IDENTITY
 * point NODE JOB ID SECONDS SEQUENCE complete|sending current|diverged VOLUME=IDENTITY=BYTES ... [took=SECONDS,ZONE]
 * </pre>
 *
 * <p>Release 0.3.0 ignores the line {@code at-rest}, and drops it when it writes the file.
 */
public final class ReplicaCatalogText {
  private static final String ID = "([0-9a-f]{16})";
  private static final String NUMBER = "([0-9]{1,18})";
  private static final Pattern GUEST = words("guest", ID, ID, NUMBER, "(\\S+)");
  private static final Pattern AT_REST = words("at-rest", NUMBER);
  private static final Pattern DISK = words("disk", "(\\S+)", ID);
  private static final Pattern POINT =
      words(
          "point",
          "(\\S+)",
          "([0-9]{1,9})",
          ID,
          NUMBER,
          NUMBER,
          "(complete|sending)",
          "(current|diverged)( .*|)");
  private static final Pattern COPY = Pattern.compile("([^=]+)=" + ID + "=" + NUMBER);

  private static final Pattern TIMING = Pattern.compile(" took=([0-9]{1,9}),(\\S+)");

  /** Stands in for an identity that cannot be read. */
  private static final String UNKNOWN = "0".repeat(16);

  private ReplicaCatalogText() {}

  private static Pattern words(String... words) {
    return Pattern.compile(String.join(" ", words));
  }

  /** Reads any text. What a damaged line listed counts as absent and is sent again. */
  public static ReplicaCatalog parse(String text) {
    SortedMap<String, String> disks = new TreeMap<>();
    List<RecoveryPoint> points = new ArrayList<>();
    String guest = UNKNOWN;
    String generation = UNKNOWN;
    long sequence = 0;
    long currentFrom = 0;
    Optional<NodeName> owner = Optional.empty();
    for (String line : text.lines().map(String::strip).toList()) {
      Matcher head = GUEST.matcher(line);
      Matcher atRest = AT_REST.matcher(line);
      Matcher disk = DISK.matcher(line);
      if (head.matches()) {
        guest = head.group(1);
        generation = head.group(2);
        sequence = Long.parseLong(head.group(3));
        owner = NodeName.of(head.group(4));
      } else if (atRest.matches()) {
        currentFrom = Long.parseLong(atRest.group(1));
      } else if (disk.matches()) {
        disks.put(disk.group(1), disk.group(2));
      } else {
        point(line).ifPresent(points::add);
      }
    }
    for (RecoveryPoint point : points) {
      sequence = Math.max(sequence, point.sequence());
    }
    return new ReplicaCatalog(guest, generation, sequence, owner, disks, points, currentFrom);
  }

  /** Whether {@link #parse} understands all of it. */
  public static boolean isIntact(String text) {
    return text.endsWith("\n")
        && text.lines().anyMatch(GUEST.asMatchPredicate())
        && text.lines()
            .map(String::strip)
            .allMatch(line ->
                Stream.of(GUEST, AT_REST, DISK).anyMatch(kind -> kind.matcher(line).matches())
                    || point(line).isPresent());
  }

  private static Optional<RecoveryPoint> point(String line) {
    Matcher point = POINT.matcher(line);
    if (!point.matches()) {
      return Optional.empty();
    }
    SortedMap<String, RecoveryPoint.Disk> disks = new TreeMap<>();
    for (String word : point.group(8).split(" ", -1)) {
      Matcher copy = COPY.matcher(word);
      if (copy.matches()) {
        disks.put(
            copy.group(1), new RecoveryPoint.Disk(copy.group(2), Long.parseLong(copy.group(3))));
      }
    }
    return NodeName.of(point.group(1))
        .map(node ->
            new RecoveryPoint(
                node,
                Integer.parseInt(point.group(2)),
                point.group(3),
                Long.parseLong(point.group(4)),
                Long.parseLong(point.group(5)),
                point.group(6).equals("complete"),
                point.group(7).equals("diverged"),
                disks,
                timing(point.group(8))));
  }

  private static Optional<SyncTiming> timing(String words) {
    Matcher timing = TIMING.matcher(words);
    try {
      return timing.find()
          ? Optional.of(new SyncTiming(Long.parseLong(timing.group(1)), ZoneId.of(timing.group(2))))
          : Optional.empty();
    } catch (DateTimeException unknownZone) {
      return Optional.empty();
    }
  }

  public static String text(ReplicaCatalog catalog) {
    StringBuilder text = new StringBuilder();
    line(
        text,
        List.of(
            "guest",
            catalog.guest(),
            catalog.generation(),
            catalog.sequence(),
            catalog.owner().map(NodeName::value).orElse("-")));
    if (catalog.currentFrom() > 0) {
      line(text, List.of("at-rest", catalog.currentFrom()));
    }
    catalog.disks().forEach((volume, identity) -> line(text, List.of("disk", volume, identity)));
    for (RecoveryPoint point : catalog.points()) {
      List<Object> words =
          new ArrayList<>(
              List.of(
                  "point",
                  point.node(),
                  point.job(),
                  point.id(),
                  point.seconds(),
                  point.sequence(),
                  point.complete() ? "complete" : "sending",
                  point.diverged() ? "diverged" : "current"));
      point
          .disks()
          .forEach(
              (volume, disk) -> words.add(volume + "=" + disk.identity() + "=" + disk.bytes()));
      point
          .timing()
          .ifPresent(timing -> words.add("took=" + timing.seconds() + "," + timing.zone()));
      line(text, words);
    }
    return text.toString();
  }

  /** The file with another name for a node, as the owner and as the holder of replicas. */
  public static String withNodeRenamed(String text, NodeName from, NodeName to) {
    return text.replaceAll(
        "(?m)^(?<head>guest \\S+ \\S+ \\S+ |point )" + Pattern.quote(from.value()) + "(?= |$)",
        "${head}" + to);
  }

  private static void line(StringBuilder text, List<Object> words) {
    text.append(String.join(" ", words.stream().map(String::valueOf).toList())).append('\n');
  }
}
