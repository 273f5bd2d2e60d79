package org.quorate.api.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.tasks.TaskLogLine;
import org.quorate.migration.replication.job.JobStatus;
import org.quorate.migration.replication.job.ReplicationJobs;
import org.quorate.migration.replication.job.ReplicationStatusRow;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;

/** {@code /nodes/{node}/replication}: the status of the jobs of a node's guests. */
public final class NodeReplicationMethods implements MethodSet {
  private static final String ALL = "/nodes/{node}/replication";
  private static final String ONE = ALL + "/{id}";
  private static final int DEFAULT_LINES = 50;

  private final ReplicationJobs jobs;

  public NodeReplicationMethods(ReplicationJobs jobs) {
    this.jobs = jobs;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        method(
            Verb.GET,
            ALL,
            "List the status of the replication jobs on this node.",
            Parameters.builder().optional("guest", Type.VMID, "Only list the jobs of this guest"),
            ReplicationRights.LIST,
            Answering.withList(ReplicationStatusRow.class, this::list)),
        method(
            Verb.GET,
            ONE + "/status",
            "Get the status of a replication job.",
            Parameters.builder(),
            ReplicationRights.READ,
            Answering.with(ReplicationStatusRow.class, this::status)),
        method(
            Verb.GET,
            ONE + "/log",
            "Read the log of a replication job's last run.",
            Parameters.builder()
                .optional(
                    "start",
                    Type.integer(0, Integer.MAX_VALUE),
                    "First line to return, starting at 0")
                .optional(
                    "limit",
                    Type.integer(0, Integer.MAX_VALUE),
                    "Maximum number of lines; 0 returns all"),
            ReplicationRights.LOG,
            Answering.withRowsOf(TaskLogLine.class, this::log)),
        method(
            Verb.POST,
            ONE + "/schedule_now",
            "Run a replication job as soon as possible.",
            Parameters.builder(),
            ReplicationRights.CHANGE,
            this::scheduleNow),
        method(
            Verb.POST,
            "/nodes/{node}/quorate/final-sync",
            "Sync the replicas of a stopped guest without a rate limit; part of a node shutdown.",
            Parameters.builder().required("guest", Type.VMID, "ID of the guest"),
            Permission.rootOnly(),
            this::finalSync));
  }

  private static Method method(
      Verb verb,
      String path,
      String what,
      Parameters.Builder parameters,
      Permission permission,
      Handler handler) {
    return new Method(verb, path, what, parameters.build(), permission, handler);
  }

  private List<ReplicationStatusRow> list(Call call) throws IOException {
    List<Section> asked = new ArrayList<>();
    for (Section job : jobs.here()) {
      boolean wanted = call.optional("guest").map(id -> job.id().startsWith(id + "-")).orElse(true);
      if (wanted && job.id().matches("[0-9]+-[0-9]+")) {
        asked.add(job);
      }
    }
    return jobs.statuses(asked).stream().map(status -> jobs.row(status, Optional.empty())).toList();
  }

  private Section job(Call call) throws IOException {
    String id = call.path("id");
    return jobs.here().stream()
        .filter(job -> job.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            ApiException.failed(
                Message.of(
                    "replication.job-not-on-node",
                    "no such replication job '{id}' for a guest of node '{node}'",
                    id,
                    call.node())));
  }

  private ReplicationStatusRow status(Call call) throws IOException {

    JobStatus status = jobs.statuses(List.of(job(call))).getFirst();
    return jobs.row(status, jobs.freezeWarning(status.job()));
  }

  private Object log(Call call) throws IOException {
    String id = call.path("id");

    List<String> lines = jobs.log(id);
    int limit = call.integer("limit", DEFAULT_LINES);
    return Page.ofLines(lines, call.integer("start", 0), limit == 0 ? lines.size() : limit);
  }

  private @Nullable Object scheduleNow(Call call) throws IOException {

    jobs.scheduleNow(job(call));
    return null;
  }

  private Object finalSync(Call call) {
    VmId guest = VmId.parse(call.optional("guest").orElseThrow());
    return call.tasks()
        .start("finalsync", guest.toString(), call.user(), log -> jobs.finalSync().run(guest, log))
        .toString();
  }
}
