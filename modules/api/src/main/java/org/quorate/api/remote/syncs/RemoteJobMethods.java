package org.quorate.api.remote.syncs;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.tasks.TaskLogLine;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.offsite.job.RemoteJob;
import org.quorate.offsite.job.RemoteJobConfig;
import org.quorate.offsite.job.RemoteJobRow;
import org.quorate.offsite.job.RemoteJobs;
import org.quorate.offsite.job.RemoteSyncRow;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteSyncs;

/** The jobs that replicate guests to other clusters, their status, and requested syncs. */
public record RemoteJobMethods(RemoteJobConfig config, RemoteJobs jobs) implements MethodSet {
  private static final String ALL = "/cluster/remote-replication";
  private static final String ONE = ALL + "/jobs/{job}";
  private static final String GUEST = "/nodes/{node}/remote-replication/{vmid}";
  private static final String REMOTE = "remote";
  private static final Type REMOTE_NAME = Type.text(1, 40);

  @Override
  public List<Method> methods() {
    return Stream.concat(ofCluster().stream(), ofNode().stream()).toList();
  }

  private List<Method> ofCluster() {
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            ALL,
            "List the jobs that replicate guests to other clusters.",
            Parameters.none(),
            RemoteJobRights.READ,
            Answering.withList(RemoteJobRow.class, _ -> config.list())),
        new Method(
            Verb.POST,
            ALL,
            "Create a job that replicates guests, or the members of a pool, to another cluster.",
            options()
                .required(REMOTE, REMOTE_NAME, "Name of the other cluster")
                .optional(
                    "job",
                    Type.matching(RemoteJob.ID),
                    "Job ID (default: the remote, and the first guest or the pool)")
                .omittedIfEmpty("job", "guests", "pool", "schedule", "rate", "disable", "comment")
                .build(),
            RemoteJobRights.create(config.coverage()),
            Answering.with(RemoteJobRow.class, this::create)),
        new Method(
            Verb.GET,
            ALL + "/status",
            "List the guests that are replicated to other clusters, with their last recovery points.",
            Parameters.none(),
            RemoteJobRights.STATUS,
            Answering.withList(RemoteSyncRow.class, _ -> config.coverage().rows())),
        new Method(
            Verb.GET,
            ONE,
            "Get a remote replication job.",
            Parameters.none(),
            RemoteJobRights.READ,
            Answering.with(RemoteJobRow.class, call -> config.get(call.path("job")))),
        new Method(
            Verb.PUT,
            ONE,
            "Change a remote replication job.",
            options()
                .optional("delete", Type.LIST, "Settings to delete")
                .optional(
                    "digest",
                    Type.text(64),
                    "Reject the change if the configuration no longer has this digest")
                .build(),
            RemoteJobRights.change(config.coverage()),
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a remote replication job; the other cluster keeps its replicas.",
            Parameters.none(),
            RemoteJobRights.change(config.coverage()),
            this::delete));
  }

  private List<Method> ofNode() {
    return List.of(
        new Method(
            Verb.POST,
            GUEST + "/sync",
            "Send a recovery point of a guest to another cluster now, also without a job.",
            Parameters.builder().required(REMOTE, REMOTE_NAME, "Name of the other cluster").build(),
            RemoteJobRights.sync(config.coverage()),
            this::sync),
        new Method(
            Verb.GET,
            GUEST + "/point",
            "Get the newest recovery point of a guest that another cluster has confirmed.",
            Parameters.builder().required(REMOTE, REMOTE_NAME, "Name of the other cluster").build(),
            RemoteJobRights.LOG,
            Answering.with(RemoteSyncs.Synced.class, this::point)),
        new Method(
            Verb.GET,
            GUEST + "/log",
            "Read the log of a guest's last sync to another cluster.",
            Parameters.none(),
            RemoteJobRights.LOG,
            Answering.withRowsOf(TaskLogLine.class, this::log)));
  }

  private static Parameters.Builder options() {
    return Parameters.builder()
        .optional("guests", Type.LIST, "IDs of the VMs and containers")
        .optional("pool", Type.text(1, 256), "Pool whose members are replicated")
        .optional("schedule", Type.text(128), "Schedule, such as '*/1' (default: */15)")
        .optional("rate", Type.NUMBER, "Bandwidth limit of each guest's sync in MB/s")
        .optional("disable", Type.BOOLEAN, "Disable the job")
        .optional("comment", Type.text(4096), "Comment");
  }

  private static Map<String, String> options(Call call) {
    Map<String, String> options = new HashMap<>(call.all());
    options.keySet().removeAll(Set.of("job", "delete", "digest"));
    options.computeIfPresent("guests", (key, _) -> String.join(",", call.list(key)));
    return options;
  }

  private RemoteJobRow create(Call call) throws IOException {
    String id = config.create(call.optional("job"), options(call));
    jobs.refresh();
    return config.get(id);
  }

  private @Nullable Object change(Call call) throws IOException {
    config.update(call.path("job"), options(call), call.list("delete"), call.optional("digest"));
    jobs.refresh();
    return null;
  }

  private @Nullable Object delete(Call call) {
    config.delete(call.path("job"));
    jobs.refresh();
    return null;
  }

  private Object sync(Call call) throws IOException {
    VmId guest = call.vmid();
    RemoteName remote = new RemoteName(call.string(REMOTE));
    var local = config.source().guests().require(guest);
    var paired = config.remotes().api(remote);
    return call.tasks()
        .start("remotesync", guest.toString(), call.user(), log -> jobs.syncNow(guest, remote, log))
        .toString();
  }

  private RemoteSyncs.Synced point(Call call) throws IOException {
    RemoteName remote = new RemoteName(call.string(REMOTE));
    return config
        .coverage()
        .lastSync(call.vmid(), remote)
        .orElseThrow(() ->
            Refused.missing(
                Message.of(
                    "remote.sync.no-point",
                    "remote '{remote}' has confirmed no recovery point of guest {vmid}",
                    remote,
                    call.vmid())));
  }

  private Object log(Call call) throws IOException {
    List<String> lines = jobs.log(call.vmid());
    return Page.ofLines(lines, 0, lines.size());
  }
}
