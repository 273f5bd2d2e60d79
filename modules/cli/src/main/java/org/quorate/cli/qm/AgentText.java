package org.quorate.cli.qm;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.OutputFormat;
import picocli.CommandLine.ParseResult;

/** Guest agent responses as text. */
final class AgentText {
  private AgentText() {}

  /** As JSON, which scripts read; nothing for an answer without content. */
  static int result(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    Object result = answer instanceof Map<?, ?> told ? told.get("result") : answer;
    return result == null || result instanceof Map<?, ?> map && map.isEmpty()
        ? 0
        : OutputFormat.JSON_PRETTY.renderer().show(session, result, parsed);
  }
}
