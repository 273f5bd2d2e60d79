package org.quorate.api.daemon;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.access.session.Sessions;
import org.quorate.api.ApiException;
import org.quorate.api.Dispatcher;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Request;
import org.quorate.api.console.ConsoleBackend;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.console.NodeConsoles;
import org.quorate.api.forward.HttpsNodes;
import org.quorate.api.forward.PublishedTopology;
import org.quorate.api.remote.link.FramedTunnel;
import org.quorate.api.remote.link.NodeTunnels;
import org.quorate.api.remote.link.TunnelOffers;
import org.quorate.api.rest.RestServer;
import org.quorate.blocks.stream.StreamTls;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.pki.CertificateAuthorityRenewal;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.cluster.pki.OwnKeys;
import org.quorate.cluster.route.NodeRoutes;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.host.network.HostAddresses;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTPS server and client. It opens as soon as /etc/pve provides a certificate, creates one if
 * there is none, and reloads a new one at run time.
 */
final class HttpsEndpoint implements NodeForwarder, AutoCloseable {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(2);

  /** While changes of the keys are signalled, only their expiry is left to find. */
  private static final Duration LOOK_WHILE_WATCHED = Duration.ofMinutes(1);

  /** Whether the last {@link #refresh} has left nothing to retry. */
  private boolean complete;

  private static final Logger LOG = LoggerFactory.getLogger(HttpsEndpoint.class);

  private final ApiSettings settings;
  private final ClusterView cluster;
  private final ClusterKeys keys;
  private final OwnKeys ownKeys;
  private final NodeRoutes routes;
  private final Semaphore changed = new Semaphore(0);
  private volatile @Nullable HttpsNodes others;
  private volatile @Nullable NodeTls tls;
  private volatile @Nullable RestServer server;
  private String lastTrouble = "";

  HttpsEndpoint(ApiSettings settings, ClusterView cluster, Tree tree, ClusterClock clock)
      throws IOException {
    this.settings = settings;
    this.cluster = cluster;
    keys = new ClusterKeys(settings.etcPve());
    ownKeys = new OwnKeys(keys, cluster, settings.node(), HostAddresses.now(), clock);
    routes =
        new NodeRoutes(
            settings.node(),
            new PublishedTopology(cluster, tree),
            ApiSettings.PORT,
            NodeRoutes.Timing.DEFAULT);
  }

  NodeRoutes routes() {
    return routes;
  }

  /** Signals a change below /etc/pve that may affect a key. */
  void look() {
    changed.release();
  }

  /** Signals a membership change, which aborts pending requests to nodes that left. */
  void membership(ClusterInfo info) {
    HttpsNodes nodes = others;
    if (nodes != null) {
      nodes.membershipChanged(
          info.nodes().stream().filter(node -> !node.member()).map(ClusterNode::name).toList());
    }
  }

  /**
   * Creates the missing keys and certificates after the node's CA has changed.
   *
   * @throws IOException if /etc/pve cannot be written
   */
  void renew() throws IOException {
    ownKeys.useAddresses(HostAddresses.now());
    ownKeys.ensure();
    look();
  }

  /**
   * Creates the missing keys, and reissues this node's certificate.
   *
   * @return the written files
   */
  List<Path> replaceCertificate() throws IOException {
    ownKeys.useAddresses(HostAddresses.now());
    List<Path> written = ownKeys.replaceCertificate();
    look();
    return written;
  }

  /**
   * Keeps the server running until interrupted.
   *
   * @throws IOException if the port is in use, which is fatal
   */
  void keepOpen(
      Supplier<Dispatcher> dispatcher,
      Sessions sessions,
      ConsoleTickets consoles,
      TunnelOffers tunnels)
      throws IOException, InterruptedException {
    while (true) {
      trouble(refresh());
      if (server == null && tls != null) {
        server = open(tls, dispatcher.get(), sessions, consoles, tunnels);
      }
      Duration pause = complete && isWatched() ? LOOK_WHILE_WATCHED : LOOK_EVERY;
      if (changed.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        changed.drainPermits();
      }
    }
  }

  private boolean isWatched() {
    try {
      return cluster.info().synced();
    } catch (Refused noDaemon) {
      return false;
    }
  }

  Optional<Integer> port() {
    RestServer opened = server;
    return opened == null ? Optional.empty() : Optional.of(opened.port());
  }

  /** Secures the transfer of containers' volumes with the node's current certificate. */
  StreamTls streams() {
    return StreamTls.of(() -> identity().serving(), peer -> identity().asking(peer));
  }

  /** A job may need the certificate before {@link #keepOpen} has begun. */
  private void loadIfMissing() {
    try {
      if (others == null && Mount.isAt(settings.etcPve())) {
        var unused = load();
      }
    } catch (IOException | InvalidInput missing) {
      // The caller reports that there is none, and keepOpen why.
    }
  }

  private NodeTls identity() {
    loadIfMissing();
    return Optional.ofNullable(tls)
        .orElseThrow(() ->
            new Refused(Message.of("certificate.not-yet", "this node has no certificate yet")));
  }

