package org.quorate.api.options;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.OptionView;
import org.quorate.cluster.acme.config.AcmeOptions;
import org.quorate.cluster.options.OptionStore;
import org.quorate.model.Message;
import org.quorate.model.json.OptionValue;
import tools.jackson.core.type.TypeReference;

/** {@code /cluster/options} in datacenter.cfg, and {@code /nodes/{node}/config}. */
public final class OptionMethods implements MethodSet {
  private static final String CLUSTER = "/cluster/options";
  private static final String NODE = "/nodes/{node}/config";
  private static final Type LINE = Type.text(1024);
  private static final Type DESCRIPTION = Type.text(64 * 1024);
  private static final String[] PLACE = {"latitude", "longitude", "name"};
  private static final TypeReference<Map<String, OptionValue>> OPTIONS = new TypeReference<>() {};

  private final OptionParameters cluster;
  private final OptionParameters node;

  public OptionMethods(OptionStore store) {
    cluster =
        new OptionParameters(OptionView.DATACENTER, store)
            .text(
                "bwlimit",
                "Bandwidth limits in KiB/s per operation, such as default=100000,migration=50000",
                "default",
                "clone",
                "migration",
                "move",
                "restore")
            .plain("consent-text", DESCRIPTION, "Consent text shown before login")
            .plain(
                "console", Type.oneOf("applet", "vv", "html5", "xtermjs"), "Default console viewer")
            .parts(
                "crs",
                "Cluster resource scheduling settings of the HA manager",
                "ha",
                "ha-rebalance-on-start",
                "ha-auto-rebalance",
                "ha-auto-rebalance-hold-duration",
                "ha-auto-rebalance-margin",
                "ha-auto-rebalance-method",
                "ha-auto-rebalance-threshold")
            .plain("description", DESCRIPTION, "Notes about the cluster")
            .plain("email_from", LINE, "Sender address for email")
            .plain("fencing", Type.oneOf("watchdog", "hardware", "both"), "Fencing mode")
            .parts(
                "ha",
                "HA settings: the node shutdown policy, such as shutdown_policy=migrate",
                "shutdown_policy")
            .plain("http_proxy", LINE, "HTTP proxy for downloads")
            .plain(
                "keyboard",
                Type.matching("[a-z]{2}(-[a-z]{2})?"),
                "Default keyboard layout of VNC consoles")
            .plain(
                "language",
                Type.matching("[a-z]{2,3}(_[A-Z]{2})?"),
                "Default language of the web console")
            .parts(
                "location",
                "Location of the cluster: latitude=DEGREES,longitude=DEGREES,name=TEXT",
                PLACE)
            .plain(
                "mac_prefix",
                Type.matching("(?i)[0-9a-f][02468ace](:[0-9a-f]{2}){0,4}:?"),
                "Prefix of generated MAC addresses")
            .plain(
                "max_workers",
                Type.integer(1, 64),
                "Maximum number of guests that a bulk action processes in parallel")
            .parts(
                "migration",
                "Migration type and network, such as type=secure,network=10.0.2.0/24",
                "type",
                "network")
            .plain("migration_unsecure", Type.BOOLEAN, "Deprecated alias of migration=insecure")
            .parts(
                "next-id",
                "Range of VMIDs for new guests, such as lower=1000,upper=2000",
                "lower",
                "upper")
            .parts(
                "notify",
                "Notification settings",
                "fencing",
                "package-updates",
                "replication",
                "target-fencing",
                "target-package-updates",
                "target-replication")
            .plain("registered-tags", LINE, "Tags that only privileged users may set")
            .parts(
                "replication",
                "Replication type and network, such as type=secure,network=10.0.2.0/24",
                "type",
                "network")
            .parts(
                "tag-style",
                "Tag display style",
                "shape",
                "color-map",
                "ordering",
                "case-sensitive")
            .parts("u2f", "U2F settings (deprecated)", "appid", "origin")
            .parts(
                "user-tag-access",
                "Tags that users are allowed to set",
                "user-allow",
                "user-allow-list")
            .parts(
                "webauthn",
                "WebAuthn settings, such as id=example.org",
                "rp",
                "id",
                "origin",
                "allow-subdomains");
    node =
        new OptionParameters(OptionView.NODE, store)
            .plain(
                "ballooning-target",
                Type.integer(0, 100),
                "Host memory usage that automatic ballooning aims for, in percent")
            .plain("description", DESCRIPTION, "Notes about the node")
            .parts(
                "location",
                "Location of the node: latitude=DEGREES,longitude=DEGREES,name=TEXT",
                PLACE)
            .plain(
                "startall-onboot-delay",
                Type.integer(0, 300),
                "Delay in seconds before the first guest starts at boot")
            .text(
                "wakeonlan",
                "Wake-on-LAN settings: mac=MAC[,bind-interface=NAME][,broadcast-address=IP]",
                "mac",
                "bind-interface",
                "broadcast-address")
            .family(
                AcmeOptions.KEYS,
                "ACME settings: acme is account=NAME[,domains=DOMAIN;...], and acmedomainN is"
                    + " DOMAIN[,plugin=ID][,alias=DOMAIN]",
                AcmeOptions::problem);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            CLUSTER,
            "Get the datacenter options that differ from their defaults.",
            Parameters.none(),
            Permission.partial(
                "the options console, keyboard, language and tag-style, or all options if the caller"
                    + " has Sys.Audit on /"),
            Answering.with(OPTIONS, this::datacenter)),
        new Method(
            Verb.PUT,
            CLUSTER,
            "Set datacenter options.",
            cluster.changes(),
            Permission.on("/", "Sys.Modify"),
            call -> cluster.change(call, OptionStore.DATACENTER)),
        new Method(
            Verb.GET,
            NODE,
            "A node's options.",
            Parameters.builder()
                .optional("property", Type.text(64), "Only return this option")
                .build(),
            Permission.on("/", "Sys.Audit"),
            Answering.with(OPTIONS, this::ofNode)),
        new Method(
            Verb.PUT,
            NODE,
            "Change a node's options.",
            node.changes(),
            Permission.on("/", "Sys.Modify"),
            call -> node.change(call, OptionStore.pathOf(call.node()))));
  }

  /** Every user may read the options that the login window and consoles need. */
  private Map<String, OptionValue> datacenter(Call call) throws IOException {
    Map<String, OptionValue> all = cluster.read(call, OptionStore.DATACENTER);
    if (!call.may("/", "Sys.Audit")) {
      all.keySet().retainAll(List.of("console", "keyboard", "language", "tag-style"));
    }
    return all;
  }

  private Map<String, OptionValue> ofNode(Call call) throws IOException {
    Map<String, OptionValue> all = node.read(call, OptionStore.pathOf(call.node()));
    String only = call.optional("property").orElse("all");
    if (!only.equals("all")) {
      if (!node.has(only)) {
        throw ApiException.parameter(
            "property", Message.of("cluster.option.unknown", "unknown option '{name}'", only));
      }
      all.keySet().retainAll(List.of(only, "digest"));
    }
    return all;
  }
}
