package org.quorate.cli.pvesr;

import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.ToolDefinition;
import org.quorate.cli.schema.Unsupported;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.migration.replication.job.ReplicationJobRow;
import org.quorate.migration.replication.job.ReplicationStatusRow;
import org.quorate.model.json.JsonData;
import org.quorate.model.json.OptionValue;
import picocli.CommandLine.Model.CommandSpec;

/** {@code pvesr}: storage replication. */
public final class Pvesr implements ToolDefinition {
  private static final String JOBS = "/cluster/replication";
  private static final String JOB = JOBS + "/{id}";
  private static final String HERE = "/nodes/{node}/replication";
  private static final String NO_FREEZE_OPTION =
      "freezing cannot be turned off for a single job: omit this option";

  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec pvesr =
        Commands.group(
            "pvesr",
            "Manage storage replication of guest disks to other nodes.",
            "pvesr create-local-job 100-0 node2 --schedule '*/5' --rate 50",
            "pvesr status");
    Commands.add(
        pvesr,
        session,
        arguments,
        ApiCommand.of("create-local-job", Verb.POST, JOBS)
            .arguments("id", "target")
            .fixed("type", "local")
            .with(Unsupported.option("skip-freeze-fs", NO_FREEZE_OPTION))
            .calling((given, _) -> create(session, given))
            .example("pvesr create-local-job 100-0 node2 --schedule '*/5' --rate 50"),
        ApiCommand.of("list", Verb.GET, JOBS).show(JobText::list),
        ApiCommand.of("status", Verb.GET, HERE)
            .show(JobText::status)
            .example("pvesr status --guest 100"),
        ApiCommand.of("read", Verb.GET, JOB).arguments("id").show(JobText::read),
        ApiCommand.of("update", Verb.PUT, JOB)
            .arguments("id")
            .example("pvesr update 100-0 --schedule 'mon..fri 02:00'")
            .with(Unsupported.option("skip-freeze-fs", NO_FREEZE_OPTION)),
        ApiCommand.of("enable", Verb.PUT, JOB)
            .described("Enable a replication job.")
            .arguments("id")
            .fixed("disable", "0")
            .only(),
        ApiCommand.of("disable", Verb.PUT, JOB)
            .described("Disable a replication job.")
            .arguments("id")
            .fixed("disable", "1")
            .only(),
        ApiCommand.of("delete", Verb.DELETE, JOB).arguments("id").example("pvesr delete 100-0"),
        onGuestsNode(session, "recover", "recover-from-replica")
            .example("pvesr recover 100")
            .example("pvesr recover 100 --target node2 --node-is-off"),
        onGuestsNode(session, "accept-disks", "accept-disks").example("pvesr accept-disks 100"),
        ApiCommand.of("schedule-now", Verb.POST, HERE + "/{id}/schedule_now").arguments("id"));
    Unsupported.commands(
        pvesr,
        "quorate-api runs the jobs. Start one with 'pvesr schedule-now ID', and see its result with 'pvesr status'",
        "run");
    Unsupported.commands(
        pvesr,
        "it is a step of Proxmox VE's replication over SSH. Replicate only between Quorate nodes",
        "prepare-local-job",
        "finalize-local-job",
        "set-state");
    return pvesr;
  }

  /** Creates the job, then asks the guest's node whether it will cause long freezes. */
  private static int create(CommandSession session, Map<String, String> given) throws Exception {
    session.calls().call(Verb.POST, JOBS, given);
    String id = given.getOrDefault("id", "");
    try {
      OptionValue node =
          JsonData.read(
                  session.calls().call(Verb.GET, JOBS + "/" + id, Map.of()),
                  ReplicationJobRow.class)
              .options()
              .get("source");
      if (node == null) {
        return 0;
      }
      Object status =
          session
              .calls()
              .call(Verb.GET, "/nodes/" + node + "/replication/" + id + "/status", Map.of());
      JsonData.read(status, ReplicationStatusRow.class)
          .freezeWarning()
          .ifPresent(warning -> session.err().println("warning: " + warning));
    } catch (ApiException unknown) {
      // The job exists, and the log of each sync has the warning too.
    }
    return 0;
  }

  private static ApiCommand onGuestsNode(CommandSession session, String name, String method) {
    return ApiCommand.of(name, Verb.POST, "/nodes/{node}/quorate/" + method)
        .arguments("vmid")
        .calling((given, _) -> {
          String path =
              "/nodes/" + nodeFor(session, given.getOrDefault("vmid", "")) + "/quorate/" + method;
          return TaskFollower.show(session, session.calls().call(Verb.POST, path, given));
        });
  }

  /** The guest's node if it is online, and otherwise this one. */
  public static String nodeFor(CommandSession session, String vmid) throws Exception {
    List<ReportedNode> nodes =
        JsonData.readList(
            Rows.of(session.calls().call(Verb.GET, "/cluster/resources", Map.of("type", "node"))),
            ReportedNode.class);
    return JsonData.readList(
            Rows.of(session.calls().call(Verb.GET, "/cluster/resources", Map.of("type", "vm"))),
            ReportedGuest.class)
        .stream()
        .filter(guest -> vmid.equals(guest.vmid().toString()))
        .filter(guest ->
            nodes.stream().anyMatch(node -> node.node().equals(guest.node()) && node.online()))
        .map(guest -> guest.node().value())
        .findFirst()
        .orElse(session.node().value());
  }
}
