package org.quorate.health.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.cluster.acme.AcmeNode;
import org.quorate.cluster.acme.ManagedCertificate;
import org.quorate.cluster.clock.ClockFinding;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.pki.CertificateRow;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeCertificates;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.health.node.HostReadings;
import org.quorate.health.node.NodeReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** The checks {@code clocks}, {@code names}, {@code versions} and {@code certificates}. */
public record HostChecks(ClusterFacts cluster, Supplier<SortedMap<NodeName, ClockOffset>> offsets) {
  private static final Duration EXPIRES_SOON = Duration.ofDays(14);

  /** A node renews its cluster certificate 14 days before it expires. */
  private static final Duration RENEWAL_OVERDUE = Duration.ofDays(7);

  /** Versions differ, and reboots are pending, for as long as an update takes. */
  static final Duration UPDATE_TIME = Duration.ofHours(12);

  public CheckOutcome clocks() {
    NodeName self = cluster.info().node();
    SortedMap<NodeName, ClockOffset> measured = new TreeMap<>(offsets.get());
    measured.keySet().retainAll(cluster.members());
    List<Finding> findings =
        ClockFinding.of(self, measured).stream()
            .map(clock ->
                Finding.of(
                        clock.level() == ClockOffset.Level.ERROR
                            ? HealthStatus.CRITICAL
                            : HealthStatus.WARNING,
                        "clocks/" + clock.node(),
                        clock.problem(),
                        Message.of(
                            "remedy.clocks",
                            "Enable NTP on that node ('timedatectl set-ntp true')."))
                    .about(Finding.NODE, clock.node())
                    .notifiedAfter(Duration.ofMinutes(2))) // NTP corrects a clock after a boot
            .toList();
    SortedSet<NodeName> unmeasured = cluster.except(measured.keySet());
    unmeasured.remove(self);
    long worstMs =
        measured.values().stream()
            .mapToLong(offset -> Math.abs(offset.aheadMs()) + offset.errorMs())
            .max()
            .orElse(0);
    return CheckOutcome.of(
            measured.isEmpty()
                ? Message.of("health.clocks.alone", "there is no other clock to compare")
                : Message.of("health.clocks.ok", "within {offset} ms of this node", worstMs),
            findings)
        .with(measured.isEmpty() ? CheckOutcome.Coverage.UNUSED : CheckOutcome.Coverage.VERIFIED)
        .without(unmeasured);
  }

  public CheckOutcome names() {
    SortedMap<NodeName, Message> problems = cluster.reported(NodeReport::nameProblem);
    List<Finding> findings = new ArrayList<>();
    problems.forEach((node, problem) -> {
      if (!problem.isEmpty()) {
        findings.add(
            Finding.warning(
                    "names/" + node,
                    Message.of(
                        "finding.names",
                        "the name of node {node} {problem} on that node",
                        node,
                        problem),
                    Message.of(
                        "remedy.names",
                        "Add its management address and its name to /etc/hosts on that node."))
                .about(Finding.NODE, node));
      }
    });
    return CheckOutcome.of(
            Message.of("health.names.ok", "each node resolves its own name"), findings)
        .without(cluster.except(problems.keySet()));
  }

