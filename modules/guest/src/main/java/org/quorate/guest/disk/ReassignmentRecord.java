package org.quorate.guest.disk;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.VolumeId;

/**
 * The journal record of a {@link VolumeHandover}, during which no configuration references the
 * disk.
 *
 * @param from the source guest's option
 * @param to the target guest's option
 * @param value of the source option
 * @param others the target guest's earlier volumes on the storage; any other one is the disk
 */
public record ReassignmentRecord(
    VmId giver, String from, VmId taker, String to, String value, List<VolumeId> others) {
  /** The subject is {@code GIVER.OPTION}. */
  public static final OperationKind KIND = OperationKind.persistent("disk-reassign", "renaming");

  /** The same between containers. */
  public static final OperationKind CONTAINER_KIND =
      OperationKind.persistent("container-reassign", "renaming");

  public ReassignmentRecord {
    others = List.copyOf(others);
  }

  static ReassignmentRecord of(Operation operation) {
    return new ReassignmentRecord(
        VmId.parse(operation.detail("vmid")),
        operation.detail("disk"),
        VmId.parse(operation.detail("target-vmid")),
        operation.detail("target-disk"),
        operation.detail("value"),
        operation.detail("target-volumes").lines().map(VolumeId::parse).toList());
  }

  /** Whether the guest may own a disk that no configuration references yet, and that must stay. */
  public static boolean isPendingFor(Journal journal, VmId vmid) throws IOException {
    return Stream.concat(journal.list(KIND).stream(), journal.list(CONTAINER_KIND).stream())
        .map(ReassignmentRecord::of)
        .anyMatch(pending -> pending.giver().equals(vmid) || pending.taker().equals(vmid));
  }

  /** As {@link #isPendingFor}, before volumes are freed: it fails if a record is invalid. */
  public static boolean keepsVolumesOf(Journal journal, VmId vmid) throws IOException {
    journal.requireValid(KIND);
    journal.requireValid(CONTAINER_KIND);
    return isPendingFor(journal, vmid);
  }

  public Operation toOperation() {
    return toOperation(KIND);
  }

  /** As a record of {@link #KIND} or {@link #CONTAINER_KIND}. */
  public Operation toOperation(OperationKind kind) {
    return kind.of(giver + "." + from)
        .with("vmid", giver)
        .with("disk", from)
        .with("target-vmid", taker)
        .with("target-disk", to)
        .with("value", value)
        .with(
            "target-volumes",
            others.stream().map(VolumeId::toString).collect(Collectors.joining("\n")));
  }
}
