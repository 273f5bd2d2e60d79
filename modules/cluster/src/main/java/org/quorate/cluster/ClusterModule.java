package org.quorate.cluster;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.quorate.cluster.clock.ClockMonitor;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.SharedConfiguration;
import org.quorate.cluster.link.ClusterLinks;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.cluster.membership.CertificateIssuer;
import org.quorate.cluster.membership.ClusterFormation;
import org.quorate.cluster.membership.ClusterRebuild;
import org.quorate.cluster.membership.JoinAdmission;
import org.quorate.cluster.membership.TokenAdmission;
import org.quorate.cluster.pki.CertificateAuthorityRenewal;
import org.quorate.cluster.pki.CertificateAuthorityRenewer;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeCertificates;
import org.quorate.cluster.qdevice.QDeviceMonitor;
import org.quorate.cluster.qdevice.QDeviceReconciler;
import org.quorate.cluster.qdevice.QDeviceSetup;
import org.quorate.cluster.rekey.CorosyncKeyRenewal;
import org.quorate.cluster.rekey.ExposedKeyRenewal;
import org.quorate.cluster.rekey.InstalledCorosync;
import org.quorate.cluster.rekey.LocalCorosyncKey;
import org.quorate.cluster.remote.NodeQuery;
import org.quorate.cluster.removal.NodeCleanup;
import org.quorate.cluster.resync.AddressedQuery;
import org.quorate.cluster.resync.ConfigurationResync;
import org.quorate.cluster.resync.MemberConfiguration;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.host.system.Services;
import org.quorate.host.system.Systemctl;
import org.quorate.model.NodeName;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires this node's cluster management: membership, links, QDevice, clocks and certificates. */
public final class ClusterModule {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterModule.class);
  private static final ClusterFiles FILES = ClusterFiles.OF_THIS_NODE;

  /**
   * What the daemon's TLS transport provides.
   *
   * @param ownTrust this node's report; empty while it has no certificate
   * @param otherMembers the other nodes that are online
   */
  public record Transport(
      CertificateIssuer certificate,
      Supplier<Optional<CertificateAuthorityRenewal.TrustReport>> ownTrust,
      Supplier<List<NodeName>> otherMembers,
      NodeQuery trust,
      NodeQuery links,
      NodeQuery clock,
      AddressedQuery configuration,
      CorosyncKeyRenewal.Transport corosyncKey) {}

  private final NodeName self;
  private final Path etcPve;
  private final NodeCertificates certificates;
  private final ClusterFsClient clusterFs;
  private final Services services = new Systemctl();
  private final ClusterState state;
  private final ClusterFormation formation;
  private final JoinAdmission admission;
  private final TokenAdmission tokens;
  private final ClusterLinks links;
  private final QDeviceSetup qdevice;
  private final CertificateAuthorityRenewer caRenewer;
  private final CorosyncKeyRenewal corosyncKey;
  private final ExposedKeyRenewal exposedKeys;
  private final ClockMonitor clocks;
  private final ConfigurationResync resync;

  /**
   * Starts nothing; see {@link #start}.
   *
   * @param run {@code /run/quorate}
   * @param errors writes an error to the cluster log
   */
  public ClusterModule(
      NodeName self,
      Path etcPve,
      Path run,
      NodeCleanup cleanup,
      ClusterFsClient clusterFs,
      Journal journal,
      InstantSource clock,
      ClusterClock clusterClock,
      Transport transport,
      Consumer<String> errors) {
    this.self = self;
    this.etcPve = etcPve;
    certificates = new NodeCertificates(new ClusterKeys(etcPve), self);
    this.clusterFs = clusterFs;
    state = new ClusterState(clusterFs);
    SharedConfiguration configuration = new SharedConfiguration(FILES, clusterFs);
    links = new ClusterLinks(configuration, transport.links(), self, ClusterLinks::queryCorosync);
    formation =
        new ClusterFormation(
            FILES,
            services,
            state,
            self,
            transport.certificate(),
            HostNetwork.OF_THIS_HOST,
            ClusterFormation.PEER_PORT,
            IsolationReason.ofThisNode(),
            journal,
            links::advise);
    admission = new JoinAdmission(FILES, state, new ClusterKeys(etcPve), cleanup);
    tokens = new TokenAdmission(admission, FILES.etcPve(), clock);
    qdevice = new QDeviceSetup(configuration, FILES.etcPve(), FILES.etcCorosync());
    caRenewer =
        new CertificateAuthorityRenewer(
            FILES.etcPve(),
            state,
            self,
            transport.ownTrust(),
            transport.trust(),
            journal,
            clusterClock,
            CertificateAuthorityRenewer.LIMIT);
    corosyncKey =
        new CorosyncKeyRenewal(FILES, state, new InstalledCorosync(), transport.corosyncKey());
    exposedKeys = new ExposedKeyRenewal(etcPve, state, corosyncKey, caRenewer);
    clocks =
        new ClockMonitor(
            self,
            transport.otherMembers(),
            transport.clock(),
            clock,
            (level, line) -> logClock(level, line, errors));
    resync = new ConfigurationResync(FILES, services, state, transport.configuration(), run);
  }

  /** Registers the recoveries and schedules the periodic jobs. */
  public void start(Scheduler scheduler, ClusterView view) {
    formation.registerRecovery();
    caRenewer.registerRecovery();
    caRenewer.schedule(scheduler);
    exposedKeys.schedule(scheduler, view);
    resync.schedule(scheduler, view);
    new QDeviceReconciler(FILES.etcPve(), FILES.etcCorosync(), services, state::now)
        .schedule(scheduler, view);
    QDeviceMonitor.schedule(scheduler, etcPve, self, clusterFs, view);
  }

  private static void logClock(ClockOffset.Level level, String line, Consumer<String> errors) {
    switch (level) {
      case OK -> LOG.info("{}", line);
      case WARNING -> LOG.warn("{}", line);
      case ERROR -> {
        LOG.error("{}", line);
        errors.accept(line);
      }
    }
  }

  public ClusterFiles files() {
    return FILES;
  }

  public ClusterFormation formation() {
    return formation;
  }

  public ClusterRebuild rebuild() {
    return new ClusterRebuild(
        FILES, services, state, HostNetwork.OF_THIS_HOST, AppliedVotes.OF_THIS_NODE);
  }

  public JoinAdmission admission() {
    return admission;
  }

  public TokenAdmission tokens() {
    return tokens;
  }

  public ClusterLinks links() {
    return links;
  }

  public ConfigurationResync resync() {
    return resync;
  }

  public QDeviceSetup qdevice() {
    return qdevice;
  }

  public CertificateAuthorityRenewer caRenewer() {
    return caRenewer;
  }

  public ExposedKeyRenewal exposedKeys() {
    return exposedKeys;
  }

  public LocalCorosyncKey corosyncKey() {
    return corosyncKey.local();
  }

  public ClockMonitor clocks() {
    return clocks;
  }

  public NodeCertificates certificates() {
    return certificates;
  }

  public MemberConfiguration memberConfiguration() {
    return new MemberConfiguration(FILES, state);
  }
}
