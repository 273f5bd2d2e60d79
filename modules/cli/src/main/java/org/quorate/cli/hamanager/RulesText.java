package org.quorate.cli.hamanager;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.ha.manage.config.HaRuleRow;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import org.quorate.model.json.OptionValue;
import picocli.CommandLine.ParseResult;

/** HA rules as a table, or in their file format. */
final class RulesText {
  /** Members of a row that the file does not have. */
  private RulesText() {}

  /** One line per rule, followed by the reason if it has no effect. */
  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (HaRuleRow row : JsonData.readList(answer, HaRuleRow.class)) {
      session.out().println(row.rule() + ": " + sentence(row.settings()));
      Message problem = row.problem();
      if (problem != null) {
        session.out().println("  no effect: " + problem);
      }
    }
    return 0;
  }

  private static String sentence(Map<String, OptionValue> row) {
    StringBuilder text = new StringBuilder().append(row.get("resources"));
    OptionValue nodes = row.get("nodes");
    if (nodes != null) {
      boolean strict = Flag.isOn(String.valueOf(row.get("strict")));
      text.append(strict ? " only on " : " preferably on ").append(nodes);
    }
    OptionValue affinity = row.get("affinity");
    if (affinity != null) {
      text.append(
          nodes == null && Flag.isOff(String.valueOf(row.get("strict"))) ? " preferably" : "");
      text.append(affinity.toString().equals("positive") ? " together" : " apart");
    }
    return text.append(row.containsKey("disable") ? " (disabled)" : "").toString();
  }

  static int config(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (HaRuleRow row : JsonData.readList(answer, HaRuleRow.class)) {
      HaText.section(session, row.type() + ": " + row.rule(), row.settings());
    }
    return 0;
  }
}
