package org.quorate.guest.volume;

import java.util.List;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.NameClaim;
import org.quorate.storage.VolumeId;

/**
 * The journal record of {@link RecordedVolumes}: the volumes that an operation has allocated or is
 * about to free, and that no configuration may name.
 *
 * @param newGuest whether the guest itself is being created, not only its disks
 * @param vmid the guest that gets the disks
 * @param taskGuest the guest that the operation's task is about: a clone's source
 */
public record Allocation(boolean newGuest, VmId vmid, VmId taskGuest, List<VolumeId> disks) {
  public static final String DISKS = "disks";
  public static final String GUEST = "guest";
  private static final String TASK_GUEST = "task-vmid";

  /** A detail that is present if the operation has written the new guest's firewall file. */
  static final String COPIED_RULES = "copied-rules";

  /** The subject is {@code VMID.UNIQUE}. The phase says what a rollback removes. */
  public static final OperationKind KIND =
      OperationKind.persistent("disk-allocation", DISKS, GUEST);

  public Allocation {
    disks = List.copyOf(disks);
  }

  public static Allocation of(Operation operation) {
    return new Allocation(
        operation.phase().equals(GUEST),
        VmId.parse(operation.detail("vmid")),
        VmId.parse(operation.detail(TASK_GUEST)),
        operation.allocated().stream().map(VolumeId::parse).toList());
  }

  public Operation toOperation(String subject) {
    return toOperation(KIND, subject);
  }

  /** The record under a kind that has the phases of {@link #KIND}. */
  public Operation toOperation(OperationKind kind, String subject) {
    return kind.of(subject)
        .inPhase(newGuest ? GUEST : DISKS)
        .with("vmid", vmid)
        .with(TASK_GUEST, taskGuest)
        .withAllocated(disks);
  }

  /** Accepts only names that no record of these kinds has, so that no recovery frees the volume. */
  public static NameClaim unrecorded(Journal journal, OperationKind... kinds) {
    return volume -> {
      for (OperationKind kind : kinds) {
        for (Operation record : journal.list(kind)) {
          if (of(record).disks().stream().anyMatch(volume::isSameAs)) {
            return false;
          }
        }
      }
      return true;
    };
  }
}
