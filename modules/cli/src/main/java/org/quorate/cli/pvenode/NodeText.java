package org.quorate.cli.pvenode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.PlainText;
import org.quorate.api.local.CommandSession;
import org.quorate.api.tasks.TaskLogLine;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.FormatOptions;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** The text output of {@code pvenode}. */
final class NodeText {
  private NodeText() {}

  /** One table for each certificate, without its PEM text. */
  static int certificates(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    for (Map<?, ?> row : Rows.of(answer instanceof Map<?, ?> one ? List.of(one) : answer)) {
      Map<?, ?> shown = new HashMap<>(row);
      shown.remove("pem");
      FormatOptions.of(parsed, List.of()).show(session, shown, parsed);
    }
    return 0;
  }

  static int log(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    switch (answer) {
      case PlainText file -> session.out().print(file.text());
      case String text -> session.out().print(text);
      case null, default ->
          JsonData.readList(Rows.of(answer), TaskLogLine.class)
              .forEach(line -> session.out().println(line.text()));
    }
    return 0;
  }

  static int woken(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().println("sent a Wake-on-LAN packet to " + answer);
    return 0;
  }
}
