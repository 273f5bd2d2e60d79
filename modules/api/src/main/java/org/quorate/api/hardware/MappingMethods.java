package org.quorate.api.hardware;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.access.acl.RemovedObjects;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Caller;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.hardware.MappingKind;
import org.quorate.host.hardware.ResourceMapping;
import org.quorate.host.hardware.ResourceMapping.MappingFault;
import org.quorate.host.hardware.ResourceMappings;
import org.quorate.model.NodeName;
import org.quorate.model.json.JsonData;

/**
 * {@code /cluster/mapping}: resource mappings, which name a device or directory on each node so
 * that a guest finds it wherever it starts.
 */
public final class MappingMethods implements MethodSet {
  private static final String[] SEES = {"Mapping.Audit", "Mapping.Use", "Mapping.Modify"};
  private static final Type NAME = Type.matching("[A-Za-z][A-Za-z0-9_-]{1,63}");
  private static final Type NOTES = Type.matching("[^\\p{Cntrl}]{0,4096}");
  private static final String CHECKED = "check-node";

  private final RemovedObjects permissions;
  private final ResourceMappings mappings;
  private final NodeName self;
  private final NodeForwarder others;

  public MappingMethods(
      RemovedObjects permissions, ResourceMappings mappings, NodeName self, NodeForwarder others) {
    this.permissions = permissions;
    this.mappings = mappings;
    this.self = self;
    this.others = others;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    for (MappingKind kind : MappingKind.values()) {
      methods.addAll(methods(kind));
    }
    return methods;
  }

  private List<Method> methods(MappingKind kind) {
    String all = "/cluster/mapping/" + kind.word();
    String one = all + "/{id}";
    String access = "/mapping/" + kind.word();
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            all,
            "List the resource mappings for " + kind.things() + ".",
            Parameters.builder()
                .optional(
                    CHECKED, Type.NODE, "Also check the mappings against this node's hardware")
                .build(),
            Permission.rows(access + "/{id}", SEES),
            Answering.withList(ResourceMapping.class, call -> list(kind, call))),
        new Method(
            Verb.POST,
            all,
            "Create a resource mapping for " + kind.things() + ".",
            options(
                    kind,
                    Parameters.builder()
                        .required("id", NAME, "Mapping ID")
                        .required("map", Type.LIST, kind.form().text()))
                .build(),
            Permission.on(access, "Mapping.Modify"),
            call -> create(kind, call)),
        new Method(
            Verb.GET,
            one,
            "Get a resource mapping.",
            Parameters.none(),
            Permission.anyOn(access + "/{id}", SEES),
            Answering.with(ResourceMapping.class, call -> mappings.get(kind, call.path("id")))),
        new Method(
            Verb.PUT,
            one,
            "Update a resource mapping.",
            options(kind, Parameters.builder().optional("map", Type.LIST, kind.form().text()))
                .optional("delete", Type.LIST, "Settings to reset to their defaults")
                .optional(
                    "digest",
                    Type.text(64),
                    "Reject the change if the configuration no longer has this digest")
                .build(),
            Permission.on(access + "/{id}", "Mapping.Modify"),
            call -> change(kind, call)),
        new Method(
            Verb.DELETE,
            one,
            "Delete a resource mapping.",
            Parameters.none(),
            Permission.on(access, "Mapping.Modify"),
            call -> delete(kind, call.path("id"))));
  }

  private static Parameters.Builder options(MappingKind kind, Parameters.Builder to) {
    Parameters.Builder all = to.optional("description", NOTES, "Description of the mapping");
    return kind == MappingKind.PCI
        ? all.optional("mdev", Type.BOOLEAN, "The devices provide mediated devices")
            .optional("live-migration-capable", Type.BOOLEAN, "The devices support live migration")
        : all;
  }

  /** Another node's check results for its devices, by name. */
  private Map<String, List<MappingFault>> askedFor(MappingKind kind, NodeName node) {
    Map<String, List<MappingFault>> lacks = new LinkedHashMap<>();
    Request same =
        new Request(
            Verb.GET,
            "/cluster/mapping/" + kind.word(),
            Map.of(CHECKED, node.value()),
            Caller.LOCAL_ROOT);
    if (others.ask(node, same) instanceof List<?> rows) {
      JsonData.readList(rows, ResourceMapping.class)
          .forEach(row -> lacks.put(row.id(), row.faults()));
    }
    return lacks;
  }

  private List<ResourceMapping> list(MappingKind kind, Call call) throws IOException {
    Optional<NodeName> checked = call.optional(CHECKED).map(NodeName::new);
    if (checked.isEmpty()) {
      return mappings.list(kind);
    }
    if (checked.get().equals(self)) {
      return mappings.check(kind, self);
    }
    Map<String, List<MappingFault>> lacks = askedFor(kind, checked.get());
    return mappings.list(kind).stream()
        .map(row -> row.checked(kind, lacks.getOrDefault(row.id(), List.of())))
        .toList();
  }

  private @Nullable Object create(MappingKind kind, Call call) {
    mappings.create(kind, call.string("id"), call.all());
    return null;
  }

  private @Nullable Object change(MappingKind kind, Call call) {
    mappings.update(
        kind, call.path("id"), call.all(), call.list("delete"), call.optional("digest"));
    return null;
  }

  /** The permissions go first, so that a failure leaves none to the next mapping of that name. */
  private @Nullable Object delete(MappingKind kind, String id) throws IOException {
    var exists = mappings.get(kind, id);
    permissions.revoke("/mapping/" + kind.word() + "/" + id);
    mappings.delete(kind, id);
    return null;
  }
}
