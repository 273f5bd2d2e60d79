package org.quorate.api.replication;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.replication.job.ReplicationConfig;
import org.quorate.model.NodeName;
import org.quorate.model.replication.ReplicationJob;

/** {@code /cluster/replication}: the jobs of {@code replication.cfg}. */
public final class ReplicationMethods implements MethodSet {
  private static final String ALL = "/cluster/replication";
  private static final String ONE = ALL + "/{id}";
  private static final String REMOVE = "remove_job";
  private static final String SOURCE = "source";

  private final ReplicationConfig config;

  public ReplicationMethods(ReplicationConfig config) {
    this.config = config;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        method(
            Verb.GET,
            ALL,
            "The replication jobs.",
            Parameters.builder(),
            ReplicationRights.LIST,
            call -> config.list().stream().map(ReplicationConfig::row).toList()),
        method(
            Verb.POST,
            ALL,
            "Have a guest's disks copied to another node again and again.",
            options(
                Parameters.builder()
                    .required("id", Type.text(30), "GUEST-NUMBER: 100-0")
                    .required("type", Type.oneOf(ReplicationJob.TYPE), "Within the cluster")
                    .required("target", Type.NODE, "The node that gets them")
                    .optional(REMOVE, Type.oneOf("local", "full"), "End the job again")),
            ReplicationRights.CHANGE,
            this::create),
        method(
            Verb.GET,
            ONE,
            "A replication job.",
            Parameters.builder(),
            ReplicationRights.READ,
            this::read),
        method(
            Verb.PUT,
            ONE,
            "Change a replication job.",
            options(
                Parameters.builder()
                    .optional("delete", Type.LIST, "Options to take away")
                    .optional("digest", Type.text(64), "Only if the file is still this one")
                    .optional(REMOVE, Type.oneOf("local", "full"), "End the job")),
            ReplicationRights.CHANGE,
            this::change),
        method(
            Verb.DELETE,
            ONE,
            "End a replication job; its copies are removed first.",
            Parameters.builder()
                .optional("keep", Type.BOOLEAN, "Keep the copies")
                .optional("force", Type.BOOLEAN, "Forget the job at once, copies stay"),
            ReplicationRights.CHANGE,
            this::delete));
  }

  private static Method method(
      Verb verb,
      String path,
      String description,
      Parameters.Builder parameters,
      Permission permission,
      Handler handler) {
    return new Method(verb, path, description, parameters.build(), permission, handler);
  }

  private static Parameters.Builder options(Parameters.Builder to) {
    return to.optional("schedule", Type.text(128), "When, as 'mon..fri 02:00' (default: */15)")
        .optional("rate", Type.NUMBER, "MB/s to send at most")
        .optional("disable", Type.BOOLEAN, "1: it rests")
        .optional("comment", Type.text(4096), "What it is for")
        .optional(SOURCE, Type.NODE, "The guest's node; kept up to date by itself");
  }

  private Object read(Call call) throws IOException {
    Map<String, Object> row = ReplicationConfig.row(config.get(call.path("id")));
    row.put("digest", config.digest());
    return row;
  }

  private @Nullable Object create(Call call) throws IOException {
    config.create(call.string("id"), new NodeName(call.string("target")), jobOptions(call));
    return null;
  }

  private @Nullable Object change(Call call) {
    config.update(call.path("id"), jobOptions(call), call.list("delete"), call.optional("digest"));
    return null;
  }

  private @Nullable Object delete(Call call) {
    config.delete(call.path("id"), call.flag("keep", false), call.flag("force", false));
    return null;
  }

  private static Map<String, String> jobOptions(Call call) {
    Map<String, String> options = new LinkedHashMap<>(call.all());
    options.keySet().removeAll(Set.of("id", "type", "delete", "digest"));
    return options;
  }
}
