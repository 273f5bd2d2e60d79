package org.quorate.lab.ceph;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;

/**
 * Ceph's cluster log, as one monitor has written it. Times are milliseconds since 1970.
 *
 * @param lines oldest first
 */
public record CephLog(List<String> lines) {
  private static final Pattern LINE = Pattern.compile("([0-9-]+T[0-9:.]+[+-][0-9]{4}) (.*)");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSZ");

  public CephLog {
    lines = List.copyOf(lines);
  }

  /** The log on that node's disk. */
  public static CephLog of(LabPaths paths, LabNode node) throws IOException {
    return new CephLog(
        Files.readAllLines(
            paths.disk(node).resolve("var/log/ceph/ceph.log"), StandardCharsets.ISO_8859_1));
  }

  /** When the first election after that time ended. */
  public OptionalLong quorumAfter(long sinceMs) {
    return first(" is new leader, ", sinceMs);
  }

  /** When Ceph first reported an OSD as down after that time. */
  public OptionalLong osdDownAfter(long sinceMs) {
    return first("(OSD_DOWN)", sinceMs);
  }

  private OptionalLong first(String text, long sinceMs) {
    return lines.stream()
        .filter(line -> line.contains(text))
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .mapToLong(line -> OffsetDateTime.parse(line.group(1), TIME).toInstant().toEpochMilli())
        .filter(atMs -> atMs >= sinceMs)
        .min();
  }
}
