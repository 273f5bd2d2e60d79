package org.quorate.cli.hamanager;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.ha.manage.config.HaGroupRow;
import org.quorate.ha.manage.config.HaResourceRow;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import org.quorate.model.json.OptionValue;
import picocli.CommandLine.ParseResult;

/** HA state as the lines administrators read: {@code service vm:100 (node1, started)}. */
final class HaText {
  /** Members of a resource row that are not its properties. */
  /** What is printed of any kind of status row. */
  record PrintedStatus(String type, Message status, boolean healthy) {}

  private HaText() {}

  /**
   * Prints the status lines.
   *
   * @param all whether to include probes that succeed
   */
  static void status(CommandSession session, @Nullable Object answer, boolean all) {
    for (PrintedStatus row : JsonData.readList(answer, PrintedStatus.class)) {
      if (all || !row.healthy()) {
        session.out().println(row.type() + " " + row.status());
      }
    }
  }

  static int groups(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (HaGroupRow row : JsonData.readList(answer, HaGroupRow.class)) {
      section(session, "group: " + row.group(), row.settings());
    }
    return 0;
  }

  static int config(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (HaResourceRow row : JsonData.readList(answer, HaResourceRow.class)) {
      Map<String, OptionValue> settings = new TreeMap<>(row.settings());
      if (row.state() != null) {
        settings.put("state", OptionValue.of(row.state()));
      }
      section(session, row.sid(), settings);
    }
    return 0;
  }

  static void section(CommandSession session, String heading, Map<String, OptionValue> settings) {
    session.out().println(heading);
    new TreeMap<>(settings)
        .forEach((key, value) -> session.out().println("\t" + key + " " + value));
    session.out().println();
  }
}
