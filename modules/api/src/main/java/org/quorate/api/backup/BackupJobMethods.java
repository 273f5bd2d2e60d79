package org.quorate.api.backup;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.backup.job.BackupJobEditor;
import org.quorate.backup.job.BackupJobList;
import org.quorate.backup.job.BackupRequest;
import org.quorate.backup.job.DatastoreOptions;
import org.quorate.model.CalendarEvent;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.json.OptionValue;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.tree.SectionFile;

/** {@code /cluster/backup}: the backup jobs of {@code jobs.cfg}. */
public final class BackupJobMethods implements MethodSet {
  private static final String ALL = "/cluster/backup";
  private static final String ONE = ALL + "/{id}";
  private static final Permission MAY_LOOK = Permission.on("/", "Sys.Audit");
  private static final Permission MAY_CHANGE = Permission.on("/", "Sys.Modify");
  private static final int MAX_RUNS = 100;
  private static final Set<String> FLAGS =
      Set.of(
          "all",
          "boot-test",
          "cluster-config",
          "enabled",
          "full-read",
          "protected",
          "quiet",
          "remove",
          "repeat-missed",
          "stdexcludes",
          "stop");

  record BackupJobRow(
      String id,
      String type,
      Optional<Long> nextRun,
      @JsonAnyGetter Map<String, OptionValue> options) {}

  record ScheduledTime(long timestamp, String utc) {}

  private final SectionFile file;
  private final BackupJobEditor editor;
  private final InstantSource clock;

  public BackupJobMethods(SectionFile file, InstantSource clock) {
    this.file = file;
    this.editor = new BackupJobEditor(file);
    this.clock = clock;
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            ALL,
            "List the backup jobs.",
            Parameters.none(),
            MAY_LOOK,
            Answering.withList(BackupJobRow.class, call -> list())),
        new Method(
            Verb.POST,
            ALL,
            "Create a backup job.",
            options(Parameters.builder().optional("id", Type.text(100), "Job ID")).build(),
            MAY_CHANGE.and(BackupRights.HOST_PATHS, BackupRights.NEW_CLUSTER_CONFIG),
            this::create),
        new Method(
            Verb.GET,
            ONE,
            "Get a backup job.",
            Parameters.none(),
            MAY_LOOK,
            Answering.with(BackupJobRow.class, call -> row(job(call)))),
        new Method(
            Verb.PUT,
            ONE,
            "Change a backup job.",
            options(Parameters.builder().optional("delete", Type.LIST, "Settings to delete"))
                .build(),
            MAY_CHANGE.and(BackupRights.HOST_PATHS, BackupRights.changedClusterConfig(file)),
            this::change),
        new Method(
            Verb.DELETE, ONE, "Remove a backup job.", Parameters.none(), MAY_CHANGE, this::delete),
        new Method(
            Verb.GET,
            "/cluster/jobs/schedule-analyze",
            "List the next run times of a schedule.",
            Parameters.builder()
                .required("schedule", Type.text(128), "As 'mon..fri 02:00'")
                .optional(
                    "iterations",
                    Type.integer(1, MAX_RUNS),
                    "Number of run times to list (default: 10)")
                .optional(
                    "starttime",
                    Type.integer(0, Integer.MAX_VALUE),
                    "List the run times after this time, in seconds since the epoch")
                .build(),
            Permission.anyUser(),
            Answering.withList(ScheduledTime.class, this::analyze)));
  }

  private static Parameters.Builder options(Parameters.Builder to) {
    return BackupParameters.declare(to)
        .optional("schedule", Type.text(128), "Schedule, such as 'mon..fri 02:00'")
        .optional(
            "dow", Type.text(64), "Days of the week, such as mon,fri (legacy; use with starttime)")
        .optional(
            "starttime",
            Type.matching("[0-9]{1,2}:[0-9]{1,2}"),
            "Start time as HH:MM (legacy; use with dow)")
        .optional("enabled", Type.BOOLEAN, "Enable the job")
        .optional(
            "repeat-missed",
            Type.BOOLEAN,
            "Catch up on a run that a node has missed (default: 1, but without shutting guests down)")
        .optional("comment", Type.text(512), "Comment");
  }

  private List<BackupJobRow> list() throws IOException {
    return BackupJobList.read(file).all().stream().map(this::row).toList();
  }

  private Section job(Call call) throws IOException {
    return BackupJobList.read(file).job(call.path("id"));
  }

  private static Object typed(String key, String value) {
    if (FLAGS.contains(key) && Flag.parse(value).isPresent()) {
      return Flag.isOn(value) ? 1L : 0L;
    }
    // Clients have always received these two as numbers, whatever the option.
    return value.length() == 1 && Flag.parse(value).isPresent() ? Long.valueOf(value) : value;
  }

  private BackupJobRow row(Section job) {
    Map<String, OptionValue> options = new LinkedHashMap<>();
    BackupRequest.options(job)
        .forEach((key, value) -> options.put(key, OptionValue.of(typed(key, value))));
    options.putIfAbsent("enabled", OptionValue.of(true));
    options.remove("next-run");
    return new BackupJobRow(
        job.id(),
        job.type(),
        JobSchedule.next(job, now(clock.instant().getEpochSecond())).map(BackupJobMethods::seconds),
        options);
  }

  private static LocalDateTime now(long seconds) {
    return LocalDateTime.ofInstant(Instant.ofEpochSecond(seconds), ZoneId.systemDefault());
  }

  private static long seconds(LocalDateTime time) {
    return time.atZone(ZoneId.systemDefault()).toEpochSecond();
  }

  private @Nullable Object create(Call call) throws IOException {
    Map<String, String> options = jobOptions(call);
    String storage = options.getOrDefault("storage", "");
    if (call.isRoot() && BackupJobList.read(file).isUnencryptedDatastore(storage)) {
      var selectsSomething =
          BackupRequest.of(options); // the default must not hide a missing selection
      options.putIfAbsent(DatastoreOptions.CLUSTER_CONFIG, "1");
      if (call.flag(DatastoreOptions.CLUSTER_CONFIG, true)) {
        call.warn(
            Message.of(
                "backup.job.without-secrets",
                "this job also backs up the cluster configuration, but not its keys and passwords, because storage '{storage}' is not encrypted. To include them, run 'pvesm key create {storage}' before the first backup",
                storage));
      }
    }
    editor.create(call.optional("id"), options);
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    editor.update(call.path("id"), jobOptions(call), call.list("delete"));
    return null;
  }

  private @Nullable Object delete(Call call) throws IOException {
    editor.delete(call.path("id"));
    return null;
  }

  private static Map<String, String> jobOptions(Call call) {
    Map<String, String> options = new LinkedHashMap<>(call.all());
    options.keySet().removeAll(Set.of("id", "delete"));
    for (String list : List.of("vmid", "exclude")) {
      options.computeIfPresent(list, (key, value) -> String.join(",", call.list(key)));
    }
    return options;
  }

  private List<ScheduledTime> analyze(Call call) {
    CalendarEvent schedule = CalendarEvent.parse(call.string("schedule"));
    long from = call.integer("starttime", (int) clock.instant().getEpochSecond());
    List<ScheduledTime> runs = new ArrayList<>();
    Optional<Instant> next = schedule.after(Instant.ofEpochSecond(from), ZoneId.systemDefault());
    while (next.isPresent() && runs.size() < call.integer("iterations", 10)) {
      runs.add(new ScheduledTime(next.get().getEpochSecond(), next.get().toString()));
      next = schedule.after(next.get(), ZoneId.systemDefault());
    }
    return runs;
  }
}
