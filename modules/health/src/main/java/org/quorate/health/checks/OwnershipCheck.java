package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.remote.ownership.ClaimStatus;
import org.quorate.remote.ownership.ClaimStore;

/** The check {@code ownership}: which of two clusters may run each guest that they share. */
public record OwnershipCheck(ClusterFacts cluster) {
  /** Longer than a handover, and than the exchange after a boot. */
  private static final Duration SETTLES = Duration.ofMinutes(3);

  public CheckOutcome run() throws IOException {
    List<ClaimStatus> claims = ClaimStore.statuses(cluster.ha().tree());
    if (claims.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.ownership.unused", "no guest is shared with another cluster"));
    }
    List<Finding> findings = new ArrayList<>();
    for (ClaimStatus claim : claims) {
      (claim.bothRan() ? Optional.of(bothRan(claim)) : ofState(claim))
          .ifPresent(finding -> findings.add(finding.about(Finding.VMID, claim.vmid())));
    }
    List<NodeName> old = PublishedStatus.ignoringClaims(cluster.view());
    if (!old.isEmpty()) {
      findings.add(ignoredBy(old));
    }
    return CheckOutcome.of(
        Message.of(
            "health.ownership.ok",
            "{count} {count|guest is|guests are} shared with another cluster, each with one owner",
            claims.size()),
        findings);
  }

  /** The guests that are down here because another cluster has them. */
  Set<String> away() throws IOException {
    return ClaimStore.statuses(cluster.ha().tree()).stream()
        .filter(claim ->
            claim.state() == ClaimStatus.State.STANDBY
                || claim.state() == ClaimStatus.State.SUPERSEDED)
        .map(claim -> Integer.toString(claim.vmid()))
        .collect(Collectors.toSet());
  }

  private static Finding ignoredBy(List<NodeName> nodes) {
    return Finding.warning(
            "ownership/old-nodes",
            Message.of(
                "finding.ownership.old-nodes",
                "{nodes} would start guests that another cluster owns",
                nodes),
            Message.of(
                "remedy.ownership.old-nodes",
                "Quorate 0.3.0 and Proxmox VE ignore claims. Update these nodes, or remove them from the cluster."))
        .notifiedAfter(SETTLES);
  }

  private static Finding bothRan(ClaimStatus claim) {
    return Finding.critical(
            "ownership/both-ran:" + claim.vmid(),
            Message.of(
                "finding.ownership.both-ran",
                "guest {vmid} ran both here and in remote '{remote}' after a takeover, so each copy has changes that the other lacks",
                claim.vmid(),
                claim.remote()),
            Message.of(
                    "remedy.ownership.both-ran",
                    "The disks of both are kept. Stop the copy that you do not want, and save what you need from it.")
                .then(" ", decision(claim)))
        .notifiedAfter(Duration.ZERO);
  }

  /** The owner may have changed since, so it names the decision that keeps the present one. */
  private static Message decision(ClaimStatus claim) {
    return switch (claim.state()) {
      case OWNER, WAITING, UNCONFIRMED ->
          Message.of(
              "remedy.ownership.both-ran.owner",
              "This cluster owns the guest; to confirm that, run 'quorate remote resolve {vmid} --keep here'.",
              claim.vmid());
      case STANDBY, SUPERSEDED, RELEASED ->
          Message.of(
              "remedy.ownership.both-ran.former",
              "The remote owns the guest; to confirm that, run 'quorate remote resolve {vmid} --keep there'.",
              claim.vmid());
      case CONTESTED, OWNERLESS, UNREADABLE ->
          Message.of(
              "remedy.ownership.both-ran.undecided",
              "Run 'quorate remote resolve VMID --keep here' in the cluster that is to keep it.");
    };
  }

  private static Optional<Finding> ofState(ClaimStatus claim) {
    String id = "ownership/" + claim.vmid();
    return switch (claim.state()) {
      case OWNER, STANDBY, SUPERSEDED -> Optional.empty();
      case WAITING, RELEASED -> Optional.of(blocked(id, claim).notifiedAfter(SETTLES));
      case CONTESTED, UNREADABLE -> Optional.of(blocked(id, claim));
      case UNCONFIRMED ->
          Optional.of(
              Finding.warning(
                  id,
                  Message.of(
                      "finding.ownership.unconfirmed",
                      "guest {vmid} may run here, although remote '{remote}' has not confirmed that it has not taken it over",
                      claim.vmid(),
                      claim.remote()),
                  Message.of(
                      "remedy.ownership.unconfirmed",
                      "Restore the link, and do not fail the guest over meanwhile. If that cluster is permanently gone, run 'quorate remote abandon {remote}'.",
                      claim.remote())));
      case OWNERLESS ->
          Optional.of(
              Finding.critical(
                      id,
                      Message.of(
                          "finding.ownership.ownerless",
                          "neither this cluster nor remote '{remote}' owns guest {vmid}",
                          claim.remote(),
                          claim.vmid()),
                      Message.of(
                          "remedy.ownership.ownerless",
                          "In the cluster that has its newest disks, run 'quorate remote resolve VMID --keep here', or 'quorate recovery failover' for a replica."))
                  .notifiedAfter(SETTLES));
    };
  }

  private static Finding blocked(String id, ClaimStatus claim) {
    return Finding.warning(
        id,
        Message.of("finding.ownership.blocked", "starts are blocked: {reason}", claim.reason()),
        Message.of("remedy.ownership.blocked", "Run 'quorate remote guests' on both clusters."));
  }
}
