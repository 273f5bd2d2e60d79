package org.quorate.cli.fence;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.ha.manage.fence.FenceConfirmation;
import org.quorate.ha.manage.fence.FenceSwitchReading;
import org.quorate.ha.manage.fence.FenceSwitchRow;
import org.quorate.ha.manage.fence.FenceSwitchRow.FenceSettings;
import org.quorate.ha.manage.fence.FenceSwitchRow.FenceSwitchState;
import org.quorate.ha.manage.fence.PowerResult;
import org.quorate.model.NodeName;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** The answers of {@code quorate fence} as text. */
final class FenceText {
  private static final String COLUMNS = "%-12s %-14s %-16s %-4s %-11s %-4s %-5s %-8s %s";
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

  private FenceText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session
        .out()
        .println(
            COLUMNS.formatted(
                "NODE",
                "DEVICE",
                "AGENT",
                "PRIO",
                "STATE",
                "USED",
                "DELAY",
                "POWER-ON",
                "CHECKED"));
    List<FenceSwitchRow> rows = JsonData.readList(answer, FenceSwitchRow.class);
    for (FenceSwitchRow row : rows) {
      FenceSwitchState one = row.head();
      session
          .out()
          .println(
              COLUMNS.formatted(
                  one.node(),
                  cell(one.name()),
                  cell(one.agent()),
                  cell(one.priority()),
                  cell(one.state()),
                  yesOrNo(one.usable()),
                  row.delay() + " s",
                  yesOrNo(row.powerOn()),
                  checked(one)));
    }
    rows.forEach(row -> note(session, "warning", row.head().warning()));
    return 0;
  }

  private static String cell(@Nullable Object value) {
    return value == null || value.toString().isEmpty() ? "-" : value.toString();
  }

  private static String yesOrNo(boolean flag) {
    return flag ? "yes" : "no";
  }

  private static String checked(FenceSwitchState one) {
    Long seconds = one.checked();
    return seconds == null
        ? "-"
        : TIME.format(Instant.ofEpochSecond(seconds).atZone(ZoneId.systemDefault()))
            + " by "
            + cell(one.checkedBy());
  }

  private static void note(CommandSession session, String label, @Nullable Object value) {
    if (value != null) {
      session.out().println(label + ": " + value);
    }
  }

  static int options(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    FenceSettings options = JsonData.read(answer, FenceSettings.class);
    note(session, "delay", options.delay());
    note(session, "power-on", options.powerOn() ? 1 : 0);
    return 0;
  }

  /** Of "status" and "test". */
  static int answers(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (FenceSwitchReading row : JsonData.readList(answer, FenceSwitchReading.class)) {
      session
          .out()
          .println(
              "%s %s: %s (%s)"
                  .formatted(row.node(), cell(row.name()), row.describePower(), cell(row.state())));
      note(session, "warning", row.warning());
      note(session, "hint", row.hint());
    }
    return 0;
  }

  /** Of "on", "off", "cycle" and "drill". */
  static int switched(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    PowerResult done = JsonData.read(answer, PowerResult.class);
    NodeName node = done.node();
    String switches = done.switches() == null ? "" : String.join(", ", done.switches());
    if (done.watchdog() != null) {
      session
          .out()
          .println(
              "%s stopped feeding its watchdog %s, which must reset it within %s s"
                  .formatted(node, done.watchdog(), done.timeoutSeconds()));
    }
    if (done.offSeconds() != null) {
      session
          .out()
          .println(
              "%s was powered off by %s, confirmed after %s s"
                  .formatted(node, switches, done.offSeconds()));
    }
    if (done.leftSeconds() != null) {
      session.out().println(node + " left the cluster after " + done.leftSeconds() + " s");
    }
    if ("on".equals(done.power())) {
      session.out().println(node + " was powered on by " + switches);
    }
    return 0;
  }

  static int confirmed(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    FenceConfirmation done = JsonData.read(answer, FenceConfirmation.class);
    session
        .out()
        .println(done.node() + " is confirmed off; 'ha-manager status' shows the recovery");
    return 0;
  }
}