  public CheckOutcome versions() {
    SortedMap<NodeName, NodeReport> reports =
        cluster.reported(report ->
            Optional.of(report)
                .filter(_ ->
                    report.installedVersion().isPresent() && report.rebootReason().isPresent()));
    SortedMap<String, List<NodeName>> running = new TreeMap<>();
    List<Finding> findings = new ArrayList<>();
    reports.forEach((node, report) -> {
      running.computeIfAbsent(report.runningVersion(), _ -> new ArrayList<>()).add(node);
      pending(node, report)
          .ifPresent(finding ->
              findings.add(finding.about(Finding.NODE, node).notifiedAfter(UPDATE_TIME)));
    });
    if (running.size() > 1) {
      Message versions =
          Message.joined(
              "; ",
              running.entrySet().stream()
                  .map(one ->
                      Message.of(
                          "health.versions.on-nodes",
                          "{version} on {nodes}",
                          version(one.getKey()),
                          Words.listed(one.getValue())))
                  .toList());
      findings.add(
          Finding.warning(
                  "versions/mixed",
                  Message.of(
                      "finding.versions.mixed",
                      "the nodes run different versions of Quorate: {versions}",
                      versions),
                  Message.of("remedy.versions.mixed", "Update all nodes: 'quorate update plan'."))
              .notifiedAfter(UPDATE_TIME));
    }
    return CheckOutcome.of(
            Message.of(
                "health.versions.ok",
                "all nodes run {version}; no reboot is pending",
                Words.listed(running.keySet().stream().map(HostChecks::version).toList())),
            findings)
        .without(cluster.except(reports.keySet()));
  }

  private static Message version(String reported) {
    return reported.equals(HostReadings.DEVELOPMENT.text())
        ? HostReadings.DEVELOPMENT
        : Message.verbatim(reported);
  }

  private static Optional<Finding> pending(NodeName node, NodeReport report) {
    Message reason = report.rebootReason().orElse(Message.EMPTY);
    if (!reason.isEmpty()) {
      return Optional.of(
          Finding.warning(
              "versions/reboot:" + node,
              Message.of(
                  "finding.versions.reboot", "node {node} needs a reboot: {reason}", node, reason),
              Message.of(
                  "remedy.versions.reboot",
                  "Run 'quorate update reboot --nodes {node}', which migrates its guests first.",
                  node)));
    }
    return report
        .installedVersion()
        .filter(installed -> !installed.equals(report.runningVersion()))
        .map(installed ->
            Finding.warning(
                    "versions/restart:" + node,
                    Message.of(
                        "finding.versions.restart",
                        "node {node} runs version {running}, but {installed} is installed",
                        node,
                        report.runningVersion(),
                        installed),
                    Message.of(
                        "remedy.versions.restart",
                        "Finish the upgrade on that node with 'dpkg --configure -a', or restart quorate-api."))
                .causedBy("applied/daemons:" + node));
  }

  public CheckOutcome certificates() throws IOException {
    ClusterKeys keys = new ClusterKeys(cluster.ha().tree().root());
    Set<Object> fingerprints = new HashSet<>();
    List<NodeName> checked = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    findings.addAll(exposed(keys));
    Duration shortest = Duration.ofDays(Integer.MAX_VALUE);
    for (NodeName node : cluster.nodes()) {
      NodeCertificates files = new NodeCertificates(keys, node);
      files.customFault().ifPresent(cause -> findings.add(unusable(node, cause)));
      AcmeNode acme = new AcmeNode(cluster.ha().tree(), node);
      findings.addAll(AcmeFindings.of(acme, cluster.clock().instant()));
      Optional<ManagedCertificate> managed = acme.managed();
      List<CertificateRow> certificates = files.all();
      for (CertificateRow certificate : certificates) {
        Duration left =
            Duration.between(
                cluster.clock().instant(), Instant.ofEpochSecond(certificate.notafter()));
        shortest = left.compareTo(shortest) < 0 ? left : shortest;
        String file = certificate.filename();
        Duration limit = keys.certificate(node).endsWith(file) ? RENEWAL_OVERDUE : EXPIRES_SOON;
        boolean renewed =
            managed.isPresent() && managed.get().fingerprint().equals(certificate.fingerprint());
        if (renewed) { // A short-lived certificate always expires soon.
          limit = Collections.min(List.of(limit, managed.get().schedule().window().dividedBy(2)));
        }
        // The CA's certificate is listed for every node.
        boolean early = certificate.notbefore() > cluster.clock().instant().getEpochSecond();
        if (fingerprints.add(certificate.fingerprint()) && (early || left.compareTo(limit) < 0)) {
          findings.add(expiry(node, file, left, early, renewed));
        }
      }
      if (certificates.size() > 1) {
        checked.add(node);
      }
    }
    return CheckOutcome.of(
            Message.of(
                "health.certificates.ok",
                "the first certificate expires in {time}",
                Words.period(shortest)),
            findings)
        .without(cluster.except(checked));
  }

