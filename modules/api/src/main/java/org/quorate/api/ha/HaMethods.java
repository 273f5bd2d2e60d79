package org.quorate.api.ha;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.config.HaResourceRow;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.report.HaRecords;
import org.quorate.ha.manage.report.HaStatus;
import org.quorate.ha.manage.report.HaStatusRow;
import org.quorate.ha.manage.report.LedgerRow;
import org.quorate.ha.status.Importance;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/** {@code /cluster/ha}: resources, status, and the ledger of lost nodes. */
public final class HaMethods implements MethodSet {
  private static final int COUNT_MAX = 1000;

  /** Ten years of minutes. */
  private static final int AGE_MAX = 5_256_000;

  private static final Type STATE =
      Type.oneOf("started", "stopped", "enabled", "disabled", "ignored");
  private static final Set<String> NOT_PROPERTIES = Set.of("sid", "type", "delete", "digest");

  private final HaFiles files;
  private final HaResources resources;
  private final ClusterView cluster;
  private final Evacuation evacuation;

  public HaMethods(HaResources resources, ClusterView cluster, Evacuation evacuation) {
    this.evacuation = evacuation;
    this.files = resources.files();
    this.resources = resources;
    this.cluster = cluster;
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        HaMethod.read("", "Directory index.", Parameters.none(), HaMethods::index),
        HaMethod.read(
            "/resources",
            "List the HA resources.",
            Parameters.builder()
                .optional("type", Type.oneOf("ct", "vm"), "Only list resources of this type")
                .build(),
            Answering.withList(HaResourceRow.class, call -> resources.list(call.optional("type")))),
        HaMethod.write(
            Verb.POST, "/resources", "Put a guest under HA management.", creation(), this::add),
        HaMethod.read(
            "/resources/{sid}",
            "Get an HA resource's configuration.",
            Parameters.none(),
            Answering.with(HaResourceRow.class, call -> resources.one(sid(call)))),
        HaMethod.write(
            Verb.PUT,
            "/resources/{sid}",
            "Update an HA resource's configuration.",
            update(),
            this::change),
        HaMethod.write(
            Verb.DELETE,
            "/resources/{sid}",
            "Remove a guest from HA management; the guest keeps running.",
            Parameters.builder()
                .optional(
                    "purge",
                    Type.BOOLEAN,
                    "Also remove the resource from the HA rules (default: 1)")
                .build(),
            this::remove),
        HaMethod.open("/status", HaMethods::statusIndex),
        HaMethod.read(
            "/status/current",
            "Get the HA status: quorum, master, nodes, services and failed nodes.",
            Parameters.none(),
            Answering.withList(HaStatusRow.class, this::status)),
        HaMethod.read(
            "/status/manager_status",
            "Get the raw status of the HA manager and of each node's LRM.",
            Parameters.none(),
            call -> HaRecords.status(files, cluster.info())),
        HaMethod.read(
            "/ledger",
            "Get the fencing status of failed nodes and the evidence that they are down.",
            Parameters.none(),
            Answering.withList(LedgerRow.class, call -> HaRecords.ledgers(files, cluster.info()))));
  }

  private static Parameters creation() {
    return properties(
            Parameters.builder()
                .required(
                    "sid", Type.text(80), "Resource ID: vm:ID, ct:ID, or just the guest's ID"))
        .optional("type", Type.oneOf("ct", "vm"), "Resource type; must match the sid")
        .build();
  }

  private static Parameters update() {
    return properties(Parameters.builder())
        .optional("delete", Type.LIST, "Settings to reset to their defaults")
        .optional(
            "digest",
            Type.text(64),
            "Reject the change if the configuration no longer has this digest")
        .build();
  }

  private static Parameters.Builder properties(Parameters.Builder builder) {
    return builder
        .optional("state", STATE, "Requested state (default: started)")
        .optional(
            "max_restart",
            Type.integer(0, COUNT_MAX),
            "Maximum number of restart attempts on the same node (default: 1)")
        .optional(
            "max_relocate",
            Type.integer(0, COUNT_MAX),
            "Maximum number of relocation attempts (default: 1)")
        .optional(
            "failback",
            Type.BOOLEAN,
            "Fail back automatically to a node with a higher priority (default: 1)")
        .optional("auto-rebalance", Type.BOOLEAN, "Allow migration for load balancing (default: 1)")
        .optional(
            "max-replica-age",
            Type.integer(0, AGE_MAX),
            "Maximum replica age in minutes for an automatic failover; an older replica requires"
                + " 'pvesr recover' (default: what the job's schedule allows; 0: accept any loss)")
        .optional(
            "impaired-storage",
            Type.oneOf("tell", "wait", "relocate"),
            "Action when the guest's node cannot reach a storage that holds the guest's disks:"
                + " 'tell' (wait and log the problem), 'wait' (only wait) or 'relocate'"
                + " (restart the guest on another node). Overrides the cluster's setting 'storage'"
                + " of 'ha-manager impairments options', which is the default")
        .optional(
            "priority",
            Type.integer(0, Importance.PRIORITY_MAX),
            "Guests with a higher priority are placed, migrated and started first (default: 0)")
        .optional(
            "expendable",
            Type.BOOLEAN,
            "Allow HA to shut the guest down, or leave it down, when a failover lacks memory (default: 0)")
        .optional("group", Type.text(1, 64), "HA group (deprecated; use rules)")
        .optional("comment", Type.text(4096), "Comment");
  }

  private static Object index(Call call) {
    return Stream.of("status", "resources", "groups", "rules", "ledger", "quorate")
        .map(id -> Map.of("id", id))
        .toList();
  }

  private static Object statusIndex(Call call) {
    return Stream.of("current", "manager_status", "arm-ha", "disarm-ha")
        .map(name -> Map.of("name", name))
        .toList();
  }

  private ServiceId sid(Call call) throws IOException {
    return resources.resolve(call.path("sid"));
  }

  private static Map<String, String> given(Call call) {
    Map<String, String> properties = new LinkedHashMap<>(call.all());
    properties.keySet().removeAll(NOT_PROPERTIES);
    return properties;
  }

  private @Nullable Object add(Call call) throws IOException {
    ServiceId sid = resources.resolve(call.string("sid"));
    if (!call.optional("type").orElse(sid.type()).equals(sid.type())) {
      throw ApiException.parameter(
          "type", Message.of("ha.type-mismatch", "does not match the sid '{sid}'", sid));
    }
    Map<String, String> properties = new LinkedHashMap<>();
    properties.put("state", "started");
    properties.putAll(given(call));
    resources.add(sid, properties);
    resources.absenceWarning(sid).ifPresent(call::warn);
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    ServiceId sid = sid(call);
    boolean managed = resources.managed(sid);
    resources.change(sid, given(call), call.list("delete"), call.optional("digest"));
    if (!managed) {
      resources.absenceWarning(sid).ifPresent(call::warn);
    }
    return null;
  }

  private @Nullable Object remove(Call call) throws IOException {
    resources.remove(sid(call), call.flag("purge", true));
    return null;
  }

  private List<HaStatusRow> status(Call call) throws IOException, InterruptedException {
    return new HaStatus(resources, cluster, evacuation, Instant.now(), ZoneId.systemDefault())
        .report();
  }
}
