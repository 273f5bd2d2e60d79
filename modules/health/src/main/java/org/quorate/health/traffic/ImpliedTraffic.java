package org.quorate.health.traffic;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.cluster.acme.AcmeNode;
import org.quorate.cluster.acme.config.AcmeDomain;
import org.quorate.cluster.acme.config.AcmePlugin;
import org.quorate.firewall.required.ImpliedConnection;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Service;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ServerPorts;
import org.quorate.remote.pairing.Pairing;
import org.quorate.remote.pairing.RemoteOptions;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.RemoteName;

/**
 * The connections of configured features that have no exception in the firewall. A setting that is
 * invalid implies none.
 */
public record ImpliedTraffic(Tree tree) implements ImpliedConnection.Source {

  private static final int API = org.quorate.remote.pairing.PeerAddress.DEFAULT_PORT;
  private static final int HTTP = 80;
  private static final int HTTPS = 443;

  @Override
  public List<ImpliedConnection> of(NodeName node) throws IOException {
    List<ImpliedConnection> all = new ArrayList<>();
    for (Section remote : sections(Pairing.FILE)) {
      all.addAll(ofRemote(remote));
    }
    all.addAll(ofAcme(node));
    for (Section server : sections("status.cfg")) {
      ofMetricServer(server).ifPresent(all::add);
    }
    for (Section realm : sections("domains.cfg")) {
      all.addAll(ofRealm(realm));
    }
    for (Section target : sections("notifications.cfg")) {
      ofTarget(target).ifPresent(all::add);
    }
    return all;
  }

  private List<Section> sections(String file) throws IOException {
    return SectionConfig.parse(tree.read(file).orElse("")).sections().stream()
        .filter(section -> !section.get("disable").filter(Flag::isOn).isPresent())
        .toList();
  }

  private static List<ImpliedConnection> ofRemote(Section section) {
    List<ImpliedConnection> all = new ArrayList<>();
    try {
      Pairing pairing = new Pairing(new RemoteName(section.id()), section);
      Message from =
          Message.of(
              "firewall.purpose.from-remote", "the requests of remote '{remote}'", section.id());
      Message to =
          Message.of(
              "firewall.purpose.to-remote", "the requests to remote '{remote}'", section.id());
      Optional<String> addresses = section.get(RemoteOptions.ADDRESSES);
      if (addresses.isEmpty()) {
        return pairing.account().isEmpty() ? all : List.of(tcp(from, Direction.IN, "", API));
      }
      for (var address : org.quorate.remote.pairing.PeerAddress.parseAll(addresses.get(), API)) {
        all.add(tcp(to, Direction.OUT, address.host(), address.port()));
        if (pairing.account().isPresent()) {
          all.add(tcp(from, Direction.IN, address.host(), API));
        }
      }
    } catch (InvalidInput invalid) {
      return List.of();
    }
    return all;
  }

  private List<ImpliedConnection> ofAcme(NodeName node) throws IOException {
    List<AcmeDomain> domains;
    try {
      domains = new AcmeNode(tree, node).options().domains();
    } catch (InvalidInput invalid) {
      return List.of();
    }
    List<ImpliedConnection> all = new ArrayList<>();
    for (AcmeDomain domain : domains) {
      if (domain.plugin().equals(AcmePlugin.STANDALONE)) {
        Message purpose =
            Message.of(
                "firewall.purpose.http-01", "the ACME validation of '{domain}'", domain.name());
        all.add(
            new ImpliedConnection(
                purpose, Direction.IN, Optional.empty(), true, Service.TCP, HTTP));
      }
    }
    if (!domains.isEmpty()) {
      all.add(
          tcp(
              Message.of("firewall.purpose.acme", "the requests to the ACME server"),
              Direction.OUT,
              "",
              HTTPS));
    }
    return all;
  }

  private static Optional<ImpliedConnection> ofMetricServer(Section server) {
    String protocol =
        server
            .get("influxdbproto")
            .or(() -> server.get("proto"))
            .orElse(server.type().matches("graphite|influxdb") ? "udp" : "tcp");
    return port(server, "port")
        .map(port ->
            new ImpliedConnection(
                Message.of("firewall.purpose.metrics", "metric server '{id}'", server.id()),
                Direction.OUT,
                server.get("server").flatMap(Address::parse),
                false,
                protocol.equals("udp") ? Service.UDP : Service.TCP,
                port));
  }

  private static List<ImpliedConnection> ofRealm(Section realm) {
    Message purpose =
        Message.of("firewall.purpose.realm", "the logins of realm '{id}'", realm.id());
    boolean tls =
        realm
            .get("mode")
            .map("ldaps"::equals)
            .orElse(realm.get("secure").filter(Flag::isOn).isPresent());
    int port = port(realm, "port").orElse(tls ? 636 : 389);
    List<ImpliedConnection> all = new ArrayList<>();
    for (String key : List.of("server1", "server2")) {
      realm.get(key).ifPresent(host -> all.add(tcp(purpose, Direction.OUT, host, port)));
    }
    realm.get("issuer-url").flatMap(url -> ofUrl(purpose, url)).ifPresent(all::add);
    return all;
  }

  private static Optional<ImpliedConnection> ofTarget(Section target) {
    Message purpose =
        Message.of("firewall.purpose.notifications", "notification target '{id}'", target.id());
    if (!target.type().equals("smtp")) {
      return target.get("url").or(() -> target.get("server")).flatMap(url -> ofUrl(purpose, url));
    }
    int usual =
        switch (target.get("mode").orElse("tls")) {
          case "insecure" -> 25;
          case "starttls" -> 587;
          default -> 465;
        };
    return target
        .get("server")
        .map(host -> tcp(purpose, Direction.OUT, host, port(target, "port").orElse(usual)));
  }

  /** A webhook's path may have placeholders, which are no valid part of a URI. */
  private static Optional<ImpliedConnection> ofUrl(Message purpose, String url) {
    try {
      URI server = new URI(url.replaceFirst("(://[^/?#]*).*", "$1"));
      int port =
          server.getPort() > 0
              ? server.getPort()
              : "http".equals(server.getScheme()) ? HTTP : HTTPS;
      return Optional.ofNullable(server.getHost())
          .filter(_ -> ServerPorts.port(Integer.toString(port)).isPresent())
          .map(host -> tcp(purpose, Direction.OUT, host.replaceAll("[\\[\\]]", ""), port));
    } catch (URISyntaxException invalid) {
      return Optional.empty();
    }
  }

  private static Optional<Integer> port(Section section, String key) {
    return ServerPorts.port(section.get(key).orElse(""));
  }

  private static ImpliedConnection tcp(
      Message purpose, Direction direction, String host, int port) {
    return new ImpliedConnection(purpose, direction, Address.parse(host), false, Service.TCP, port);
  }
}
