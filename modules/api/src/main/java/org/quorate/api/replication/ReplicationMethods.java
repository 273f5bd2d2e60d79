package org.quorate.api.replication;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.replication.ReplicationJob;
import org.quorate.model.tree.SectionFile;

/** {@code /cluster/replication}: the jobs of {@code replication.cfg}. */
public final class ReplicationMethods implements MethodSet {
  private static final String ALL = "/cluster/replication";
  private static final String ONE = ALL + "/{id}";
  private static final String REMOVE = "remove_job";
  private static final String SOURCE = "source";

  private final SectionFile file;
  private final Places places;

  /** Where guests and their replicas can be. */
  public interface Places {
    /** The guest's node; empty when there is no such guest. */
    Optional<NodeName> of(VmId guest) throws IOException;

    boolean isNode(NodeName name);
  }

  public ReplicationMethods(SectionFile file, Places places) {
    this.file = file;
    this.places = places;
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
            call -> list(file)),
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

  private static Object list(SectionFile file) throws IOException {
    return file.read().sections().stream()
        .filter(job -> job.type().equals(ReplicationJob.TYPE) && job.id().matches("[0-9]+-[0-9]+"))
        .map(ReplicationMethods::row)
        .toList();
  }

  /** A job as clients read it, also one that cannot be used as it stands in the file. */
  static Map<String, Object> row(Section job) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", job.id());
    row.put("type", job.type());
    row.put("guest", number(job.id().replaceFirst("-.*", "")));
    row.put("jobnum", number(job.id().replaceFirst(".*-", "")));
    job.properties().forEach((key, value) -> row.put(key, number(value)));
    job.get("disable").flatMap(Flag::parse).ifPresent(off -> row.put("disable", off ? 1L : 0L));
    for (String text : List.of("comment", "schedule")) {
      job.get(text).ifPresent(value -> row.put(text, value));
    }
    return row;
  }

  private static Object number(String value) {
    if (value.matches("[0-9]{1,18}")) {
      return Long.valueOf(value);
    }
    return value.matches("[0-9]{1,9}\\.[0-9]{1,9}") ? Double.valueOf(value) : value;
  }

  private Object read(Call call) throws IOException {
    String id = call.path("id");

    Map<String, Object> row = row(job(file.read(), id));
    row.put("digest", file.digest());
    return row;
  }

  private static Section job(SectionConfig config, String id) {
    return config
        .section(id)
        .filter(job -> job.type().equals(ReplicationJob.TYPE))
        .orElseThrow(() -> ApiException.failed("no such replication job '" + id + "'"));
  }

  private @Nullable Object create(Call call) throws IOException {
    String id = call.string("id");

    VmId guest = ReplicationJob.guest(id);
    NodeName node =
        places.of(guest).orElseThrow(() -> ApiException.failed("VM " + guest + " does not exist"));
    NodeName target = new NodeName(call.string("target"));
    if (!places.isNode(target)) {
      throw ApiException.parameter("target", "There is no node '" + target + "': see pvecm nodes.");
    }
    if (target.equals(node)) {
      throw ApiException.parameter("target", "VM " + guest + " is on '" + node + "' itself.");
    }
    if (call.optional(SOURCE).filter(named -> !named.equals(node.value())).isPresent()) {
      throw ApiException.parameter(SOURCE, "VM " + guest + " is on '" + node + "'.");
    }
    Section job =
        changed(Section.of(ReplicationJob.TYPE, id), call)
            .with("target", target.value())
            .with(SOURCE, node.value());
    var readable = ReplicationJob.of(job);
    file.edit(
        Optional.empty(),
        config -> {
          requireNew(config, guest, id, target);
          return config.with(job);
        });
    return null;
  }

  private static void requireNew(SectionConfig config, VmId guest, String id, NodeName target) {
    if (config.section(id).isPresent()) {
      throw ApiException.failed("replication job '" + id + "' already exists");
    }
    for (Section other : config.sections()) {
      if (other.id().startsWith(guest + "-")
          && other.get("target").filter(target.value()::equals).isPresent()) {
        throw ApiException.failed(
            "replication job '" + other.id() + "' copies VM " + guest + " to '" + target + "'");
      }
    }
  }

  private static Section changed(Section before, Call call) {
    Section job = before;
    for (Map.Entry<String, String> given : call.all().entrySet()) {
      String key = given.getKey();
      if (!List.of("id", "type", "delete", "digest").contains(key)) {
        String value = given.getValue().replace("\n", " ").strip();
        boolean off = value.isEmpty() || key.equals("disable") && Flag.isOff(value);
        job = off ? job.without(key) : job.with(key, value);
      }
    }
    for (String key : call.list("delete")) {
      if (key.equals("target") || key.equals("type")) {
        throw new InvalidInput("'" + key + "' cannot be taken away: delete the job");
      }
      job = job.without(key);
    }
    return job;
  }

  private @Nullable Object change(Call call) {
    String id = call.path("id");

    file.edit(
        call.optional("digest"),
        config -> {
          Section job = changed(job(config, id), call);
          var readable = ReplicationJob.of(job);
          return config.with(job);
        });
    return null;
  }

  private @Nullable Object delete(Call call) {
    String id = call.path("id");

    file.edit(
        Optional.empty(),
        config -> {
          Section job = job(config, id);
          return call.flag("force", false)
              ? config.without(id)
              : config.with(job.with(REMOVE, call.flag("keep", false) ? "local" : "full"));
        });
    return null;
  }
}
