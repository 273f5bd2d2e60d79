package org.quorate.guest.volume;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.TrackedOperation;

/**
 * Where a created, restored or cloned guest goes once its configuration is written: into its pool,
 * and to a clone's target node. The journal has it before that write.
 *
 * @param details kept in the journal for the registry; empty if there is nothing to recover
 */
public record GuestPlacement(Registry registry, Map<String, String> details) {
  /** For both types of guest. The subject is the guest's ID and a random one. */
  public static final OperationKind KIND = OperationKind.persistent("guest-placement", "placing");

  public static final GuestPlacement NONE = new GuestPlacement((_, _, _, _) -> {}, Map.of());

  private static final String DIGEST = "digest";
  private static final String TARGET = "node";

  /** Adds a complete guest to its pool. It may be repeated. */
  @FunctionalInterface
  public interface Registry {
    void add(GuestType type, VmId vmid, Map<String, String> details, Progress progress)
        throws IOException;
  }

  /** This placement, followed by a handover to another node. */
  public GuestPlacement on(NodeName target) {
    Map<String, String> all = new HashMap<>(details);
    all.put(TARGET, target.value());
    return new GuestPlacement(registry, all);
  }

  /** Call with the guest's lock held, and close the result before releasing that. */
  public Pending begin(RecordedVolumes.Context<?> context, VmId vmid) {
    return new Pending(context, vmid);
  }

  /** The placement of one guest. Closing it removes its record. */
  public final class Pending implements AutoCloseable {
    private final RecordedVolumes.Context<?> context;
    private final VmId vmid;

    /** Set by {@link #record}, and reset by {@link #close}. */
    private TrackedOperation tracked = () -> {};

    /** Set by {@link #record}. */
    private Optional<Operation> recorded = Optional.empty();

    private Pending(RecordedVolumes.Context<?> context, VmId vmid) {
      this.context = context;
      this.vmid = vmid;
    }

    /** Call once, before the complete configuration is written. */
    public void record(GuestConfig config) {
      if (details.isEmpty()) {
        return;
      }
      Operation record = KIND.of(vmid + "." + UUID.randomUUID()).with(DIGEST, config.digest());
      for (Map.Entry<String, String> detail : details.entrySet()) {
        record = record.with(detail.getKey(), detail.getValue());
      }
      tracked = context.journal().track(record);
      recorded = Optional.of(record);
    }

    /**
     * Call before the recorded configuration changes, and before the guest starts. After a failure,
     * the journal tries again.
     */
    public void complete(Progress progress) throws IOException {
      try {
        place(context.store(), vmid, false, progress);
      } catch (IOException | Refused failed) {
        close();
        if (recorded.isPresent()) {
          context.journal().write(recorded.get());
          progress.line(
              context.store().type().label(vmid)
                  + " exists, and its placement is tried again: see 'quorate operations'");
        }
        throw failed;
      }
      close();
    }

    @Override
    public void close() {
      tracked.close();
      tracked = () -> {};
    }
  }

  /** The handover is last, because the recovery acts only on a guest of this node. */
  private void place(ConfigStore<?> store, VmId vmid, boolean running, Progress progress)
      throws IOException {
    registry.add(store.type(), vmid, details, progress);
    String target = details.get(TARGET);
    if (target != null && running) {
      progress.warn("the clone is running on this node: migrate it to node '" + target + "'");
    } else if (target != null) {
      store.handOver(vmid, new NodeName(target));
      progress.line("the clone is on node '" + target + "'");
    }
  }

  /** Whether a recovery that changes the guest's configuration has to wait. */
  public static boolean isPendingFor(Journal journal, String vmid) throws IOException {
    return journal.list(KIND).stream().anyMatch(record -> record.subject().startsWith(vmid + "."));
  }

  /**
   * Recovers {@link #KIND} for one type of guest. A guest with another configuration may be someone
   * else's, which the pool's users must not get.
   */
  public static Outcome recover(
      GuestVolumes<?> guests, Operation record, Registry registry, Progress progress)
      throws IOException, InterruptedException {
    return guests.recoverLocked(
        record,
        (vmid, config) -> {
          if (config.digest().equals(record.detail(DIGEST))) {
            new GuestPlacement(registry, record.details())
                .place(guests.store(), vmid, guests.isRunning(vmid), progress);
          } else if (config.get("lock").isEmpty()) {
            progress.warn(
                guests.label(vmid) + " has changed since this task: check its pool and its node");
          }
        });
  }
}
