package org.quorate.api.ha;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ha.manage.config.HaGroupRow;
import org.quorate.ha.manage.config.HaGroups;
import org.quorate.ha.manage.config.HaResources;

/**
 * {@code /cluster/ha/groups}: HA groups, the predecessor of rules, which the manager converts to
 * rules.
 */
public final class HaGroupMethods implements MethodSet {
  private static final String GROUPS = "/groups";
  private static final String GROUP = GROUPS + "/{group}";
  private static final Set<String> NOT_PROPERTIES = Set.of("group", "type", "delete", "digest");

  private final HaGroups groups;

  public HaGroupMethods(HaResources resources) {
    this.groups = new HaGroups(resources);
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        HaMethod.read(
            GROUPS,
            "List the HA groups that have not been migrated to rules.",
            Parameters.none(),
            Answering.withList(HaGroupRow.class, call -> groups.list())),
        HaMethod.write(Verb.POST, GROUPS, "Create an HA group of nodes.", creation(), this::create),
        HaMethod.read(
            GROUP,
            "Get an HA group.",
            Parameters.none(),
            Answering.with(HaGroupRow.class, call -> groups.one(call.path("group")))),
        HaMethod.write(Verb.PUT, GROUP, "Change an HA group.", update(), this::change),
        HaMethod.write(Verb.DELETE, GROUP, "Remove an HA group.", Parameters.none(), this::remove));
  }

  private static Parameters creation() {
    return properties(
            Parameters.builder()
                .required("group", HaRuleMethods.ID, "HA group ID")
                .required(
                    "nodes",
                    Type.LIST,
                    "List of NODE or NODE:PRIORITY; nodes with a higher priority are preferred"))
        .optional("type", Type.oneOf(HaGroups.TYPE), "Type; always 'group'")
        .build();
  }

  private static Parameters update() {
    return properties(
            Parameters.builder()
                .optional(
                    "nodes",
                    Type.LIST,
                    "List of NODE or NODE:PRIORITY; nodes with a higher priority are preferred"))
        .optional("delete", Type.LIST, "Settings to reset to their defaults")
        .optional(
            "digest",
            Type.text(64),
            "Reject the change if the configuration no longer has this digest")
        .build();
  }

  private static Parameters.Builder properties(Parameters.Builder builder) {
    return builder
        .optional(
            "restricted", Type.BOOLEAN, "Restrict the resources to the group's nodes (default: 0)")
        .optional(
            "nofailback",
            Type.BOOLEAN,
            "Do not fail back when a node with a higher priority comes online (default: 0)")
        .optional("comment", Type.text(4096), "Comment");
  }

  private static Map<String, String> given(Call call) {
    Map<String, String> properties = new LinkedHashMap<>(call.all());
    properties.keySet().removeAll(NOT_PROPERTIES);
    properties.computeIfPresent("nodes", (key, text) -> String.join(",", call.list(key)));
    return properties;
  }

  private @Nullable Object create(Call call) {
    groups.create(call.string("group"), given(call));
    return null;
  }

  private @Nullable Object change(Call call) {
    groups.change(call.path("group"), given(call), call.list("delete"), call.optional("digest"));
    return null;
  }

  private @Nullable Object remove(Call call) {
    groups.remove(call.path("group"));
    return null;
  }
}
