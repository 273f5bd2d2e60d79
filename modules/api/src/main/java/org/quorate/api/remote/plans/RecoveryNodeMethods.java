package org.quorate.api.remote.plans;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.remote.link.TunnelOffers;
import org.quorate.guest.network.IsolatedBridges;
import org.quorate.guest.network.IsolatedClient;
import org.quorate.guest.network.IsolatedLinks;
import org.quorate.ha.readiness.Probe;
import org.quorate.ha.readiness.network.DirectProbe;
import org.quorate.ha.readiness.network.GuestProbes;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.remote.plan.PlanGuests;
import org.quorate.tree.remote.Tunnels;

/** What a run of a recovery plan asks of each node: isolated networks and readiness checks. */
public final class RecoveryNodeMethods implements MethodSet {
  static final String NETWORKS = "/quorate/recovery/networks";
  static final String LINK = "/quorate/recovery/link";
  static final String PROBE = "/quorate/recovery/probe";

  private static final String NODE = "/nodes/{node}";
  private static final int NETWORKS_MAX = 256;
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private final ClusterGuests guests;
  private final IsolatedLinks links;
  private final Tunnels.Offer offer;

  public RecoveryNodeMethods(ClusterGuests guests, IsolatedLinks links, TunnelOffers tunnels) {
    this.guests = guests;
    this.links = links;
    offer = tunnels.offerToNodes(links::serve);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            NODE + NETWORKS + "/{test}",
            "Create the isolated networks of a recovery plan's test.",
            Parameters.builder()
                .required("count", Type.integer(0, NETWORKS_MAX), "Number of networks")
                .required("nodes", Type.LIST, "The nodes that they span")
                .build(),
            Permission.rootOnly(),
            this::create),
        new Method(
            Verb.DELETE,
            NODE + NETWORKS + "/{test}",
            "Remove the isolated networks of a recovery plan's test.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> {
              links.remove(bridges(call));
              return null;
            }),
        new Method(
            Verb.POST,
            NODE + LINK,
            "For another node: get the ticket of the tunnel that joins the networks of tests.",
            Parameters.none(),
            Permission.rootOnly(),
            _ -> offer.ticket().reveal()),
        new Method(
            Verb.POST,
            NODE + PROBE + "/{vmid}",
            "Run a readiness check of a recovery plan once; it fails unless the guest passes.",
            Parameters.builder()
                .required(
                    "check", Type.text(Probe.TEXT_MAX), "agent, tcp:HOST:PORT or http://HOST/PATH")
                .optional(
                    "isolated", Type.BOOLEAN, "Connect from inside the guest's isolated networks")
                .optional("taken", Type.LIST, "Addresses that the check must not use as its own")
                .optional("resolve", Type.BOOLEAN, "Look up a host name for an isolated check")
                .build(),
            Permission.rootOnly(),
            this::probe));
  }

  private static IsolatedBridges bridges(Call call) {
    if (!call.path("test").matches("[0-9a-f]{12}")) {
      throw ApiException.parameter(
          "test", Message.of("recovery.invalid-test", "this is not the ID of a test"));
    }
    return new IsolatedBridges(call.path("test"));
  }

  private @Nullable Object create(Call call) throws IOException, InterruptedException {
    links.create(
        bridges(call),
        call.integer("count", 0),
        call.list("nodes").stream().map(NodeName::new).toList());
    return null;
  }

  private @Nullable Object probe(Call call) throws InterruptedException, IOException {
    PlanGuests.Guest guest = guests.get(call.vmid());
    Probe probe = Probe.parse(call.string("check"));
    Optional<String> host = DirectProbe.host(probe);
    try {
      if (host.isPresent() && call.flag("isolated", false)) {
        probeCopy(call, guest, probe, host.get());
        return null;
      }
      try (GuestProbes probes =
          new GuestProbes((_, limit) ->
              guests
                  .nodes()
                  .call(
                      Verb.POST,
                      guest.node(),
                      "/qemu/" + guest.vmid() + "/agent/ping",
                      Map.of("timeout", Long.toString(limit.toSeconds()))))) {
        if (!probes.look(guest.type().service(guest.vmid()), probe, LIMIT)) {
          throw DirectProbe.unexpected();
        }
      }
      return null;
    } catch (IOException notReady) {
      throw new Refused(ErrorText.message(notReady), notReady); // not worth a line in the log
    }
  }

  /** Which of the copy's networks has the address is not known. */
  private static void probeCopy(Call call, PlanGuests.Guest copy, Probe probe, String host)
      throws IOException, InterruptedException {
    if (literal(host).isEmpty() && !call.flag("resolve", false)) {
      throw new Refused(
          Message.of(
              "recovery.name-not-allowed",
              "this cluster does not look up host names for the remote: use an IP address in the check"));
    }
    InetAddress server = InetAddress.getByName(host);
    Set<InetAddress> taken =
        call.list("taken").stream()
            .flatMap(other -> literal(other).stream())
            .collect(Collectors.toSet());
    List<String> bridges =
        copy.config().settings().entrySet().stream()
            .filter(option -> option.getKey().matches("net[0-9]+"))
            .flatMap(
                option -> PropertyString.parse(option.getValue(), "model").get("bridge").stream())
            .filter(IsolatedBridges::isOne)
            .distinct()
            .toList();
    DirectProbe direct = new DirectProbe(probe);
    IOException failure =
        new ExplainedIOException(
            Message.of("recovery.no-network", "the copy has no device on a test network"));
    for (String bridge : bridges) {
      try {
        IsolatedClient.run(bridge, server, taken, () -> direct.require(server));
        return;
      } catch (IOException notHere) {
        failure = notHere;
      }
    }
    throw failure;
  }

  private static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException name) {
      return Optional.empty();
    }
  }
}
