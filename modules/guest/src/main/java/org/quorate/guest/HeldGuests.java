package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.model.GuestType;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.hold.HoldRecords;
import org.quorate.model.hold.HoldRecords.Hold;
import org.quorate.model.hold.HoldText;

/**
 * The guests of any type that quorate-ha holds on this node. New operations on them are refused,
 * those in progress wait, and only a hard stop acts on them.
 */
public record HeldGuests(HoldRecords records) {
  private static final Duration POLL = Duration.ofMillis(100);

  public boolean contains(VmId vmid) {
    return records.isHeld(GuestType.VM.service(vmid))
        || records.isHeld(GuestType.CONTAINER.service(vmid));
  }

  /** Empty unless the guest is held. */
  public Optional<Hold> of(VmId vmid) throws IOException {
    for (GuestType type : GuestType.values()) {
      if (records.isHeld(type.service(vmid))) {
        return records.of(type.service(vmid));
      }
    }
    return Optional.empty();
  }

  /** Whether the guest was held at any time since this reading of the boot clock. */
  public boolean wasHeldSince(VmId vmid, long bootMs) throws IOException {
    return contains(vmid)
        || records.ended().stream()
            .filter(ended -> ended.hold().guest().name().equals(vmid.toString()))
            .anyMatch(ended -> ended.hold().sinceBootMs() + ended.duration().toMillis() > bootMs);
  }

  public void requireNotHeld(VmId vmid) throws IOException {
    refuse(of(vmid));
  }

  /** Waits, without a limit, until the guest has resumed or was stopped. */
  public void awaitEnd(VmId vmid) throws InterruptedException {
    while (contains(vmid)) {
      Thread.sleep(POLL);
    }
  }

  static void refuse(Optional<Hold> hold) {
    if (hold.isPresent()) {
      throw new Refused(refusal(hold.get()));
    }
  }

  static String refusal(Hold hold) {
    return "%s %s is %s. Check 'pvecm status', or stop it with '%s'"
        .formatted(
            GuestType.of(hold.guest()).orElseThrow().label(),
            hold.guest().name(),
            HoldText.of(hold),
            GuestType.commandFor("stop", hold.guest()));
  }
}
