package org.quorate.remote.ownership;

import java.util.Optional;
import org.quorate.model.Message;

/** Says what a claim means for its guest, and what to do. */
final class ClaimMessages {
  private ClaimMessages() {}

  /** Why the guest may not start in this cluster; empty if it may. */
  static Optional<Message> obstacle(StoredClaim claim) {
    if (claim.state().mayStart()) {
      return Optional.empty();
    }
    if (claim.incomplete()) {
      return Optional.of(incomplete(claim));
    }
    return Optional.of(
        switch (claim.state().role()) {
          case RELEASED, STANDBY, SUPERSEDED -> role(claim);
          case OWNER ->
              switch (claim.state().status()) {
                case CONTESTED -> contested(claim);
                case CONFIRMED, ASSUMED, PENDING -> unconfirmed(claim);
              };
        });
  }

  static Message unconfirmed(StoredClaim claim) {
    return Message.of(
        "ownership.unconfirmed",
        "guest {vmid} waits until remote '{remote}' confirms that it has not taken the guest over. If you are sure that it has not, run 'quorate remote start-guests {remote}'",
        claim.vmid(),
        claim.remote());
  }

  static Message contested(StoredClaim claim) {
    return Message.of(
        "ownership.contested",
        "both this cluster and remote '{remote}' claim guest {vmid}. Run 'quorate remote resolve {vmid} --keep here' or '--keep there'",
        claim.remote(),
        claim.vmid());
  }

  static Message incomplete(StoredClaim claim) {
    return Message.of(
        "ownership.incomplete-copy",
        "guest {vmid} is the copy of a migration from remote '{remote}' that this cluster has not accepted, so its disks may be incomplete. The original is on that remote. If the migration has ended, unlock and destroy this copy",
        claim.vmid(),
        claim.remote());
  }

  static Message role(StoredClaim claim) {
    if (claim.state().isPassive() && claim.state().confirmation().ownerless()) {
      return Message.of(
          "ownership.ownerless",
          "neither this cluster nor remote '{remote}' owns guest {vmid}. In the cluster that has its newest disks, run 'quorate remote resolve VMID --keep here', or 'quorate recovery failover' for a replica",
          claim.remote(),
          claim.vmid());
    }
    return switch (claim.state().role()) {
      case OWNER ->
          Message.of(
              "ownership.owner",
              "guest {vmid} belongs to this cluster, not to remote '{remote}'",
              claim.vmid(),
              claim.remote());
      case RELEASED ->
          Message.of(
              "ownership.released",
              "guest {vmid} was handed over to remote '{remote}', which has not said whether it accepted it. Restore the link; if the guest is certainly not there, run 'quorate remote resolve {vmid} --keep here'",
              claim.vmid(),
              claim.remote());
      case STANDBY ->
          Message.of(
              "ownership.standby",
              "guest {vmid} belongs to remote '{remote}'. Bring it here with a failback or a failover: see 'quorate recovery'",
              claim.vmid(),
              claim.remote());
      case SUPERSEDED ->
          Message.of(
              "ownership.superseded",
              "guest {vmid} was taken over by remote '{remote}', and its old disks are kept here. Bring it back with 'quorate recovery failback' on that cluster, or discard its changes there with 'quorate remote resolve {vmid} --keep here'",
              claim.vmid(),
              claim.remote());
    };
  }
}
