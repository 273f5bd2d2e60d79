package org.quorate.api.options;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.OptionView;
import org.quorate.cluster.options.OptionStore;

/** {@code /cluster/options} in datacenter.cfg, and {@code /nodes/{node}/config}. */
public final class OptionMethods implements MethodSet {
  private static final String CLUSTER = "/cluster/options";
  private static final String NODE = "/nodes/{node}/config";
  private static final Type LINE = Type.text(1024);
  private static final Type DESCRIPTION = Type.text(64 * 1024);
  private static final String[] PLACE = {"latitude", "longitude", "name"};

  private final OptionParameters cluster;
  private final OptionParameters node;

  public OptionMethods(OptionStore store) {
    cluster =
        new OptionParameters(OptionView.DATACENTER, store)
            .text("bwlimit", "Limits in KiB/s", "default", "clone", "migration", "move", "restore")
            .plain("consent-text", DESCRIPTION, "Shown before a login")
            .plain(
                "console",
                Type.oneOf("applet", "vv", "html5", "xtermjs"),
                "How clients open consoles")
            .parts(
                "crs",
                "How the HA manager spreads services",
                "ha",
                "ha-rebalance-on-start",
                "ha-auto-rebalance",
                "ha-auto-rebalance-hold-duration",
                "ha-auto-rebalance-margin",
                "ha-auto-rebalance-method",
                "ha-auto-rebalance-threshold")
            .plain("description", DESCRIPTION, "Notes about the cluster")
            .plain("email_from", LINE, "The sender of mails")
            .plain("fencing", Type.oneOf("watchdog", "hardware", "both"), "How lost nodes end")
            .parts("ha", "What a node's shutdown means for its services", "shutdown_policy")
            .plain("http_proxy", LINE, "For downloads")
            .plain("keyboard", Type.matching("[a-z]{2}(-[a-z]{2})?"), "The layout of consoles")
            .plain("language", Type.matching("[a-z]{2,3}(_[A-Z]{2})?"), "Of the console")
            .parts("location", "Where the cluster stands", PLACE)
            .plain(
                "mac_prefix",
                Type.matching("(?i)[0-9a-f][02468ace](:[0-9a-f]{2}){0,4}:?"),
                "The beginning of new network cards' addresses")
            .plain("max_workers", Type.integer(1, 64), "Guests that start or end at once")
            .parts("migration", "How and where memory travels", "type", "network")
            .plain("migration_unsecure", Type.BOOLEAN, "An older name of migration=insecure")
            .parts("next-id", "The numbers of new guests", "lower", "upper")
            .parts(
                "notify",
                "What is told to whom",
                "fencing",
                "package-updates",
                "replication",
                "target-fencing",
                "target-package-updates",
                "target-replication")
            .plain("registered-tags", LINE, "Tags that not everyone may give")
            .parts("replication", "How and where copies travel", "type", "network")
            .parts("tag-style", "How tags look", "shape", "color-map", "ordering", "case-sensitive")
            .parts("u2f", "An older second factor", "appid", "origin")
            .parts("user-tag-access", "Who may give which tags", "user-allow", "user-allow-list")
            .parts("webauthn", "A second factor", "rp", "id", "origin", "allow-subdomains");
    node =
        new OptionParameters(OptionView.NODE, store)
            .plain("ballooning-target", Type.integer(0, 100), "Percent of memory to be used")
            .plain("description", DESCRIPTION, "Notes about the node")
            .parts("location", "Where the node stands", PLACE)
            .plain(
                "startall-onboot-delay",
                Type.integer(0, 300),
                "Seconds before the first guest starts")
            .text("wakeonlan", "How to wake it", "mac", "bind-interface", "broadcast-address")
            .kept("acme(domain[0-9])?", "Certificates by ACME; kept, not used");
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            CLUSTER,
            "The cluster's options that differ from their defaults.",
            Parameters.none(),
            Permission.partial(
                "console, keyboard, language and tag-style; all with Sys.Audit on /"),
            this::datacenter),
        new Method(
            Verb.PUT,
            CLUSTER,
            "Change the cluster's options.",
            cluster.changes(),
            Permission.on("/", "Sys.Modify"),
            call -> cluster.change(call, OptionStore.DATACENTER)),
        new Method(
            Verb.GET,
            NODE,
            "A node's options.",
            Parameters.builder().optional("property", Type.text(64), "Only this one").build(),
            Permission.on("/", "Sys.Audit"),
            this::ofNode),
        new Method(
            Verb.PUT,
            NODE,
            "Change a node's options.",
            node.changes(),
            Permission.on("/", "Sys.Modify"),
            call -> node.change(call, OptionStore.pathOf(call.node()))));
  }

  /** Every user may read the options that the login window and consoles need. */
  private Object datacenter(Call call) throws IOException {
    Map<String, Object> all = cluster.read(call, OptionStore.DATACENTER);
    if (!call.may("/", "Sys.Audit")) {
      all.keySet().retainAll(List.of("console", "keyboard", "language", "tag-style"));
    }
    return all;
  }

  private Object ofNode(Call call) throws IOException {
    Map<String, Object> all = node.read(call, OptionStore.pathOf(call.node()));
    String only = call.optional("property").orElse("all");
    if (!only.equals("all")) {
      if (!node.has(only)) {
        throw ApiException.parameter("property", "there is no option '" + only + "'");
      }
      all.keySet().retainAll(List.of(only, "digest"));
    }
    return all;
  }
}
