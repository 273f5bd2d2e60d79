package org.quorate.cli.qm;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.guests.ConfigText;
import picocli.CommandLine.ParseResult;

/** Guests as text, in the columns and lines that scripts parse. */
final class GuestText {

  private static final String REASON = "status-reason";
  private static final double MIB = 1 << 20;
  private static final double GIB = 1 << 30;

  private GuestText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    // Written in one piece, because each print is a separate frame.
    StringBuilder lines = new StringBuilder();
    row(lines, "VMID", "NAME", "STATUS", "MEM(MB)", "BOOTDISK(GB)", "PID", "");
    if (answer instanceof List<?> guests) {
      guests.stream()
          .map(guest -> (Map<?, ?>) guest)
          .sorted(Comparator.comparingLong(guest -> (long) number(guest.get("vmid"))))
          .forEach(
              guest ->
                  row(
                      lines,
                      text(guest.get("vmid")),
                      text(guest.get("name")),
                      status(guest),
                      Long.toString(Math.round(number(guest.get("maxmem")) / MIB)),
                      String.format(Locale.ROOT, "%.2f", number(guest.get("maxdisk")) / GIB),
                      guest.get("pid") == null ? "0" : text(guest.get("pid")),
                      guest.get(REASON) == null ? "" : " " + guest.get(REASON)));
    }
    session.out().print(lines);
    return 0;
  }

  private static void row(StringBuilder to, String... cells) {
    to.append(
        String.format(Locale.ROOT, "%10s %-20s %-10s %-10s %12s %-10s%s%n", (Object[]) cells));
  }

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> status) {
      if (ConfigText.isVerbose(parsed)) {
        ConfigText.fields(session, status);
        return 0;
      }
      session.out().println("status: " + status(status));
      if (status.get(REASON) != null) {
        session.out().println("reason: " + status.get(REASON));
      }
      if ("unknown".equals(status.get("qmpstatus"))) {
        session
            .err()
            .println(
                "the VM's QEMU process does not respond: if this persists, stop the VM with 'qm stop'");
      }
      if (status.get("misplaced") != null) {
        session.out().println(text(status.get("misplaced")));
      }
    }
    return 0;
  }

  /**
   * A guest that is paused, or whose configuration is on another node, is not reported as running.
   */
  private static String status(Map<?, ?> guest) {
    if (guest.get("misplaced") != null) {
      return "misplaced";
    }
    if (guest.get(REASON) == null || !"running".equals(guest.get("status"))) {
      return text(guest.get("status"));
    }
    return switch (text(guest.get("qmpstatus"))) {
      case "suspended" -> "suspended";
      case "guest-panicked", "internal-error", "shutdown" -> "halted";
      default -> "paused";
    };
  }

  private static String text(@Nullable Object value) {
    return value == null ? "" : value.toString();
  }

  private static double number(@Nullable Object value) {
    return value instanceof Number number ? number.doubleValue() : 0;
  }
}
