package org.quorate.api.unsupported;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.unsupported.EmptyMethods.Settings;
import org.quorate.cluster.unsupported.UnsupportedSettings;
import org.quorate.model.Message;

/** Software-defined networks; see {@link EmptyMethods}. */
public record SdnMethods(UnsupportedSettings settings) implements MethodSet {
  private static final String SDN = "/cluster/sdn/";
  private static final String ON_NODE = "/nodes/{node}/sdn/";
  private static final String AUDIT = "SDN.Audit";
  private static final String ALLOCATE = "SDN.Allocate";
  private static final String PENDING = "pending";
  private static final String RUNNING = "running";
  private static final Permission ANY = Permission.anyUser();
  private static final Parameters PLAIN = Parameters.none();
  private static final Parameters STAGED = staged().build();

  @Override
  public List<Method> methods() {
    EmptyMethods to = new EmptyMethods("sdn");
    index(
        to,
        "/cluster/sdn",
        "controllers",
        "dns",
        "fabrics",
        "ipams",
        "prefix-lists",
        "route-maps",
        "vnets",
        "zones");
    index(to, SDN + "fabrics", "all", "fabric", "node");
    plugins(to, "zones", "zone", KindNames.SDN_ZONE, true);
    plugins(to, "controllers", "controller", KindNames.SDN_CONTROLLER, true);
    plugins(to, "dns", "dns", KindNames.SDN_DNS_PLUGIN, false);
    plugins(to, "ipams", "ipam", KindNames.IPAM_PLUGIN, false);
    to.object(SDN + "ipams/{ipam}/status", KindNames.IPAM_PLUGIN, "ipam", PLAIN, ANY, of("ipams"));
    vnets(to);
    fabrics(to);
    routing(to);
    onNode(to);
    to.answer(
        SDN + "dry-run",
        "Show what applying the SDN configuration would change: nothing.",
        Parameters.builder().required("node", Type.NODE, "Node name").build(),
        Permission.on("/nodes/{node}", "Sys.Audit"),
        call -> settings.anySdn(),
        Map.of());
    return to.methods();
  }

  /** These two indexes, unlike the generated ones, require a privilege. */
  private static void index(EmptyMethods to, String path, String... children) {
    to.answer(
        path,
        "Directory index.",
        PLAIN,
        Permission.on(path.substring("/cluster".length()), AUDIT),
        EmptyMethods.NONE,
        Stream.of(children).map(one -> Map.of("id", one, "name", one, "subdir", one)).toList());
  }

  /** A kind whose objects have types. */
  private void plugins(
      EmptyMethods to, String kind, String variable, Message title, boolean staged) {
    Parameters.Builder filter = staged ? staged() : Parameters.builder();
    to.list(
        SDN + kind,
        title + "s",
        filter.optional("type", Type.text(64), "Only this type").build(),
        ANY,
        of(kind));
    String one = kind + "/{" + variable + "}";
    to.object(
        SDN + one,
        title,
        variable,
        staged ? STAGED : PLAIN,
        Permission.on("/sdn/" + one, ALLOCATE),
        of(kind));
  }

  private void vnets(EmptyMethods to) {
    Settings vnets = of("vnets");
    to.list(SDN + "vnets", "SDN vnets", STAGED, ANY, vnets);
    String one = SDN + "vnets/{vnet}";
    for (String below : List.of("", "/subnets", "/subnets/{subnet}")) {
      to.object(one + below, KindNames.SDN_VNET, "vnet", STAGED, ANY, vnets);
    }
    to.object(one + "/firewall", KindNames.SDN_VNET, "vnet", PLAIN, Permission.rootOnly(), vnets);
    for (String below : List.of("options", "rules", "rules/{pos}")) {
      to.object(one + "/firewall/" + below, KindNames.SDN_VNET, "vnet", PLAIN, ANY, vnets);
    }
  }

