package org.quorate.api.acme;

import java.io.IOException;
import java.util.HashMap;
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
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.acme.AcmeChallengeType;
import org.quorate.cluster.acme.challenge.DnsHooks;
import org.quorate.cluster.acme.config.AcmePlugin;
import org.quorate.cluster.acme.config.AcmePluginRow;
import org.quorate.cluster.acme.config.ConfigId;
import org.quorate.cluster.acme.config.PluginEditor;

/** The plugins that answer ACME challenges. Only root@pam is shown the values of their data. */
public record AcmePluginMethods(PluginEditor plugins, DnsHooks hooks) implements MethodSet {
  private static final String ALL = "/cluster/acme/plugins";
  private static final String ONE = ALL + "/{id}";
  private static final Type TYPE = Type.oneOf(AcmePlugin.DNS, AcmePlugin.STANDALONE);
  private static final Type NAME = Type.matching(ConfigId.PATTERN);

  @Override
  public List<Method> methods() {
    Permission modify = Permission.on("/", "Sys.Modify");
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "List the ACME plugins.",
            Parameters.builder().optional("type", TYPE, "Only list plugins of this type").build(),
            modify,
            Answering.withList(AcmePluginRow.class, this::list)),
        new Method(
                Verb.POST,
                ALL,
                "Add an ACME plugin.",
                options()
                    .required("id", NAME, "Name of the plugin")
                    .required(
                        "type", TYPE, "Challenge type: dns for dns-01, standalone for http-01")
                    .build(),
                modify,
                this::add)
            .changing(ChangeScope.CLUSTER),
        new Method(
            Verb.GET,
            ONE,
            "Get an ACME plugin.",
            Parameters.none(),
            modify,
            Answering.with(
                AcmePluginRow.class, call -> plugins.read().row(call.path("id"), call.isRoot()))),
        new Method(
                Verb.PUT,
                ONE,
                "Change an ACME plugin.",
                options()
                    .optional("delete", Type.LIST, "Settings to reset to their defaults")
                    .optional(
                        "digest",
                        Type.text(64),
                        "Reject the change if the file no longer has this digest")
                    .build(),
                modify,
                this::update)
            .changing(ChangeScope.CLUSTER),
        new Method(
                Verb.DELETE, ONE, "Remove an ACME plugin.", Parameters.none(), modify, this::remove)
            .changing(ChangeScope.CLUSTER),
        new Method(
            Verb.GET,
            "/cluster/acme/challenge-schema",
            "List the DNS APIs that this node can use.",
            Parameters.none(),
            Permission.anyUser(),
            Answering.withList(AcmeChallengeType.class, call -> AcmeChallengeType.all(hooks))));
  }

  private static Parameters.Builder options() {
    return Parameters.builder()
        .optional(
            "api", NAME, "DNS API: nsupdate, or the name of a hook in /etc/quorate/acme-hooks")
        .optional(
            "data",
            Type.text(32 * 1024),
            "The API's variables as KEY=value lines: in base64, or for pvenode in a file")
        .optional("disable", Type.BOOLEAN, "Disable the plugin")
        .optional("nodes", Type.LIST, "Nodes that may use the plugin (default: all)")
        .optional(
            "validation-delay",
            Type.integer(0, AcmePlugin.DELAY_MAX_SECONDS),
            "Seconds to wait for the TXT record to propagate (default: 30)");
  }

  private static Map<String, String> given(Call call) {
    Map<String, String> options = new HashMap<>(call.all());
    options.keySet().removeAll(Set.of("id", "type", "delete", "digest"));
    options.computeIfPresent("nodes", (key, _) -> String.join(",", call.list(key)));
    return options;
  }

  private List<AcmePluginRow> list(Call call) throws IOException {
    return plugins.read().rows(call.isRoot()).stream()
        .filter(row -> call.optional("type").map(row.type()::equals).orElse(true))
        .toList();
  }

  private @Nullable Object add(Call call) {
    plugins.add(call.string("type"), call.string("id"), given(call));
    return null;
  }

  private @Nullable Object update(Call call) {
    plugins.update(call.path("id"), given(call), call.list("delete"), call.optional("digest"));
    return null;
  }

  private @Nullable Object remove(Call call) {
    plugins.remove(call.path("id"));
    return null;
  }
}
