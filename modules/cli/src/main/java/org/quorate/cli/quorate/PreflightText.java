package org.quorate.cli.quorate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.Quoted;
import org.quorate.preflight.Item;
import org.quorate.preflight.Reason;
import org.quorate.preflight.Report;
import org.quorate.preflight.Verdict;

/** Shows the report of {@code quorate preflight}. */
final class PreflightText {
  private static final String ROW = "%-15s %-20s %-20s %s";

  private PreflightText() {}

  static String text(Report report) {
    List<String> lines = new ArrayList<>();
    lines.add(ROW.formatted("KIND", "ID", "NAME", "VERDICT"));
    for (Item item : report.items()) {
      lines.add(
          ROW.formatted(
              item.kind().word(),
              Quoted.of(item.id()),
              Quoted.of(item.name()),
              words(item.verdict())));
      item.reasons().forEach(why -> lines.add("    " + why.topic().word() + ": " + why.text()));
      item.notes().forEach(note -> lines.add("    note: " + note));
      item.unchecked().forEach(open -> lines.add("    not checked: " + open));
    }
    lines.add("");
    lines.add("Not checked, because the copy does not show it:");
    report.unchecked().forEach(open -> lines.add("    " + open));
    lines.add("");
    lines.add(
        Stream.of(Verdict.values())
            .map(verdict -> words(verdict) + ": " + report.count(verdict))
            .collect(Collectors.joining(", ", "On Debian " + report.debian() + ": ", ".")));
    // The files may hold a terminal's control characters.
    return lines.stream()
        .map(line -> line.replaceAll("\\p{Cc}", "?"))
        .collect(Collectors.joining("\n"));
  }

  private static String words(Verdict verdict) {
    return switch (verdict) {
      case WORKS -> "works";
      case NEEDS_CHANGE -> "works with a change";
      case MUST_STAY -> "must stay on Proxmox VE";
      case UNREADABLE -> "unreadable";
    };
  }

  /** For JSON and YAML. */
  static Map<String, Object> data(Report report) {
    Map<String, Object> counts = new LinkedHashMap<>();
    for (Verdict verdict : Verdict.values()) {
      counts.put(verdict.word(), report.count(verdict));
    }
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("debian", report.debian());
    data.put("verdict", report.verdict().word());
    data.put("counts", counts);
    data.put("items", report.items().stream().map(PreflightText::data).toList());
    data.put("unchecked", report.unchecked());
    return data;
  }

  private static Map<String, Object> data(Item item) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("kind", item.kind().word());
    data.put("id", item.id());
    data.put("name", item.name());
    data.put("verdict", item.verdict().word());
    data.put("reasons", item.reasons().stream().map(PreflightText::data).toList());
    data.put("notes", item.notes());
    data.put("unchecked", item.unchecked());
    return data;
  }

  private static Map<String, Object> data(Reason reason) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("verdict", reason.verdict().word());
    data.put("topic", reason.topic().word());
    data.put("text", reason.text());
    return data;
  }
}
