package org.quorate.cli.pveum;

import java.util.List;
import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.DataText;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.OutputFormat;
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
        ApiCommand.of("list", Verb.GET, USERS).show(OutputFormat.TEXT.renderer()),
        ApiCommand.of("permissions", Verb.GET, PERMISSIONS)
            .arguments("userid")
            .example("pveum user permissions anna@pve --path /vms/100")
            .show(OutputFormat.TEXT.renderer()));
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
        ApiCommand.of("list", Verb.GET, "/access/tfa").show(OutputFormat.TEXT.renderer()),
        ApiCommand.of("add", Verb.POST, FACTORS)
            .arguments("userid", "type")
            .show(OutputFormat.TEXT.renderer()),
        ApiCommand.of("delete", Verb.DELETE, FACTORS + "/{id}").arguments("userid", "id"),
        ApiCommand.of("unlock", Verb.PUT, USER + "/unlock-tfa").arguments("userid"));
    return tfa;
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
        ApiCommand.of("add", Verb.POST, TOKEN)
            .arguments("userid", "tokenid")
            .show(OutputFormat.TEXT.renderer()),
        ApiCommand.of("modify", Verb.PUT, TOKEN)
            .arguments("userid", "tokenid")
            .show(OutputFormat.TEXT.renderer()),
        ApiCommand.of("list", Verb.GET, TOKENS)
            .arguments("userid")
            .show(OutputFormat.TEXT.renderer()),
        ApiCommand.of("remove", Verb.DELETE, TOKEN).arguments("userid", "tokenid"),
        ApiCommand.of("delete", Verb.DELETE, TOKEN).arguments("userid", "tokenid"),
        ApiCommand.of("permissions", Verb.GET, PERMISSIONS)
            .arguments("userid", "tokenid")
            .described(
                "Show the effective privileges of a token on each path; 1 means that a privilege propagates.")
            .calling(
                (given, path) -> {
                  String id = given.get("userid") + "!" + given.get("tokenid");
                  Object answer = session.calls().call(Verb.GET, path, Map.of("userid", id));
                  session.out().println(DataText.of(answer, session.columns()));
                  return 0;
                })
            .only());
    return token;
  }
}
