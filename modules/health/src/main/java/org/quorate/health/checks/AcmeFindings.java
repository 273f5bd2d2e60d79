package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.cluster.acme.AcmeNode;
import org.quorate.cluster.acme.AcmeStatus;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;

/** Why a node with ACME domains does not get its next certificate. */
final class AcmeFindings {
  private AcmeFindings() {}

  static List<Finding> of(AcmeNode node, Instant now) throws IOException {
    AcmeStatus status = node.status(now);
    Optional<Finding> found =
        switch (status.state()) {
          case UNCONFIGURED -> Optional.empty();
          case NOT_ORDERED -> settings(node).or(() -> Optional.of(notOrdered(node.name())));
          case CUSTOM -> settings(node).or(() -> Optional.of(unmanaged(node.name())));
          case MANAGED ->
              status.failures() > 0 ? Optional.of(failed(node.name(), status)) : settings(node);
        };
    return Stream.concat(found.stream(), incomplete(node).stream())
        .map(finding -> finding.about(Finding.NODE, node.name()))
        .toList();
  }

  /** The delay leaves time for the order that usually follows. */
  private static Optional<Finding> incomplete(AcmeNode node) throws IOException {
    return Optional.of(node.missingDomains())
        .filter(missing -> !missing.isEmpty())
        .map(missing ->
            Finding.warning(
                    "certificates/" + node.name() + ":acme-domains",
                    Message.of(
                        "finding.certificates.acme-domains",
                        "the certificate of node {node} lacks its ACME domains {domains}",
                        node.name(),
                        Words.listed(missing)),
                    Message.of(
                        "remedy.certificates.acme-domains",
                        "Run 'pvenode acme cert order --force' on that node."))
                .notifiedAfter(Duration.ofHours(1)));
  }

  private static Optional<Finding> settings(AcmeNode node) throws IOException {
    try {
      var unused = node.plan();
      return Optional.empty();
    } catch (Refused | InvalidInput unusable) {
      return Optional.of(
          Finding.warning(
              "certificates/" + node.name() + ":acme-settings",
              Message.of(
                  "finding.certificates.acme-settings",
                  "node {node} cannot order its ACME certificate: {cause}",
                  node.name(),
                  ErrorText.message(unusable)),
              Message.of(
                  "remedy.certificates.acme-settings",
                  "Correct the account or plugin with 'pvenode acme', or the domains with 'pvenode"
                      + " config set' on that node.")));
    }
  }

  /** The delay leaves time for the order that usually follows. */
  private static Finding notOrdered(NodeName node) {
    return Finding.warning(
            "certificates/" + node + ":acme-not-ordered",
            Message.of(
                "finding.certificates.acme-not-ordered",
                "node {node} has ACME domains, but no certificate has been ordered for them",
                node),
            Message.of(
                "remedy.certificates.acme-not-ordered",
                "Run 'pvenode acme cert order' on that node, or remove its ACME domains."))
        .notifiedAfter(Duration.ofHours(1));
  }

  private static Finding unmanaged(NodeName node) {
    return Finding.warning(
        "certificates/" + node + ":acme-unmanaged",
        Message.of(
            "finding.certificates.acme-unmanaged",
            "node {node} has ACME domains, but its certificate is not renewed, because Quorate did"
                + " not order it",
            node),
        Message.of(
            "remedy.certificates.acme-unmanaged",
            "Run 'pvenode acme cert order --force' on that node once, or remove its ACME domains to"
                + " keep the certificate."));
  }

  /** The node sends the notification itself. */
  private static Finding failed(NodeName node, AcmeStatus status) {
    return Finding.warning(
            "certificates/" + node + ":acme-renewal",
            Message.of(
                "finding.certificates.acme-renewal",
                "the certificate of node {node} could not be renewed: {cause}",
                node,
                status.error()),
            Message.of(
                "remedy.certificates.acme-renewal",
                "Correct the cause, then run 'pvenode acme cert renew' on that node."))
        .notNotified();
  }
}
