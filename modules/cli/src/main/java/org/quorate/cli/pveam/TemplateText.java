package org.quorate.cli.pveam;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.api.storage.OfferedTemplate;
import org.quorate.api.storage.StorageVolume;
import org.quorate.api.storage.TemplateMirrorRow;
import org.quorate.cli.output.Rows;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** Templates and mirrors as text, in the columns that scripts parse. */
final class TemplateText {
  private static final double MEBIBYTE = 1 << 20;

  private TemplateText() {}

  static int available(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<OfferedTemplate> offered = JsonData.readList(answer, OfferedTemplate.class);
    for (OfferedTemplate row : offered) {
      session.out().printf("%-15s %s%n", row.section(), row.template());
    }
    if (offered.isEmpty()) {
      session
          .err()
          .println(
              "No templates found. Run 'pveam update'; without a mirror, it shows how to build a template.");
    }
    return 0;
  }

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().printf("%-60s %s%n", "NAME", "SIZE");
    for (StorageVolume row : JsonData.readList(Rows.by("volid", answer), StorageVolume.class)) {
      session.out().printf(Locale.ROOT, "%-60s %.2fMB%n", row.volid(), row.size() / MEBIBYTE);
    }
    return 0;
  }

  static int mirrors(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    String columns = "%-20s %-10s %s%n";
    session.out().printf(columns, "NAME", "VERIFIED", "URL");
    for (TemplateMirrorRow row : JsonData.readList(answer, TemplateMirrorRow.class)) {
      if (row.error() != null) {
        session.err().println(row.error());
      } else {
        session
            .out()
            .printf(
                columns,
                row.id(),
                Objects.equals(row.verifySignature(), true) ? "yes" : "no",
                row.url());
      }
    }
    return 0;
  }
}