  /** The CAs that this node trusts and its own issuer; empty while it has no certificate. */
  Optional<CertificateAuthorityRenewal.TrustReport> authority() {
    return Optional.ofNullable(tls).flatMap(NodeTls::trustReport);
  }

  @Override
  public @Nullable Object ask(NodeName node, Request request) {
    loadIfMissing();
    HttpsNodes nodes = others;
    if (nodes == null) {
      throw ApiException.failed(
          Message.of(
              "certificate.awaits-clusterfs",
              "this node has no certificate yet: quorate-clusterfs is starting or stopped, see 'systemctl status quorate-clusterfs'"));
    }
    return nodes.ask(node, request);
  }

  /**
   * Sends a request to a node at a given address: without quorum the members' addresses are
   * unavailable.
   *
   * @throws ApiException its error, or why the request failed
   */
  @Nullable Object askAt(String host, NodeName node, Request request) {
    loadIfMissing();
    NodeTls identity = tls;
    if (identity == null) {
      throw ApiException.failed(
          Message.of("certificate.not-yet", "this node has no certificate yet"));
    }
    HttpsNodes there =
        new HttpsNodes(
            identity, name -> Optional.of(new HttpsNodes.Address(literal(host), ApiSettings.PORT)));
    try {
      return there.ask(node, request);
    } finally {
      there.forgetConnections();
    }
  }

  /** The HTTP client would send a host's name instead of {@link NodeTls#CLUSTER_IDENTITY}. */
  private static String literal(String host) {
    try {
      return InetAddress.getByName(host).getHostAddress();
    } catch (UnknownHostException unknown) {
      return host; // the request reports it
    }
  }

  /** Returns the error, or an empty string. */
  private String refresh() {
    complete = false;
    // An unmounted /etc/pve is an ordinary directory, to which the keys must not be written.
    if (!Mount.isAt(settings.etcPve())) {
      return "/etc/pve is not mounted, waiting for quorate-clusterfs";
    }
    String trouble = "";
    try {
      ownKeys.ensureIfSynced();
    } catch (IOException | InvalidInput notWritable) {
      trouble = "cannot create keys in /etc/pve: " + ErrorText.describe(notWritable);
    }
    try {
      boolean usable = load();
      complete = usable && trouble.isEmpty();
      return usable ? "" : trouble;
    } catch (IOException | InvalidInput missing) {
      return trouble.isEmpty()
          ? "cannot load this node's certificate: " + ErrorText.describe(missing)
          : trouble;
    }
  }

  /** Returns whether a usable identity is loaded. */
  private synchronized boolean load() throws IOException {
    NodeTls loaded = tls;
    if (loaded == null) {
      loaded = NodeTls.load(keys, settings.node());
      tls = loaded;
      others = new HttpsNodes(loaded, this::address, routes::forCall);
    } else if (loaded.reload()) {
      LOG.info("loaded a new certificate");
      HttpsNodes nodes = others;
      if (nodes != null) {
        nodes.forgetConnections();
      }
    }
    return true;
  }

  private Optional<HttpsNodes.Address> address(NodeName node) {
    try {
      return cluster
          .info()
          .node(node)
          .filter(known -> !known.ip().isEmpty())
          .map(known -> new HttpsNodes.Address(known.ip(), ApiSettings.PORT));
    } catch (Refused unavailable) {
      throw ApiException.of(unavailable);
    }
  }

  private ConsoleBackend console(NodeName node, Request request) throws IOException {
    loadIfMissing();
    HttpsNodes nodes = others;
    if (nodes == null) {
      throw new IOException("this node has no certificate yet");
    }
    return nodes.console(node, request);
  }

  FramedTunnel tunnel(NodeName node, Request request, Secret ticket) throws IOException {
    loadIfMissing();
    HttpsNodes nodes = others;
    if (nodes == null) {
      throw new IOException("this node has no certificate yet");
    }
    return nodes.tunnel(node, request, ticket);
  }

  private RestServer open(
      NodeTls tls,
      Dispatcher dispatcher,
      Sessions sessions,
      ConsoleTickets consoles,
      TunnelOffers tunnels)
      throws IOException {
    RestServer.Listen listen =
        new RestServer.Listen(
            InetAddress.ofLiteral(settings.address()),
            settings.port(),
            RestServer.Listen.REFUSAL_DELAY);
    RestServer opened =
        RestServer.start(
            listen,
            tls,
            dispatcher,
            sessions,
            new NodeConsoles(settings.node(), consoles, this::console),
            new NodeTunnels(settings.node(), tunnels, this::tunnel));
    LOG.info("listening on port {}", opened.port());
    return opened;
  }

  private void trouble(String text) {
    if (!text.equals(lastTrouble) && !text.isEmpty()) {
      LOG.warn("{}", text);
    }
    lastTrouble = text;
  }

  @Override
  public void close() {
    RestServer opened = server;
    if (opened != null) {
      opened.close();
    }
  }
}
