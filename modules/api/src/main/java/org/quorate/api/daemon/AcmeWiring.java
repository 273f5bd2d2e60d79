package org.quorate.api.daemon;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.quorate.api.MethodSet;
import org.quorate.api.acme.AcmeAccountMethods;
import org.quorate.api.acme.AcmeCertificateMethods;
import org.quorate.api.acme.AcmePluginMethods;
import org.quorate.cluster.acme.AcmeAccounts;
import org.quorate.cluster.acme.AcmeCertificates;
import org.quorate.cluster.acme.AcmeHost;
import org.quorate.cluster.acme.AcmeNode;
import org.quorate.cluster.acme.AcmeRenewal;
import org.quorate.cluster.acme.challenge.ChallengePort;
import org.quorate.cluster.acme.challenge.DnsHooks;
import org.quorate.cluster.acme.client.CaNetwork;
import org.quorate.cluster.acme.config.PluginEditor;
import org.quorate.cluster.pki.NodeCertificates;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.simulate.PublicPort;
import org.quorate.health.events.RenewalMessages;
import org.quorate.host.network.HostAddresses;
import org.quorate.model.config.FileNotice;
import org.quorate.notifications.Notifier;

/** Builds the ACME client and its renewal job. */
final class AcmeWiring {
  private final NodeContext node;
  private final AcmeNode files;
  private final AcmeHost host;
  private final AcmeCertificates certificates;

  /** The firewall rules in effect; see {@link #rulesLoaded}. */
  private volatile NodeRules rules = NodeRules.NONE;

  AcmeWiring(NodeContext node, NodeCertificates installed) {
    this.node = node;
    files = new AcmeNode(node.tree(), node.name());
    host =
        new AcmeHost(
            new CaNetwork(node.tree(), etc(node).resolve("ssl/certs"), CaNetwork.LIMIT),
            new ChallengePort(
                new InetSocketAddress(ChallengePort.HTTP),
                () ->
                    PublicPort.obstacle(rules, HostAddresses.withInterfaces(), ChallengePort.HTTP)),
            DnsHooks.below(etc(node)),
            node.settings().state().resolve("acme"),
            () -> !node.members().quorate().isEmpty(),
            node.clock());
    certificates = new AcmeCertificates(files, installed, host);
    certificates.onChange(node.https()::look);
  }

  private static Path etc(NodeContext node) {
    return node.settings().etcPve().resolveSibling("");
  }

  static List<FileNotice> hookNotices(NodeContext node) throws IOException {
    return new AcmeNode(node.tree(), node.name()).hookNotices(DnsHooks.below(etc(node)));
  }

  void rulesLoaded(NodeRules loaded) {
    rules = loaded;
  }

  List<MethodSet> methods() {
    return List.of(
        new AcmeAccountMethods(new AcmeAccounts(node.tree(), node.lock(), host.network())),
        new AcmePluginMethods(
            new PluginEditor(
                node.tree(), node.lock(), plugin -> files.requireUsable(plugin, host.hooks())),
            host.hooks()),
        new AcmeCertificateMethods(certificates));
  }

  void schedule(Notifier notifier) {
    new AcmeRenewal(
            files,
            certificates,
            host,
            node.tasks(),
            failure -> notifier.post(RenewalMessages.failed(node.name(), failure)))
        .schedule(node.scheduler(), node.clusterClock()::agrees);
  }
}
