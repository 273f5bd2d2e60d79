package org.quorate.cli.pveum;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.access.FactorRow;
import org.quorate.api.access.UserFactors;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.PathText;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;

/** {@code pveum user}, with the users' tokens. */
final class UserCommands {
  private static final String USERS = "/access/users";
  private static final String USER = USERS + "/{userid}";
  private static final String TOKENS = USER + "/token";
  private static final String TOKEN = TOKENS + "/{tokenid}";
  private static final String FACTORS = "/access/tfa/{userid}";
  private static final String PERMISSIONS = "/access/permissions";

  private UserCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec user =
        Commands.group(
            "user",
            "Manage users.",
            "pveum user add anna@pve --groups operators",
            "pveum user modify anna@pve --enable 0",
            "pveum user token add anna@pve ci");
    Commands.add(user, session, arguments, changes("add", "modify", "delete"));
    Commands.add(
        user,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, USERS).table(),
        ApiCommand.of("permissions", Verb.GET, PERMISSIONS)
            .arguments("userid")
            .example("pveum user permissions anna@pve --path /vms/100")
            .table());
    user.addSubcommand("token", tokens(session, arguments));
    user.addSubcommand("tfa", factors(session, arguments));
    return user;
  }

  private static CommandSpec factors(CommandSession session, List<String> arguments) {
    CommandSpec tfa =
        Commands.group(
            "tfa",
            "Manage two-factor authentication.",
            "pveum user tfa add anna@pve recovery",
            "pveum user tfa unlock anna@pve");
    Commands.add(
        tfa,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, "/access/tfa")
            .arguments("userid")
            .eitherWay("userid")
            .querying((given, path) -> listFactors(session, given.get("userid"), path))
            .table(),
        ApiCommand.of("add", Verb.POST, FACTORS).arguments("userid", "type").table(),
        ApiCommand.of("delete", Verb.DELETE, FACTORS)
            .arguments("userid", "id")
            .eitherWay("id")
            .described("Delete a two-factor authentication entry of a user, or all of them.")
            .with(Options.option("all", Type.BOOLEAN, "Delete all entries of the user."))
            .with(Options.option("id", Type.STRING, "The entry's ID."))
            .with(
                Options.option(
                    "password", Type.STRING, "The caller's password; not required for root@pam."))
            .example("pveum user tfa delete anna@pve --id recovery")
            .calling((given, path) -> deleteFactors(session, given, path)),
        ApiCommand.of("unlock", Verb.PUT, USER + "/unlock-tfa").arguments("userid"));
    return tfa;
  }

  private static @Nullable Object listFactors(
      CommandSession session, @Nullable String user, String path) {
    if (user == null) {
      return session.calls().call(Verb.GET, path, Map.of());
    }
    Object entries = session.calls().call(Verb.GET, path + "/" + PathText.encode(user), Map.of());
    return JsonData.of(
        List.of(new UserFactors(user, JsonData.readList(entries, FactorRow.class), null)));
  }

  private static int deleteFactors(CommandSession session, Map<String, String> given, String path) {
    Map<String, String> parameters = new HashMap<>(given);
    String named = parameters.remove("id");
    String all = Objects.requireNonNullElse(parameters.remove("all"), "0");
    // An empty variable in a script must not turn off a user's two-factor authentication.
    if (Flag.isOn(Options.checked("all", Type.BOOLEAN, all)) == (named != null)) {
      throw new InvalidInput("give either the ID of an entry or --all: see 'pveum user tfa list'");
    }
    List<String> ids =
        named == null
            ? JsonData.readList(session.calls().call(Verb.GET, path, Map.of()), FactorRow.class)
                .stream()
                .map(FactorRow::id)
                .toList()
            : List.of(Options.checked("id", Type.text(1, 256), named));
    for (String id : ids) {
      session.calls().call(Verb.DELETE, path + "/" + PathText.encode(id), parameters);
    }
    return 0;
  }

  static ApiCommand[] changes(String add, String modify, String delete) {
    return new ApiCommand[] {
      ApiCommand.of(add, Verb.POST, USERS).arguments("userid"),
      ApiCommand.of(modify, Verb.PUT, USER).arguments("userid"),
      ApiCommand.of(delete, Verb.DELETE, USER).arguments("userid")
    };
  }

  private static CommandSpec tokens(CommandSession session, List<String> arguments) {
    CommandSpec token =
        Commands.group(
            "token",
            "Manage API tokens.",
            "pveum user token add anna@pve ci --comment 'nightly builds'",
            "pveum acl modify /vms --tokens 'anna@pve!ci' --roles PVEVMUser");
    Commands.add(
        token,
        session,
        arguments,
        ApiCommand.of("add", Verb.POST, TOKEN).arguments("userid", "tokenid").table(),
        ApiCommand.of("modify", Verb.PUT, TOKEN).arguments("userid", "tokenid").table(),
        ApiCommand.of("list", Verb.GET, TOKENS).arguments("userid").table(),
        ApiCommand.of("remove", Verb.DELETE, TOKEN).arguments("userid", "tokenid").table(),
        ApiCommand.of("delete", Verb.DELETE, TOKEN).arguments("userid", "tokenid").table(),
        ApiCommand.of("permissions", Verb.GET, PERMISSIONS)
            .arguments("userid", "tokenid")
            .described(
                "Show the effective privileges of a token on each path; 1 means that a privilege propagates.")
            .querying((given, path) -> {
              Map<String, String> parameters = new HashMap<>(given);
              parameters.put("userid", given.get("userid") + "!" + parameters.remove("tokenid"));
              return session.calls().call(Verb.GET, path, parameters);
            })
            .table());
    return token;
  }
}
