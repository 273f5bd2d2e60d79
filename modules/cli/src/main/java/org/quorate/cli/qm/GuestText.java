package org.quorate.cli.qm;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.guests.StatusRow;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.guests.ConfigText;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** Guests as text, in the columns and lines that scripts parse. */
final class GuestText {

  private static final double MIB = 1 << 20;
  private static final double GIB = 1 << 30;

  private GuestText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    // Written in one piece, because each print is a separate frame.
    StringBuilder lines = new StringBuilder();
    row(lines, "VMID", "NAME", "STATUS", "MEM(MB)", "BOOTDISK(GB)", "PID", "");
    JsonData.readList(answer, StatusRow.class).stream()
        .sorted(Comparator.comparing(StatusRow::vmid))
        .forEach(guest ->
            row(
                lines,
                guest.vmid().toString(),
                guest.name(),
                status(guest),
                Long.toString(Math.round(guest.maxmem() / MIB)),
                String.format(Locale.ROOT, "%.2f", guest.maxdisk() / GIB),
                guest.pid().orElse(0L).toString(),
                guest.statusReason().map(reason -> " " + reason).orElse("")));
    session.out().print(lines);
    return 0;
  }

  private static void row(StringBuilder to, String... cells) {
    to.append(
        String.format(Locale.ROOT, "%10s %-20s %-10s %-10s %12s %-10s%s%n", (Object[]) cells));
  }

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (ConfigText.isVerbose(parsed)) {
      ConfigText.fields(session, answer);
      return 0;
    }
    StatusRow guest = JsonData.read(answer, StatusRow.class);
    session.out().println("status: " + status(guest));
    guest.statusReason().ifPresent(reason -> session.out().println("reason: " + reason));
    if (guest.qmpstatus().equals(Optional.of("unknown"))) {
      session
          .err()
          .println(
              "the VM's QEMU process does not respond: if this persists, stop the VM with 'qm stop'");
    }
    guest.misplaced().ifPresent(session.out()::println);
    return 0;
  }

  /**
   * A guest that is paused, or whose configuration is on another node, is not reported as running.
   */
  private static String status(StatusRow guest) {
    if (guest.misplaced().isPresent()) {
      return "misplaced";
    }
    if (guest.statusReason().isEmpty() || !guest.status().equals("running")) {
      return guest.status();
    }
    return switch (guest.qmpstatus().orElse("")) {
      case "suspended" -> "suspended";
      case "guest-panicked", "internal-error", "shutdown" -> "halted";
      default -> "paused";
    };
  }
}
