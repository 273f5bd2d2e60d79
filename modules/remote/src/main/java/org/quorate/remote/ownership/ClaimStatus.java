package org.quorate.remote.ownership;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.remote.ownership.machine.ClaimState;

/**
 * A claim as administrators see it. One that is unreadable has only ID, state and reason.
 *
 * @param reason why the guest may not start here
 */
public record ClaimStatus(
    int vmid,
    State state,
    @Nullable String remote,
    @Nullable String identity,
    @Nullable Long generation,
    boolean bothRan,
    @Nullable Message reason) {
  /** The role, and what is known about it. */
  public enum State {
    OWNER,
    /** The owner, which waits for the remote's confirmation. */
    WAITING,
    /** The owner, which starts the guest without that confirmation. */
    UNCONFIRMED,
    CONTESTED,
    RELEASED,
    STANDBY,
    SUPERSEDED,
    /** Neither cluster owns the guest. */
    OWNERLESS,
    UNREADABLE;

    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static ClaimStatus of(StoredClaim claim) {
    return new ClaimStatus(
        claim.vmid().value(),
        state(claim.state()),
        claim.remote().value(),
        claim.identity().value(),
        claim.state().generation(),
        claim.state().conflicts().isOpen(),
        ClaimMessages.obstacle(claim).orElse(null));
  }

  static ClaimStatus unreadable(VmId vmid, Message why) {
    return new ClaimStatus(vmid.value(), State.UNREADABLE, null, null, null, false, why);
  }

  private static State state(ClaimState claim) {
    boolean ownerless = claim.confirmation().ownerless();
    return switch (claim.role()) {
      case OWNER ->
          switch (claim.status()) {
            case CONFIRMED -> State.OWNER;
            case PENDING -> State.WAITING;
            case ASSUMED -> State.UNCONFIRMED;
            case CONTESTED -> State.CONTESTED;
          };
      case RELEASED -> State.RELEASED;
      case STANDBY -> ownerless ? State.OWNERLESS : State.STANDBY;
      case SUPERSEDED -> ownerless ? State.OWNERLESS : State.SUPERSEDED;
    };
  }
}
