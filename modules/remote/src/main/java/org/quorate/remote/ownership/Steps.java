package org.quorate.remote.ownership;

import java.security.SecureRandom;
import java.util.HexFormat;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.remote.ownership.machine.ClaimInput;
import org.quorate.remote.ownership.machine.ClaimMachine;

/** Runs {@link ClaimMachine} on a stored claim. */
final class Steps {
  private static final SecureRandom RANDOM = new SecureRandom();

  private Steps() {}

  static String challenge() {
    return HexFormat.of().toHexDigits(RANDOM.nextLong());
  }

  /**
   * @throws Refused if the machine refuses the input
   */
  static StoredClaim after(StoredClaim claim, ClaimInput input, long nowMs) {
    ClaimMachine.Step step = ClaimMachine.step(claim.state(), input, nowMs);
    if (step.refusal().isPresent()) {
      throw new Refused(
          switch (step.refusal().get()) {
            case ROLE -> ClaimMessages.role(claim);
            case UNCONFIRMED ->
                Message.of(
                    "ownership.unconfirmed-release",
                    "cannot hand guest {vmid} over: remote '{remote}' has not confirmed that this cluster owns it. See 'quorate remote guests', and try again when it has",
                    claim.vmid(),
                    claim.remote());
            case GENERATION ->
                Message.of(
                    "ownership.outdated",
                    "the sender's claim is outdated: the receiving cluster has generation {generation} of its guest {vmid}. See 'quorate remote guests' on both clusters",
                    claim.state().generation(),
                    claim.vmid());
          });
    }
    return claim.with(step.state());
  }
}
