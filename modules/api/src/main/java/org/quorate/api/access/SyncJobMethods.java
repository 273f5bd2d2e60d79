package org.quorate.api.access;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.access.ldap.SyncOptions;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.CalendarEvent;
import org.quorate.model.Quoted;
import org.quorate.model.UserId;
import org.quorate.model.config.Section;
import org.quorate.model.tree.SectionFile;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /cluster/jobs/realm-sync}: directories that are copied again and again. */
public final class SyncJobMethods implements MethodSet {
  private static final Logger LOG = LoggerFactory.getLogger(SyncJobMethods.class);
  private static final String TYPE = "realm-sync";
  private static final String ALL = "/cluster/jobs/realm-sync";
  private static final String ONE = ALL + "/{id}";
  private static final Permission MAY_LOOK = Permission.on("/", "Sys.Audit");

  private final SectionFile file;
  private final SyncMethods sync;
  private final BooleanSupplier mine;
  private final InstantSource clock;

  /**
   * @param mine whether it is this node that runs them now; one suffices
   */
  public SyncJobMethods(
      SectionFile file, SyncMethods sync, BooleanSupplier mine, InstantSource clock) {
    this.file = file;
    this.sync = sync;
    this.mine = mine;
    this.clock = clock;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The jobs that copy directories.",
            Parameters.none(),
            MAY_LOOK,
            call -> list()),
        new Method(
            Verb.GET,
            ONE,
            "A job that copies a directory.",
            Parameters.none(),
            MAY_LOOK,
            call -> row(job(call.path("id")))),
        new Method(
            Verb.POST,
            ONE,
            "Make a job that copies a directory.",
            options(
                    Parameters.builder()
                        .required("schedule", Type.text(128), "As 'mon..fri 02:00'")
                        .required("realm", Type.matching("[A-Za-z][A-Za-z0-9._-]{1,31}"), "Which"))
                .build(),
            SyncRights.OF_REALM,
            this::create),
        new Method(
            Verb.PUT,
            ONE,
            "Change a job that copies a directory.",
            options(
                    Parameters.builder()
                        .optional("schedule", Type.text(128), "As 'mon..fri 02:00'")
                        .optional("delete", Type.LIST, "Options to go back to their defaults"))
                .build(),
            SyncRights.ofJob(call -> job(call.path("id")).get("realm").orElse("")),
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a job that copies a directory.",
            Parameters.none(),
            Permission.on("/", "Sys.Modify"),
            this::delete));
  }

  private static Parameters.Builder options(Parameters.Builder to) {
    return SyncMethods.declareOptions(to)
        .optional("enabled", Type.BOOLEAN, "0: it does not run")
        .optional("comment", Type.matching("[^\\p{Cntrl}]{0,512}"), "What it is for");
  }

  private Object list() throws IOException {
    return file.read().sections().stream()
        .filter(job -> job.type().equals(TYPE))
        .map(this::row)
        .toList();
  }

  private Section job(String id) throws IOException {
    return file.read()
        .section(id)
        .filter(job -> job.type().equals(TYPE))
        .orElseThrow(() -> ApiException.failed("No such job '" + Quoted.of(id) + "'"));
  }

  private Map<String, Object> row(Section job) {
    Map<String, Object> row = new LinkedHashMap<>(job.properties());
    row.put("id", job.id());
    row.put("enabled", JobSchedule.isEnabled(job) ? 1 : 0);
    JobSchedule.next(job, now())
        .ifPresent(
            time -> row.put("next-run", time.atZone(ZoneId.systemDefault()).toEpochSecond()));
    return row;
  }

  private LocalDateTime now() {
    Instant now = clock.instant();
    return LocalDateTime.ofInstant(now, ZoneId.systemDefault());
  }

  private @Nullable Object create(Call call) {
    Section job = changed(Section.of(TYPE, call.path("id")), call);
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(job.id()).isPresent()) {
            throw ApiException.failed("Job '" + job.id() + "' already exists");
          }
          return config.with(job);
        });
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    String id = job(call.path("id")).id();
    file.edit(
        Optional.empty(),
        config ->
            config.with(
                changed(
                    config
                        .section(id)
                        .orElseThrow(() -> ApiException.failed("No such job '" + id + "'")),
                    call)));
    return null;
  }

  /** Refuses a job that could not run. */
  private Section changed(Section before, Call call) {
    Section job = before;
    for (Map.Entry<String, String> given : call.all().entrySet()) {
      if (!given.getKey().equals("delete")) {
        job =
            given.getValue().isBlank()
                ? job.without(given.getKey())
                : job.with(given.getKey(), given.getValue());
      }
    }
    for (String key : call.list("delete")) {
      job = job.without(key);
    }
    String realm = job.get("realm").orElse("");

    var runs = CalendarEvent.parse(job.get("schedule").orElse(""));
    var options = SyncOptions.of(sync.directory(realm), job.properties());
    return job;
  }

  private @Nullable Object delete(Call call) throws IOException {
    String id = job(call.path("id")).id();
    file.edit(Optional.empty(), config -> config.without(id));
    return null;
  }

  /** Runs them when their time has come, until interrupted. */
  public void watch(Scheduler scheduler, Tasks tasks) {
    JobSchedule.watch(scheduler, "realm-sync-jobs", now(), seen -> look(seen, tasks));
  }

  LocalDateTime look(LocalDateTime seen, Tasks tasks) {
    LocalDateTime now = now();
    try {
      if (!mine.getAsBoolean()) {
        return seen; // should that node fail, this one catches up
      }
      for (Section job : JobSchedule.due(file.read(), TYPE, seen, now)) {
        String realm = job.get("realm").orElse("");
        var started =
            tasks.start(
                SyncMethods.TYPE,
                realm,
                UserId.ROOT,
                log ->
                    sync.sync(
                        realm,
                        SyncOptions.of(sync.directory(realm), job.properties()),
                        false,
                        log));
        LOG.info("job '{}' runs as {}", job.id(), started);
      }
      return now;
    } catch (IOException | RuntimeException again) {
      LOG.warn("jobs that copy directories wait: {}", again.getMessage());
      return seen;
    }
  }
}
