package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;
import static org.quorate.api.ceph.CommonMethods.NODE;
import static org.quorate.api.ceph.CommonMethods.get;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.CephPackages;
import org.quorate.ceph.CephServices;
import org.quorate.ceph.CephSetup;
import org.quorate.ceph.DaemonSafetyCheck;
import org.quorate.ceph.DaemonType;
import org.quorate.ceph.Health;
import org.quorate.ceph.status.CephJson;
import org.quorate.ceph.status.DaemonStatus;
import org.quorate.model.Message;
import org.quorate.storage.config.StorageFile;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;

/** The hyper-converged Ceph cluster as a whole: initialization, status, services and removal. */
public final class CephMethods implements MethodSet {
  static final String CLUSTER = "/cluster/ceph";
  private static final Type NETWORK = Type.matching("[0-9a-fA-F.:]{2,45}/[0-9]{1,3}");
  private static final Type SERVICE = Type.matching("[A-Za-z0-9_.@-]{1,80}");

  record CrushRule(String name) {}

  /**
   * @param status why the action is unsafe
   */
  record CephSafety(boolean safe, Optional<Message> status) {}

  private final CephNode place;
  private final StorageFile storages;

  public CephMethods(CephNode place, StorageFile storages) {
    this.place = place;
    this.storages = storages;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(CommonMethods.index(CLUSTER, "flags", "health", "metadata", "status", "stretch"));
    methods.add(get(CLUSTER + "/status", "Get the Ceph status.", status()));
    methods.add(
        get(
            CLUSTER + "/health",
            "List Ceph health problems and their remedies.",
            Answering.withList(CephProblem.class, call -> health())));
    methods.add(
        new Method(
            Verb.GET,
            CLUSTER + "/metadata",
            "List the Ceph daemons and their versions.",
            Parameters.builder()
                .optional(
                    "scope",
                    Type.oneOf("all", "versions"),
                    "Scope; 'versions' returns only the versions")
                .build(),
            CommonMethods.MAY_LOOK,
            call ->
                new DaemonStatus(place)
                    .versions(!call.optional("scope").equals(Optional.of("versions")))));
    methods.addAll(new CephFlagMethods(place).methods());
    methods.add(
        CommonMethods.index(
            NODE,
            CommonMethods.MAY_LOOK,
            "cfg",
            "cmd-safety",
            "crush",
            "fs",
            "log",
            "mds",
            "mgr",
            "mon",
            "osd",
            "pool",
            "rules",
            "status"));
    methods.add(get(NODE + "/status", "Get the Ceph status.", status()));
    methods.add(get(NODE + "/crush", "Get the CRUSH map.", call -> crush()));
    methods.add(
        get(
            NODE + "/rules",
            "List the CRUSH rules.",
            Answering.withList(
                CrushRule.class,
                call ->
                    CephJson.all(place.json("osd", "crush", "rule", "ls")).stream()
                        .map(rule -> new CrushRule(rule.asString("")))
                        .toList())));
    methods.addAll(new CephConfigMethods(place).methods());
    methods.add(safety());
    methods.add(begin());
    methods.add(install());
    methods.add(purge());
    for (CephServices.Verb verb : CephServices.Verb.values()) {
      methods.add(service(verb));
    }
    methods.addAll(new CephDaemonMethods(place).methods());
    methods.addAll(new CephOsdMethods(place).methods());
    methods.addAll(new CephPoolMethods(place, storages).methods());
    methods.addAll(new CephStretchMethods(place).methods());
    return methods;
  }

  /** Ceph's own JSON, whose keys depend on its release. */
  private Handler status() {
    return Answering.with(
        new TypeReference<Map<String, JsonNode>>() {},
        call -> CephJson.fields(place.json("status")));
  }

  private List<CephProblem> health() throws IOException {
    return Health.of(place.json("status")).stream()
        .map(one ->
            new CephProblem(
                one.code(), one.severe() ? "error" : "warning", one.summary(), one.remedy()))
        .toList();
  }

  private Object crush() throws IOException {
    return place.ceph("osd", "crush", "dump");
  }

