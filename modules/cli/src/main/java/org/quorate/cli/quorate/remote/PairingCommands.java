package org.quorate.cli.quorate.remote;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.remote.pairing.PairingMethods.IssuedRemoteToken;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.InputLine;
import org.quorate.model.json.JsonData;
import org.quorate.remote.pairing.Grants;
import org.quorate.remote.pairing.Greeting;
import org.quorate.remote.pairing.ProbeResult;
import org.quorate.remote.pairing.RemoteRow;
import org.quorate.remote.pairing.RemoteStatus;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The commands that pair two clusters. */
final class PairingCommands {
  private static final String ALL = "/cluster/remotes";
  private static final String ONE = ALL + "/{remote}";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final String NONE =
      "No remotes are configured: see 'quorate remote token --help'.";

  private PairingCommands() {}

  static void add(CommandSpec remote, CommandSession session, List<String> arguments) {
    Commands.add(
        remote,
        session,
        arguments,
        ApiCommand.of("token", Verb.POST, ONE + "/token")
            .arguments("remote")
            .show(PairingCommands::token)
            .example("quorate remote token paris --storage tank --bridge vmbr0")
            .example("quorate remote token paris --storage tank --pool paris --ids 5000-5999")
            .example("quorate remote token paris --rotate"),
        ApiCommand.of("add", Verb.POST, ALL)
            .described(
                "Verify another cluster's token and store it, so that guests can be sent there."
                    + " The token '-' is read from standard input.")
            .arguments("remote", "token")
            .converted("token", PairingCommands::readToken)
            .show(PairingCommands::added)
            .example("quorate remote add lyon - --storage-map tank")
            .example("quorate remote add lyon - --bridge-map vmbr0:vmbr1 --id-map +5000"),
        ApiCommand.of("set", Verb.PUT, ONE)
            .arguments("remote")
            .converted("token", PairingCommands::readToken)
            .example("quorate remote set lyon --token -")
            .example("quorate remote set lyon --storage-map local:tank,fast:ssd")
            .example("quorate remote set paris --storage tank,ssd"),
        ApiCommand.of("list", Verb.GET, ALL)
            .show(PairingCommands::list)
            .example("quorate remote list"),
        ApiCommand.of("status", Verb.GET, "/cluster/remote-status")
            .show(PairingCommands::status)
            .example("quorate remote status"),
        ApiCommand.of("remove", Verb.DELETE, ONE)
            .arguments("remote")
            .example("quorate remote remove lyon"));
  }

  /** Standard input keeps the token out of the process list and the shell's history. */
  private static String readToken(CommandSession session, String typed) throws IOException {
    return typed.equals("-") ? InputLine.read(session) : typed;
  }

  /** Standard output has only the token, for a pipe. */
  private static int token(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().println(JsonData.read(answer, IssuedRemoteToken.class).token());
    session
        .err()
        .println(
            "This token is a secret, and is shown only once. On the other cluster, pass it to"
                + " 'quorate remote add NAME -', or after a rotation to 'quorate remote set NAME --token -'.");
    return 0;
  }

  private static int added(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    Greeting greeting = JsonData.read(answer, Greeting.class);
    session
        .out()
        .printf(
            "Paired with '%s', which runs Quorate %s. Guests may use %s there.%n",
            parsed.matchedPositionalValue(0, ""), greeting.version(), text(greeting.grants()));
    return 0;
  }

  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<RemoteRow> rows = JsonData.readList(Rows.of(answer), RemoteRow.class);
    if (rows.isEmpty()) {
      session.out().println(NONE);
    }
    for (RemoteRow row : rows) {
      session.out().println(row.remote());
      line(session, "sending", row.sends() ? "yes" : "no");
      line(session, "receiving", row.grants().map(grants -> "on " + text(grants)).orElse("no"));
      row.options().forEach((key, value) -> line(session, key, value));
    }
    return 0;
  }

  private static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<RemoteStatus> remotes = JsonData.readList(Rows.of(answer), RemoteStatus.class);
    if (remotes.isEmpty()) {
      session.out().println(NONE);
      return 0;
    }
    String row = "%-16s %-16s %-14s %-11s %-16s %s%n";
    session.out().printf(row, "Remote", "From", "State", "Round trip", "Version", "Since");
    for (RemoteStatus remote : remotes) {
      if (remote.probes().isEmpty()) {
        String state = remote.sends() ? "not probed yet" : "receiving only";
        session.out().printf(row, remote.remote(), "-", state, "-", "-", "-");
      }
      for (ProbeResult probe : remote.probes()) {
        session
            .out()
            .printf(
                row,
                remote.remote(),
                probe.node(),
                probe.state().name().toLowerCase(Locale.ROOT),
                probe.roundTripMs().map(ms -> ms + " ms").orElse("-"),
                probe.version().orElse("-"),
                TIME.format(Instant.ofEpochSecond(probe.since()).atZone(ZoneId.systemDefault())));
        probe.error().ifPresent(error -> session.out().println("  " + error));
      }
    }
    return 0;
  }

  private static void line(CommandSession session, String key, String value) {
    session.out().printf("  %-19s %s%n", key, value.replaceAll("\\p{Cc}+", " "));
  }

  private static String text(Grants grants) {
    return names("storage", grants.storages())
        + " and "
        + (grants.anyBridge() ? "any bridge" : names("bridge", grants.bridges()));
  }

  private static String names(String kind, List<String> names) {
    return names.isEmpty()
        ? "no " + kind
        : kind + (names.size() == 1 ? " " : "s ") + String.join(", ", names);
  }
}