  /** The delay leaves time for the renewal that follows a node's removal. */
  private List<Finding> exposed(ClusterKeys keys) throws IOException {
    Path etcPve = cluster.ha().tree().root();
    List<Finding> findings = new ArrayList<>();
    if (ExposedKey.COROSYNC.removal(etcPve).isPresent()
        || ExposedKey.AUTHORITY.removal(etcPve).isPresent()
        || (Files.exists(keys.caCertificate()) && keys.authorities().isChanging())) {
      findings.add(
          Finding.warning(
                  "certificates/renewal",
                  Message.of(
                      "finding.certificates.renewal",
                      "the cluster's old keys are still valid, because their renewal is not complete"),
                  Message.of(
                      "remedy.certificates.renewal",
                      "Bring all nodes online, and update them. 'pvesh create /cluster/quorate/exposed-keys' shows what the renewal waits for."))
              .notifiedAfter(Duration.ofMinutes(10)));
    }
    if (keys.hasExposedPairingCa()) {
      findings.add(
          Finding.warning(
              "certificates/pairings",
              Message.of(
                  "finding.certificates.pairings",
                  "paired clusters verify this one by a former CA, whose key a removed node has"),
              Message.of(
                  "remedy.certificates.pairings",
                  "Run 'pvecm updatecerts --renew-authority', then give each remote a new token with 'quorate remote token NAME --rotate'.")));
    }
    return findings;
  }

  private static Finding unusable(NodeName node, Message cause) {
    return Finding.of(
            HealthStatus.WARNING,
            "certificates/" + node + ":unusable",
            Message.of(
                "finding.certificates.unusable",
                "node {node} cannot use its custom certificate: {cause}",
                node,
                cause),
            Message.of(
                "remedy.certificates.unusable",
                "Upload it again with its key, on the node's Certificates tab or with 'pvenode cert set --force 1'."))
        .about(Finding.NODE, node);
  }

  private static Finding expiry(
      NodeName node, String file, Duration left, boolean early, boolean acme) {
    HealthStatus status = early || left.isNegative() ? HealthStatus.CRITICAL : HealthStatus.WARNING;
    Message when =
        left.isNegative()
            ? Message.of("health.certificates.expired", "has expired")
            : Message.of("health.certificates.expires", "expires in {time}", Words.period(left));
    if (early) {
      when = Message.of("health.certificates.not-valid-yet", "is not valid yet");
    }
    if (file.contains("root-ca")) {
      return Finding.of(
          status,
          "certificates/authority",
          Message.of(
              "finding.certificates.authority", "the cluster's CA certificate {expires}", when),
          Message.of(
              "remedy.certificates.authority", "Run 'pvecm updatecerts --renew-authority'."));
    }
    Message remedy =
        file.startsWith("pveproxy")
            ? Message.of(
                "remedy.certificates.node.custom",
                "Upload a renewed certificate on the node's Certificates tab, or install it as /etc/pve/nodes/{node}/{file}.",
                node,
                file)
            : Message.of(
                "remedy.certificates.node.cluster", "Run 'pvecm updatecerts' on that node.");
    if (acme) {
      remedy =
          Message.of(
              "remedy.certificates.node.acme", "Run 'pvenode acme cert renew' on that node.");
    }
    return Finding.of(
            status,
            "certificates/" + node + ":" + file,
            Message.of(
                "finding.certificates.node",
                "the certificate {file} of node {node} {expires}",
                file,
                node,
                when),
            remedy)
        .about(Finding.NODE, node);
  }
}
