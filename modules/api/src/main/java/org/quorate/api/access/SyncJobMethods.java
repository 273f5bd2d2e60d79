package org.quorate.api.access;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.access.ldap.SyncJobs;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;

/** {@code /cluster/jobs/realm-sync}: scheduled realm synchronization. */
final class SyncJobMethods implements MethodSet {
  private static final String ALL = "/cluster/jobs/realm-sync";
  private static final String ONE = ALL + "/{id}";
  private static final Permission MAY_LOOK = Permission.on("/", "Sys.Audit");

  /**
   * @param nextRun seconds since the epoch
   */
  record RealmSyncJob(
      String id,
      boolean enabled,
      @Nullable Long nextRun,
      @JsonAnyGetter Map<String, String> options) {}

  private final SyncJobs jobs;

  SyncJobMethods(SyncJobs jobs) {
    this.jobs = jobs;
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            ALL,
            "List the realm sync jobs.",
            Parameters.none(),
            MAY_LOOK,
            Answering.withList(
                RealmSyncJob.class, call -> jobs.all().stream().map(this::row).toList())),
        new Method(
            Verb.GET,
            ONE,
            "Get a realm sync job.",
            Parameters.none(),
            MAY_LOOK,
            Answering.with(RealmSyncJob.class, call -> row(jobs.get(call.path("id"))))),
        new Method(
            Verb.POST,
            ONE,
            "Create a realm sync job.",
            options(
                    Parameters.builder()
                        .required("schedule", Type.text(128), "As 'mon..fri 02:00'")
                        .required(
                            "realm", Type.matching("[A-Za-z][A-Za-z0-9._-]{1,31}"), "Realm ID"))
                .build(),
            SyncRights.OF_REALM,
            this::create),
        new Method(
            Verb.PUT,
            ONE,
            "Update a realm sync job.",
            options(
                    Parameters.builder()
                        .optional("schedule", Type.text(128), "As 'mon..fri 02:00'")
                        .optional("delete", Type.LIST, "Settings to reset to their defaults"))
                .build(),
            SyncRights.ofJob(call -> jobs.get(call.path("id")).get("realm").orElse("")),
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Delete a realm sync job.",
            Parameters.none(),
            Permission.on("/", "Sys.Modify"),
            this::delete));
  }

  private static Parameters.Builder options(Parameters.Builder to) {
    return SyncMethods.declareOptions(to)
        .optional("enabled", Type.BOOLEAN, "Enable the job")
        .optional("comment", Type.matching("[^\\p{Cntrl}]{0,512}"), "Comment");
  }

  private RealmSyncJob row(Section job) {
    Map<String, String> options = new LinkedHashMap<>(job.properties());
    options.keySet().removeAll(Set.of("id", "enabled", "next-run"));
    return new RealmSyncJob(
        job.id(),
        JobSchedule.isEnabled(job),
        jobs.nextRun(job).map(Instant::getEpochSecond).orElse(null),
        options);
  }

  private @Nullable Object create(Call call) {
    jobs.create(call.path("id"), call.all());
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    Map<String, String> options = new LinkedHashMap<>(call.all());
    options.remove("delete");
    jobs.update(call.path("id"), options, call.list("delete"));
    return null;
  }

  private @Nullable Object delete(Call call) throws IOException {
    jobs.delete(call.path("id"));
    return null;
  }
}
