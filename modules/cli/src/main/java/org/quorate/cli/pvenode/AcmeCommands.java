package org.quorate.cli.pvenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.FormatOptions;
import org.quorate.cli.schema.KeyFile;
import org.quorate.cluster.acme.AcmeAccountName;
import org.quorate.cluster.acme.config.AcmeOptions;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvenode acme}. */
final class AcmeCommands {
  private static final String ACCOUNTS = "/cluster/acme/account";
  private static final String PLUGINS = "/cluster/acme/plugins";
  private static final String CERTIFICATE = "/nodes/{node}/certificates/acme/certificate";

  private static final List<String> PLUGIN_COLUMNS =
      List.of("plugin", "type", "api", "nodes", "disable", "validation-delay");

  private AcmeCommands() {}

  static CommandSpec spec(CommandSession session) {
    return Commands.group(
            "acme",
            "Order and renew the certificate of port 8006 through ACME.",
            "pvenode acme account register default admin@example.org",
            "pvenode acme cert order")
        .addSubcommand("account", account(session))
        .addSubcommand("plugin", plugin(session))
        .addSubcommand("cert", cert(session));
  }

  private static CommandSpec account(CommandSession session) {
    CommandSpec account = Commands.group("account", "Manage the cluster's ACME accounts.");
    Commands.add(
        account,
        session,
        List.of(),
        ApiCommand.of("register", Verb.POST, ACCOUNTS)
            .arguments("name", "contact")
            .eitherWay("name")
            .eitherWay("contact")
            .asked("contact")
            .offering("contact", "directory", "tos_url", "eab-kid")
            .described(
                "Register an ACME account. It asks for the CA, your consent to its terms, and the"
                    + " key of an external account binding.")
            .calling(new AccountRegistration(session))
            .example("pvenode acme account register default admin@example.org"),
        ApiCommand.of("list", Verb.GET, ACCOUNTS)
            .show(AcmeCommands::names)
            .example("pvenode acme account list"),
        ofAccount("info", Verb.GET).table().example("pvenode acme account info default"),
        ofAccount("update", Verb.PUT)
            .example("pvenode acme account update default --contact ops@example.org"),
        ofAccount("deactivate", Verb.DELETE).example("pvenode acme account deactivate default"));
    return account;
  }

  private static ApiCommand ofAccount(String command, Verb verb) {
    return ApiCommand.of(command, verb, ACCOUNTS + "/{name}")
        .arguments("name")
        .eitherWay("name")
        .converted("name", (_, name) -> name.isEmpty() ? AcmeOptions.DEFAULT_ACCOUNT : name);
  }

  private static int names(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    JsonData.readList(answer, AcmeAccountName.class)
        .forEach(account -> session.out().println(account.name()));
    return 0;
  }

  private static CommandSpec plugin(CommandSession session) {
    CommandSpec plugin =
        Commands.group("plugin", "Manage the plugins that answer ACME challenges.");
    String one = PLUGINS + "/{id}";
    Commands.add(
        plugin,
        session,
        List.of(),
        ApiCommand.of("add", Verb.POST, PLUGINS)
            .arguments("type", "id")
            .converted("data", AcmeCommands::data)
            .example("pvenode acme plugin add dns ns1 --api nsupdate --data nsupdate.txt"),
        ApiCommand.of("list", Verb.GET, PLUGINS)
            .table(AcmeCommands::plugins)
            .example("pvenode acme plugin list"),
        ApiCommand.of("config", Verb.GET, one)
            .arguments("id")
            .table()
            .example("pvenode acme plugin config ns1"),
        ApiCommand.of("set", Verb.PUT, one)
            .arguments("id")
            .converted("data", AcmeCommands::data)
            .example("pvenode acme plugin set ns1 --validation-delay 120"),
        ApiCommand.of("remove", Verb.DELETE, one)
            .arguments("id")
            .example("pvenode acme plugin remove ns1"));
    return plugin;
  }

  /** Without the data, which has secrets. */
  private static int plugins(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    List<Map<?, ?>> rows = Rows.of(answer).stream().<Map<?, ?>>map(HashMap::new).toList();
    rows.forEach(row -> row.remove("data"));
    return FormatOptions.of(parsed, PLUGIN_COLUMNS).show(session, rows, parsed);
  }

  private static String data(CommandSession session, String file) throws IOException {
    return Base64.getEncoder().encodeToString(KeyFile.read(session, file).getBytes(UTF_8));
  }

  private static CommandSpec cert(CommandSession session) {
    CommandSpec cert = Commands.group("cert", "Manage this node's ACME certificate.");
    Commands.add(
        cert,
        session,
        List.of(),
        ApiCommand.of("order", Verb.POST, CERTIFICATE).example("pvenode acme cert order"),
        ApiCommand.of("renew", Verb.PUT, CERTIFICATE).example("pvenode acme cert renew --force"),
        ApiCommand.of("revoke", Verb.DELETE, CERTIFICATE).example("pvenode acme cert revoke"),
        ApiCommand.of("status", Verb.GET, "/nodes/{node}/quorate/acme")
            .table()
            .example("pvenode acme cert status"));
    return cert;
  }
}