  private Method safety() {
    return new Method(
        Verb.GET,
        NODE + "/cmd-safety",
        "Check whether a Ceph daemon can safely be stopped or destroyed.",
        Parameters.builder()
            .required("service", Type.oneOf("osd", "mon", "mds"), "Service type")
            .required("id", Type.matching("[A-Za-z0-9_-]{1,63}"), "Service ID")
            .required("action", Type.oneOf("stop", "destroy"), "Action to check")
            .build(),
        Permission.on("/", "Sys.Audit"),
        Answering.with(CephSafety.class, this::safe));
  }

  private CephSafety safe(Call call) throws IOException {
    DaemonType kind =
        Arrays.stream(DaemonType.values())
            .filter(one -> one.word().equals(call.string("service")))
            .findFirst()
            .orElseThrow();
    var action = DaemonSafetyCheck.Action.valueOf(call.string("action").toUpperCase(Locale.ROOT));
    String typed = call.string("id");
    String id = kind == DaemonType.OSD ? Integer.toString(CephOsdMethods.number(typed)) : typed;
    var obstacle = new DaemonSafetyCheck(place).obstacle(kind, List.of(id), action);
    return new CephSafety(obstacle.isEmpty(), obstacle);
  }

  private Method begin() {
    return new Method(
        Verb.POST,
        NODE + "/init",
        "Create the cluster's initial ceph.conf.",
        Parameters.builder()
            .optional(
                "network", NETWORK, "Public network for monitors and clients, such as 10.0.3.0/24")
            .optional(
                "cluster-network", NETWORK, "Separate cluster network for traffic between OSDs")
            .optional(
                "disable_cephx",
                Type.BOOLEAN,
                "Disable cephx authentication; every host in the network then has access")
            .optional("size", Type.integer(1, 7), "Number of replicas per object (default: 3)")
            .optional(
                "min_size",
                Type.integer(1, 7),
                "Minimum number of replicas required for I/O (default: 2)")
            .noEffect("pg_bits", Type.integer(6, 14), "6", "set pg_num per pool")
            .build(),
        MAY_CHANGE,
        this::begun);
  }

  private @Nullable Object begun(Call call) throws IOException {
    new CephSetup(place)
        .begin(
            new CephSetup.Options(
                call.optional("network"),
                call.optional("cluster-network"),
                !call.flag("disable_cephx", false),
                call.integer("size", 3),
                call.integer("min_size", 2)));
    return null;
  }

  private Method install() {
    return new Method(
        Verb.POST,
        NODE + "/install",
        "Install Ceph from the distribution's packages.",
        Parameters.builder()
            .optional("version", Type.matching("[A-Za-z0-9.]{1,20}"), "Ceph release, such as reef")
            .noEffect("repository", Type.text(40), "the system's repositories are used")
            .build(),
        Permission.rootOnly(),
        call ->
            call.tasks()
                .start(
                    "cephinstall",
                    "",
                    call.user(),
                    log -> CephPackages.install(place, call.optional("version"), log))
                .toString());
  }

  private Method purge() {
    return new Method(
        Verb.POST,
        NODE + "/purge",
        "Remove the remaining Ceph data from a node that has no Ceph daemons.",
        Parameters.builder()
            .optional("logs", Type.BOOLEAN, "Also remove the logs")
            .noEffect("crash", Type.BOOLEAN, "crash reports are removed with the data")
            .build(),
        Permission.rootOnly(),
        call ->
            call.tasks()
                .start(
                    "cephpurge",
                    "",
                    call.user(),
                    log -> new CephSetup(place).purge(call.flag("logs", false), log))
                .toString());
  }

  private Method service(CephServices.Verb verb) {
    Parameters.Builder parameters =
        Parameters.builder()
            .optional(
                "service",
                SERVICE,
                "Service: ceph.target for all, a type such as osd, or one daemon such as osd.3");
    if (verb != CephServices.Verb.START) {
      parameters.optional("force", Type.BOOLEAN, "Proceed even if guest I/O would block");
    }
    String word = verb.word();
    return new Method(
        Verb.POST,
        NODE + "/" + word,
        word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1) + " Ceph's daemons.",
        parameters.build(),
        MAY_CHANGE,
        call ->
            call.tasks()
                .start(
                    "srv" + word,
                    "ceph",
                    call.user(),
                    log ->
                        new CephServices(place)
                            .act(
                                verb,
                                call.optional("service").orElse("ceph.target"),
                                call.all().containsKey("force") && call.flag("force", false),
                                log))
                .toString());
  }
}