  private void fabrics(EmptyMethods to) {
    Settings fabrics = of("fabrics");
    String base = SDN + "fabrics/";
    to.answer(
        base + "all",
        "List the SDN fabrics and their nodes: none.",
        STAGED,
        ANY,
        fabrics,
        Map.of("fabrics", List.of(), "nodes", List.of()));
    to.list(base + "fabric", "SDN fabrics", STAGED, ANY, fabrics);
    to.list(base + "node", "nodes of all SDN fabrics", STAGED, ANY, fabrics);
    to.object(
        base + "fabric/{id}",
        KindNames.SDN_FABRIC,
        "id",
        PLAIN,
        Permission.anyOn("/sdn/fabrics/{id}", AUDIT, ALLOCATE),
        fabrics);
    String path = "/sdn/fabrics/{fabric_id}";
    to.object(
        base + "node/{fabric_id}",
        KindNames.SDN_FABRIC,
        "fabric_id",
        STAGED,
        Permission.on(path, AUDIT),
        fabrics);
    to.object(
        base + "node/{fabric_id}/{node_id}",
        KindNames.SDN_FABRIC,
        "fabric_id",
        PLAIN,
        Permission.anyOn(path, AUDIT, ALLOCATE)
            .and(Permission.anyOn("/nodes/{node_id}", "Sys.Audit", "Sys.Modify")),
        fabrics);
  }

  private void routing(EmptyMethods to) {
    Settings lists = of("prefix-lists");
    to.list(
        SDN + "prefix-lists",
        "SDN prefix lists",
        staged().optional("verbose", Type.BOOLEAN, "Include the entries").build(),
        ANY,
        lists);
    for (String below : List.of("", "/entries", "/entries/{url_seq}")) {
      to.object(
          SDN + "prefix-lists/{id}" + below,
          KindNames.SDN_PREFIX_LIST,
          "id",
          PLAIN,
          Permission.on("/sdn/prefix-lists/{id}", AUDIT),
          lists);
    }
    Settings maps = of("route-maps");
    to.list(SDN + "route-maps", "SDN route maps", STAGED, ANY, maps);
    to.list(SDN + "route-maps/entries", "entries of all SDN route maps", STAGED, ANY, maps);
    Permission may = Permission.anyOn("/sdn/route-maps/{route-map-id}", AUDIT, ALLOCATE);
    for (String below : List.of("", "/entry/{order}")) {
      to.object(
          SDN + "route-maps/entries/{route-map-id}" + below,
          KindNames.SDN_ROUTE_MAP,
          "route-map-id",
          STAGED,
          may,
          maps);
    }
  }

  private void onNode(EmptyMethods to) {
    Settings zones = call -> settings.sdn("zones", true);
    to.list(ON_NODE + "zones", "node's SDN zones", PLAIN, ANY, zones);
    for (String below : List.of("", "/bridges", "/content", "/ip-vrf")) {
      to.object(
          ON_NODE + "zones/{zone}" + below,
          KindNames.SDN_ZONE,
          "zone",
          PLAIN,
          Permission.on("/sdn/zones/{zone}", AUDIT),
          zones);
    }
    for (String below : List.of("", "/mac-vrf")) {
      to.object(
          ON_NODE + "vnets/{vnet}" + below,
          KindNames.SDN_VNET,
          "vnet",
          PLAIN,
          ANY,
          call -> settings.sdn("vnets", true));
    }
    for (String below : List.of("", "/interfaces", "/neighbors", "/routes")) {
      to.object(
          ON_NODE + "fabrics/{fabric}" + below,
          KindNames.SDN_FABRIC,
          "fabric",
          PLAIN,
          Permission.on("/sdn/fabrics/{fabric}", AUDIT),
          call -> settings.sdn("fabrics", true));
    }
  }

  private Settings of(String kind) {
    return call -> settings.sdn(kind, call.flag(RUNNING, false) || call.flag(PENDING, false));
  }

  private static Parameters.Builder staged() {
    return Parameters.builder()
        .optional(PENDING, Type.BOOLEAN, "Show the changes that are not applied yet")
        .optional(RUNNING, Type.BOOLEAN, "Show the applied configuration");
  }
}
