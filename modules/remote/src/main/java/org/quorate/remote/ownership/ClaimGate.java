package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.remote.StartGate;
import org.quorate.tree.remote.StartPermit;

/** Explains a {@link StartPermit}. It takes no lock, which a failed node might hold. */
public final class ClaimGate implements StartGate {
  private final ClaimStore store;
  private final StartPermit permit;
  private final InstantSource clock;
  private final Runnable wake;

  /** When guests started here; {@link Reconciler} removes those that it has recorded. */
  private final Map<VmId, Long> startedMs = new ConcurrentHashMap<>();

  /**
   * @param wake runs {@link ClusterBoot#beat} and the {@link Reconciler} soon
   */
  public ClaimGate(ClaimStore store, StartPermit permit, InstantSource clock, Runnable wake) {
    this.wake = wake;
    this.store = store;
    this.permit = permit;
    this.clock = clock;
  }

  @Override
  public Optional<Closed> check(VmId guest) throws IOException {
    boolean granted = permit.isGranted(guest);
    try {
      return store
          .read(guest)
          .filter(claim -> !granted || !claim.state().mayStart())
          .map(claim ->
              new Closed(
                  claim.state().isPassive(),
                  ClaimMessages.obstacle(claim).orElseGet(() -> checking(guest))));
    } catch (Refused unreadable) {
      return Optional.of(new Closed(false, unreadable.message()));
    }
  }

  private Message checking(VmId guest) {
    wake.run();
    return Message.of(
        "ownership.checking",
        "guest {vmid} is shared with another cluster, and this node is still checking whether the whole cluster was down",
        guest);
  }

  @Override
  public void started(VmId guest) {
    startedMs.put(guest, clock.millis());
  }

  Map<VmId, Long> starts() {
    return new HashMap<>(startedMs);
  }

  void recorded(Map<VmId, Long> starts) {
    starts.forEach(startedMs::remove);
  }
}
