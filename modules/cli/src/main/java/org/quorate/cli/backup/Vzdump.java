package org.quorate.cli.backup;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.HelpCommand;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.ToolDefinition;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code vzdump}: backs up running or stopped guests. */
public final class Vzdump implements ToolDefinition {
  private static final String QUIET = "quiet";

  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec vzdump =
        ApiCommand.of("vzdump", Verb.POST, "/nodes/{node}/vzdump")
            .rest("vmid")
            .calling((given, path) -> run(session, given, path))
            .example("vzdump 100 101 --storage backups --compress zstd")
            .example("vzdump --all 1 --prune-backups keep-last=3,keep-weekly=4")
            .example("vzdump 100 --lockwait 10")
            .example("vzdump 100 --storage store --full-read 1")
            .example("vzdump --cluster-config 1 --storage store")
            .example("vzdump --stop 1")
            .spec(session, arguments);
    OptionSpec ignoredByTheApi = vzdump.findOption(QUIET);
    if (ignoredByTheApi != null) {
      vzdump.remove(ignoredByTheApi);
      vzdump.addOption(
          Options.option(QUIET, Type.BOOLEAN, "Print only the error of a failed backup"));
    }
    if (arguments.indexOf("help") == 0) {
      vzdump.addSubcommand("help", HelpCommand.spec(vzdump));
    }
    return vzdump;
  }

  private static int run(CommandSession session, Map<String, String> given, String path)
      throws InterruptedException {
    Map<String, String> parameters = new LinkedHashMap<>(given);
    String quiet = parameters.remove(QUIET);
    String self = session.node().value();
    if (!given.getOrDefault("node", self).equals(self)
        && path.equals("/nodes/" + self + "/vzdump")) {
      throw new Refused(
          Message.of(
              "backup.only-on-node",
              "--node restricts the backup to node '{node}': run vzdump there",
              Quoted.of(given.getOrDefault("node", ""))));
    }
    Skipped skipped =
        path.equals("/nodes/" + self + "/vzdump") ? skipped(session, given) : Skipped.NONE;
    if (given.containsKey("node") && !skipped.elsewhere().isEmpty()) {
      // The method cannot tell this option from the node in its path.
      parameters.merge(
          "exclude",
          String.join(",", skipped.elsewhere().keySet()),
          (own, more) -> own + "," + more);
    }
    Object answer = session.calls().call(Verb.POST, path, parameters);
    int code;
    if (quiet == null || !Flag.isOn(quiet)) {
      code = TaskFollower.show(session, answer);
    } else {
      code =
          answer instanceof String task && task.startsWith("UPID:")
              ? TaskFollower.quietly(session, Upid.parse(task))
              : 0;
    }
    if (code != 0 || given.containsKey("job-id")) {
      return code;
    }
    List<Message> gaps = new ArrayList<>();
    for (String id : skipped.missing()) {
      gaps.add(
          Message.of(
              "backup.guest-unknown",
              "guest {vmid} does not exist. Correct its ID, or remove it from the command",
              id));
    }
    if (!skipped.elsewhere().isEmpty() && !given.containsKey("node")) {
      gaps.add(
          Message.of(
              "backup.guests-elsewhere",
              "{reasons}. To back up only this node's guests, add --node {node}",
              Message.joined("; ", List.copyOf(skipped.elsewhere().values())),
              self));
    }
    if (!gaps.isEmpty()) {
      throw new Refused(
          Message.of(
              "backup.incomplete", "the backup is incomplete: {gaps}", Message.joined("; ", gaps)));
    }
    return 0;
  }

  /**
   * The guests that the command selects and the method will skip.
   *
   * @param elsewhere where the guests of other nodes are, by their IDs
   * @param missing the IDs that no guest has
   */
  private record Skipped(Map<String, Message> elsewhere, Set<String> missing) {
    static final Skipped NONE = new Skipped(Map.of(), Set.of());
  }

  /** Refuses a command that would back up nothing. */
  private static Skipped skipped(CommandSession session, Map<String, String> given) {
    if (!given.containsKey("vmid") && !given.containsKey("pool")) {
      return Skipped.NONE;
    }
    Set<String> named = ids(given, "vmid");
    Set<String> missing = ids(given, "vmid");
    Set<String> excluded = ids(given, "exclude");
    Map<String, Message> skipped = new LinkedHashMap<>();
    boolean anyHere = Flag.isOn(given.getOrDefault("cluster-config", "0"));
    for (var row :
        JsonData.readList(
            Rows.of(session.calls().call(Verb.GET, "/cluster/resources", Map.of("type", "vm"))),
            ReportedGuest.class)) {
      String id = row.vmid().toString();
      missing.remove(id);
      if (given.containsKey("vmid") ? named.contains(id) : row.pool().equals(given.get("pool"))) {
        if (row.node().equals(session.node())) {
          anyHere = true;
        } else if (!excluded.contains(id)) {
          skipped.put(
              id,
              Message.of(
                  "backup.run-on-other-node",
                  "guest {vmid} is on node '{node}': run vzdump there",
                  row.vmid(),
                  row.node()));
        }
      }
    }
    if (!anyHere && !skipped.isEmpty()) {
      throw new Refused(Message.joined("; ", List.copyOf(skipped.values())));
    } else if (!anyHere && !given.containsKey("vmid")) {
      throw new Refused(
          Message.of(
              "backup.empty-pool",
              "pool '{pool}' does not exist, or has no guests",
              Quoted.of(given.getOrDefault("pool", ""))));
    }
    missing.removeAll(excluded);
    return new Skipped(skipped, missing);
  }

  private static Set<String> ids(Map<String, String> given, String option) {
    Set<String> ids =
        new TreeSet<>(List.of(given.getOrDefault(option, "").split("[,;\\s\\x00]+", -1)));
    ids.remove("");
    return ids;
  }
}
