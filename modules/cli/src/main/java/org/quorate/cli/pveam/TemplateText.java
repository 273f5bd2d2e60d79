package org.quorate.cli.pveam;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import picocli.CommandLine.ParseResult;

/** Templates and mirrors as text, in the columns that scripts parse. */
final class TemplateText {
  private static final double MEBIBYTE = 1 << 20;

  private TemplateText() {}

  static int available(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (Map<?, ?> row : Rows.of(answer)) {
      session.out().printf("%-15s %s%n", row.get("section"), row.get("template"));
    }
    if (Rows.of(answer).isEmpty()) {
      session
          .err()
          .println(
              "No templates found. Run 'pveam update'; without a mirror, it shows how to build a template.");
    }
    return 0;
  }

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().printf("%-60s %s%n", "NAME", "SIZE");
    for (Map<?, ?> row : Rows.by("volid", answer)) {
      session
          .out()
          .printf(
              Locale.ROOT, "%-60s %.2fMB%n", row.get("volid"), Rows.number(row, "size") / MEBIBYTE);
    }
    return 0;
  }

  static int mirrors(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    String columns = "%-20s %-10s %s%n";
    session.out().printf(columns, "NAME", "VERIFIED", "URL");
    for (Map<?, ?> row : Rows.of(answer)) {
      if (row.containsKey("error")) {
        session.err().println(row.get("error"));
      } else {
        session
            .out()
            .printf(
                columns,
                row.get("id"),
                Rows.number(row, "verify-signature") == 0 ? "no" : "yes",
                row.get("url"));
      }
    }
    return 0;
  }
}
