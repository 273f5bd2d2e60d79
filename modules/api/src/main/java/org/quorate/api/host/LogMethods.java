package org.quorate.api.host;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.system.SystemLog;

/** {@code /nodes/{node}/syslog} and {@code journal}: the output of journalctl(1). */
public final class LogMethods implements MethodSet {
  private static final int LINES = 500;

  /** About a mebibyte; nobody reads more at once. */
  private static final int LINES_MAX = 5000;

  private static final Type MOMENT =
      Type.matching("[0-9]{4}-[0-9]{2}-[0-9]{2}( [0-9]{2}:[0-9]{2}(:[0-9]{2})?)?");
  private static final Type SECONDS = Type.integer(0, 0xFFFF_FFFFL);
  private static final Type CURSOR = Type.matching("[A-Za-z0-9=;]{1,400}");

  private final SystemLog log;

  public LogMethods(SystemLog log) {
    this.log = log;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        get(
            "syslog",
            "Read a node's system log, with line numbers.",
            Parameters.builder()
                .optional("start", Type.integer(0, LINES_MAX), "Number of lines to skip")
                .optional(
                    "limit", Type.integer(0, LINES_MAX), "Maximum number of lines (default: 500)")
                .optional(
                    "service",
                    Type.matching("[A-Za-z0-9@_.-]{1,128}"),
                    "Only show entries of this systemd unit")
                .optional(
                    "since", MOMENT, "Show log entries since this time, such as 2026-01-31 12:00")
                .optional(
                    "until", MOMENT, "Show log entries until this time, such as 2026-01-31 13:00")
                .build(),
            this::syslog),
        get(
            "journal",
            "Read a node's journal as plain lines.",
            Parameters.builder()
                .optional(
                    "lastentries",
                    Type.integer(1, LINES_MAX),
                    "Only show this many of the most recent entries")
                .optional(
                    "since",
                    SECONDS,
                    "Show log entries since this time, in seconds since the epoch")
                .optional(
                    "until",
                    SECONDS,
                    "Show log entries until this time, in seconds since the epoch")
                .optional("startcursor", CURSOR, "Start after this journal cursor")
                .optional("endcursor", CURSOR, "Show the last entries before this journal cursor")
                .build(),
            Answering.withList(String.class, this::journal)));
  }

  private static Method get(
      String name, String description, Parameters parameters, org.quorate.api.Handler handler) {
    return new Method(
        Verb.GET,
        "/nodes/{node}/" + name,
        description,
        parameters,
        Permission.on("/nodes/{node}", "Sys.Syslog"),
        handler);
  }

  private Object syslog(Call call) throws IOException, InterruptedException {
    List<String> lines =
        log.ofUnit(
            call.optional("service"), call.optional("since"), call.optional("until"), LINES_MAX);
    return Page.ofLines(lines, call.integer("start", 0), call.integer("limit", LINES));
  }

  private List<String> journal(Call call) throws IOException, InterruptedException {
    return log.between(
        call.optional("since"),
        call.optional("until"),
        call.optional("startcursor"),
        call.optional("endcursor"),
        call.integer("lastentries", LINES));
  }
}
