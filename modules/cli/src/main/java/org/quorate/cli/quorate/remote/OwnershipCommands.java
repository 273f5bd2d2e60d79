package org.quorate.cli.quorate.remote;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.remote.ownership.ClaimMethods.AffectedClaims;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.model.json.JsonData;
import org.quorate.remote.ownership.ClaimStatus;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The commands about which of two clusters owns a guest. */
final class OwnershipCommands {
  private static final String ALL = "/cluster/remote-guests";
  private static final String ROW = "%-9s %-20s %-12s %10s %s%n";

  private OwnershipCommands() {}

  static void add(CommandSpec remote, CommandSession session, List<String> arguments) {
    Commands.add(
        remote,
        session,
        arguments,
        ApiCommand.of("guests", Verb.GET, ALL)
            .show(OwnershipCommands::list)
            .example("quorate remote guests"),
        ApiCommand.of("start-guests", Verb.POST, ALL + "/start")
            .described(
                "Let the guests start that wait for a remote's confirmation. Be sure that it has"
                    + " not taken them over. HA and onboot then start theirs.")
            .arguments("remote")
            .show(affected("These guests may start now: ", "No guest waits for this remote."))
            .example("quorate remote start-guests lyon"),
        ApiCommand.of("resolve", Verb.POST, ALL + "/{vmid}/resolve")
            .arguments("vmid")
            .example("quorate remote resolve 100 --keep here")
            .example("quorate remote resolve 100 --keep there"),
        ApiCommand.of("forget", Verb.DELETE, ALL + "/{vmid}")
            .arguments("vmid")
            .example("quorate remote forget 100"),
        ApiCommand.of("abandon", Verb.POST, ALL + "/abandon")
            .arguments("remote")
            .show(affected("These guests are no longer shared: ", "No claim has ended."))
            .example("quorate remote abandon lyon"));
  }

  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<ClaimStatus> claims = JsonData.readList(Rows.of(answer), ClaimStatus.class);
    if (claims.isEmpty()) {
      session.out().println("No guest is shared with another cluster.");
      return 0;
    }
    session.out().printf(ROW, "VMID", "REMOTE", "STATE", "GENERATION", "BOTH RAN");
    for (ClaimStatus claim : claims) {
      session
          .out()
          .printf(
              ROW,
              claim.vmid(),
              Objects.toString(claim.remote(), "-"),
              claim.state().word(),
              Objects.toString(claim.generation(), "-"),
              claim.bothRan() ? "yes" : "no");
    }
    for (ClaimStatus claim : claims) {
      if (claim.reason() != null && claim.state() != ClaimStatus.State.STANDBY) {
        session.out().println(claim.reason());
      }
    }
    return 0;
  }

  private static ApiCommand.Renderer affected(String some, String none) {
    return (session, answer, _) -> {
      List<Integer> guests = JsonData.read(answer, AffectedClaims.class).guests();
      String ids = guests.stream().map(String::valueOf).collect(Collectors.joining(", "));
      session.out().println(guests.isEmpty() ? none : some + ids);
      return 0;
    };
  }
}
