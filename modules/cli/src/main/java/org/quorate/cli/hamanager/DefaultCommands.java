package org.quorate.cli.hamanager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.ha.HaDefaultMethods.HaDefaultGuestRow;
import org.quorate.api.ha.HaDefaultMethods.HaDefaultListing;
import org.quorate.api.ha.HaDefaultMethods.HaDefaultPoolRow;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code ha-manager default}. */
final class DefaultCommands {
  private static final String DEFAULT = "/cluster/ha/quorate/default";

  private DefaultCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec group =
        Commands.group(
            "default",
            "Put every guest that can fail over under HA automatically.",
            "ha-manager default enable",
            "ha-manager default disable --pool test",
            "ha-manager default exclude vm:100",
            "ha-manager default list");
    Commands.add(
        group,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, DEFAULT)
            .example("ha-manager default list")
            .show(DefaultCommands::list),
        scope("enable", "Put the existing and future guests of the cluster or a pool under HA."),
        scope(
            "disable",
            "Add no more guests of the cluster or a pool. Those that are under HA stay."),
        scope("inherit", "Let a pool follow its parent pool or the cluster."),
        guest(
            "exclude", "Opt a guest out, and remove its resource if that was added automatically."),
        guest("include", "Withdraw a guest's opt-out."));
    return group;
  }

  private static ApiCommand scope(String action, String does) {
    return ApiCommand.of(action, Verb.POST, DEFAULT)
        .fixed("action", action)
        .described(does)
        .example("ha-manager default " + action + " --pool shop");
  }

  private static ApiCommand guest(String action, String does) {
    return ApiCommand.of(action, Verb.POST, DEFAULT + "/{sid}")
        .arguments("sid")
        .fixed("action", action)
        .described(does)
        .example("ha-manager default " + action + " vm:100");
  }

  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    HaDefaultListing listing = JsonData.read(answer, HaDefaultListing.class);
    session.out().println("cluster: " + setting(listing.enable()));
    for (HaDefaultPoolRow pool : listing.pools()) {
      session
          .out()
          .println("pool " + pool.pool() + ": " + setting(pool.enable()) + remark(pool.problem()));
    }
    for (HaDefaultGuestRow guest : listing.guests()) {
      session
          .out()
          .println(
              guest.sid() + " on " + guest.node() + ": " + guest.state() + remark(guest.reason()));
    }
    return 0;
  }

  private static String setting(int enable) {
    return enable == 1 ? "enabled" : "disabled";
  }

  private static String remark(Message text) {
    return text.isEmpty() ? "" : " (" + text + ")";
  }
}
