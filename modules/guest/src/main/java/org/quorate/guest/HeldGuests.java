package org.quorate.guest;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.HoldRecords.Hold;
import org.quorate.containment.hold.HoldText;
import org.quorate.containment.writes.VmProcesses;
import org.quorate.linux.process.OperationGuard;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * The guests of any type that quorate-ha holds on this node. New operations on them are refused,
 * those in progress wait, and only a hard stop acts on them.
 *
 * @param run the directory of the VMs' pid files
 */
public record HeldGuests(HoldRecords records, Path run) {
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

  /** As {@link #of} for many guests. */
  public Map<VmId, Hold> among(Set<VmId> guests) throws IOException {
    Map<VmId, Hold> holds = new HashMap<>();
    for (ServiceId recorded : records.guests()) {
      if (VmId.isValid(recorded.name())) {
        VmId vmid = VmId.parse(recorded.name());
        if (guests.contains(vmid)) {
          of(vmid).ifPresent(hold -> holds.put(vmid, hold));
        }
      }
    }
    return holds;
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

  /**
   * Guards an operation that begins now. It waits while the guest is held, and is revoked if the
   * guest does not resume: another node may have run it since, even if it is back on this one.
   */
  public OperationGuard guard(VmId vmid) throws IOException {
    List<Optional<Hold>> before = discards(vmid);
    return OperationGuard.open(() -> {
      boolean held = contains(vmid); // first: a discard is recorded before its hold ends
      // A killed guest keeps its record for a while, but its stop needs the operation's lock.
      if ((held && !hasProcesses(vmid)) || !discards(vmid).equals(before)) {
        throw new OperationGuard.Revoked(
            "the operation was aborted, because guest %s was stopped while it was held and may have run on another node: see 'ha-manager status'"
                .formatted(vmid));
      }
      return held;
    });
  }

  private List<Optional<Hold>> discards(VmId vmid) throws IOException {
    return List.of(
        records.lastDiscarded(GuestType.VM.service(vmid)),
        records.lastDiscarded(GuestType.CONTAINER.service(vmid)));
  }

  private boolean hasProcesses(VmId vmid) throws IOException {
    return VmProcesses.of(run, vmid).hasQemu() || ContainerCgroup.of(vmid).isRunning();
  }

  static void refuse(Optional<Hold> hold) {
    if (hold.isPresent()) {
      throw new Refused(refusal(hold.get()));
    }
  }

  static Message refusal(Hold hold) {
    return Message.of(
        "guest.held",
        "{type} {vmid} is {hold}. Check 'pvecm status'. '{command}' would discard its memory",
        GuestType.of(hold.guest()).orElseThrow().label(),
        hold.guest().name(),
        HoldText.of(hold),
        GuestType.commandFor("stop", hold.guest()));
  }
}
