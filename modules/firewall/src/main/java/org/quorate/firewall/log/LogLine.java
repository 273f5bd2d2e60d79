package org.quorate.firewall.log;

import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.linux.kernel.NetfilterMessage;

/**
 * The line format of pve-firewall(8): {@code VMID LEVEL CHAIN TIME POLICY: PACKET}. Source of the
 * attributes: linux/netfilter/nfnetlink_log.h.
 */
final class LogLine {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("dd/MMM/yyyy:HH:mm:ss Z", Locale.US);
  private static final Pattern PREFIX = Pattern.compile("([0-9]{1,9} [0-7] [\\w-]+) ([a-zA-Z ]+)");

  /** The attributes from NFULA_IFINDEX_INDEV on. */
  private static final List<String> DEVICES = List.of("IN", "OUT", "PHYSIN", "PHYSOUT");

  private static final int NFULA_IFINDEX_INDEV = 4;
  private static final int NFULA_PAYLOAD = 9;
  private static final int NFULA_PREFIX = 10;
  private static final int NFULA_HWHEADER = 16;
  private static final int NFULA_L2HDR = 21;

  private LogLine() {}

  /** Empty for a packet that another program's rule has logged. */
  static Optional<String> of(
      NetfilterMessage packet, ZonedDateTime time, IntFunction<String> deviceName) {
    Matcher prefix = PREFIX.matcher(packet.text(NFULA_PREFIX));
    if (!prefix.matches()) {
      return Optional.empty();
    }
    StringBuilder line =
        new StringBuilder(prefix.group(1) + " " + TIME.format(time) + " " + prefix.group(2) + ":");
    for (int i = 0; i < DEVICES.size(); i++) {
      String label = DEVICES.get(i);
      packet
          .value(NFULA_IFINDEX_INDEV + i)
          .ifPresent(index -> line.append(" " + label + "=" + deviceName.apply(index.getInt())));
    }
    packet
        .value(NFULA_HWHEADER)
        .or(() -> packet.value(NFULA_L2HDR))
        .ifPresent(header ->
            line.append(
                " MAC="
                    + HexFormat.ofDelimiter(":")
                        .formatHex(PacketText.bytes(header, 0, header.limit()))));
    packet.value(NFULA_PAYLOAD).ifPresent(payload -> line.append(PacketText.of(payload)));
    return Optional.of(line.toString());
  }

  /** A warning of the logger itself. */
  static String warning(ZonedDateTime time, String text) {
    return "0 4 - " + TIME.format(time) + " " + text;
  }

  /** In seconds of the epoch; empty for a damaged line. */
  static Optional<Long> time(String line) {
    String[] words = line.split(" ", 6);
    try {
      return words.length < 6
          ? Optional.empty()
          : Optional.of(OffsetDateTime.parse(words[3] + " " + words[4], TIME).toEpochSecond());
    } catch (DateTimeParseException damaged) {
      return Optional.empty();
    }
  }
}
