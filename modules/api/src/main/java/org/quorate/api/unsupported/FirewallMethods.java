package org.quorate.api.unsupported;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.unsupported.EmptyMethods.Settings;
import org.quorate.cluster.unsupported.UnsupportedSettings;
import org.quorate.model.GuestType;

/** The firewalls of the cluster, the nodes and the guests; see {@link EmptyMethods}. */
public record FirewallMethods(UnsupportedSettings settings) implements MethodSet {
  private static final String CLUSTER_FILE = "firewall/cluster.fw";
  private static final Parameters PLAIN = Parameters.none();

  /** Names the firewall file that a call asks for. */
  @FunctionalInterface
  private interface File {
    String of(Call call) throws IOException;
  }

  @Override
  public List<Method> methods() {
    EmptyMethods to = new EmptyMethods("firewall");
    cluster(to);
    String node = "/nodes/{node}/firewall";
    rules(
        to,
        node,
        Permission.on("/nodes/{node}", "Sys.Audit"),
        call -> "nodes/" + call.node() + "/host.fw");
    log(to, node, Permission.on("/nodes/{node}", "Sys.Syslog"));
    guest(to, "qemu", GuestType.VM);
    guest(to, "lxc", GuestType.CONTAINER);
    return to.methods();
  }

  private void cluster(EmptyMethods to) {
    String base = "/cluster/firewall";
    Permission may = Permission.on("/", "Sys.Audit");
    File file = call -> CLUSTER_FILE;
    rules(to, base, may, file);
    addresses(to, base, may, file);
    Settings groups = section(file, "group");
    to.list(base + "/groups", "security groups", PLAIN, Permission.anyUser(), groups);
    for (String path : List.of("/groups/{group}", "/groups/{group}/{pos}")) {
      to.object(base + path, KindNames.SECURITY_GROUP, "group", PLAIN, may, groups);
    }
    to.list(base + "/macros", "firewall macros", PLAIN, Permission.anyUser(), EmptyMethods.NONE);
  }

  private void guest(EmptyMethods to, String segment, GuestType type) {
    String base = "/nodes/{node}/" + segment + "/{vmid}/firewall";
    Permission may = Permission.on("/vms/{vmid}", "VM.Audit");
    File file = call -> settings.firewallFile(type, call.vmid());
    rules(to, base, may, file);
    addresses(to, base, may, file);
    log(to, base, Permission.on("/vms/{vmid}", "VM.Console"));
  }

  private void rules(EmptyMethods to, String base, Permission may, File file) {
    to.answer(
        base + "/options",
        "Get the firewall options: none.",
        PLAIN,
        may,
        section(file, "options"),
        Map.of());
    Settings rules = section(file, "rules");
    to.list(base + "/rules", "firewall rules", PLAIN, may, rules);
    to.object(base + "/rules/{pos}", KindNames.FIREWALL_RULE, "pos", PLAIN, may, rules);
  }

  private void addresses(EmptyMethods to, String base, Permission may, File file) {
    Settings aliases = section(file, "aliases");
    to.list(base + "/aliases", "firewall aliases", PLAIN, may, aliases);
    to.object(base + "/aliases/{name}", KindNames.ALIAS, "name", PLAIN, may, aliases);
    Settings sets = section(file, "ipset");
    to.list(base + "/ipset", "IP sets", PLAIN, may, sets);
    for (String path : List.of("/ipset/{name}", "/ipset/{name}/{cidr}")) {
      to.object(base + path, KindNames.IP_SET, "name", PLAIN, may, sets);
    }
    to.list(
        base + "/refs",
        "aliases and IP sets that rules can use",
        Parameters.builder()
            .optional("type", Type.oneOf("alias", "ipset"), "Only this kind")
            .build(),
        may,
        call -> references(file.of(call), call.optional("type")));
  }

  /** A guest's rules can also use the cluster's aliases and IP sets. */
  private Optional<String> references(String own, Optional<String> type) throws IOException {
    List<String> sections =
        type.map(one -> List.of(one.equals("alias") ? "aliases" : one))
            .orElse(List.of("aliases", "ipset"));
    for (String file : List.of(own, CLUSTER_FILE)) {
      for (String section : sections) {
        if (settings.firewall(file, section).isPresent()) {
          return Optional.of(file);
        }
      }
    }
    return Optional.empty();
  }

  private static void log(EmptyMethods to, String base, Permission may) {
    Type number = Type.integer(0, Long.MAX_VALUE);
    to.answer(
        base + "/log",
        "Read the firewall log, which is empty.",
        Parameters.builder()
            .optional("start", number, "Number of lines to skip")
            .optional("limit", number, "Maximum number of lines")
            .optional("since", number, "Earliest time, in seconds since the epoch")
            .optional("until", number, "Latest time, in seconds since the epoch")
            .build(),
        may,
        EmptyMethods.NONE,
        new Page(List.of(), 0));
  }

  private Settings section(File file, String section) {
    return call -> settings.firewall(file.of(call), section);
  }
}
