package org.quorate.migration.arrival;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.migration.nodes.VolumeRequest;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.WrittenVolume;

/**
 * The target's journal record of the volumes that a migration copies. The subject is the guest's
 * ID.
 *
 * @param live whether a QEMU was started to receive a running VM
 * @param written the copies as they were first seen; a record of 0.4.0 has none
 */
public record IncomingCopies(
    GuestType type,
    Migration migration,
    List<Copy> copies,
    CopyState state,
    boolean live,
    List<WrittenVolume> written) {
  private static final OperationKind CONTAINER =
      OperationKind.persistent(
              "container-arrival", "receiving", "complete", "outdated", "discarded")
          .retriedEvery(Duration.ofSeconds(5));

  private static final String LIVE = "live";

  /** Lines of {@code VOLUME FINGERPRINT}. */
  private static final String WRITTEN = "written";

  /**
   * One volume. Its line is {@code [KEY] TEMPORARY END [REQUEST]}.
   *
   * @param key a VM's option; empty for a container, whose volume may be in several sections
   * @param request what is copied; 0.3.0 did not record it for VMs
   * @param temporary its name until it is adopted; a cloud-init drive, which is generated and not
   *     copied, has its final name at once
   */
  public record Copy(
      String key, Optional<VolumeRequest> request, VolumeId temporary, VolumeId end) {
    static Copy parse(GuestType type, String line) {
      int first = type == GuestType.VM ? 1 : 0;
      String[] words = line.split(" ", first + 3);
      if (words.length < 3) {
        throw new InvalidInput(
            Message.of(
                "ct.migration.record",
                "invalid volume in a migration record: {line}",
                Quoted.of(line)));
      }
      return new Copy(
          type == GuestType.VM ? words[0] : "",
          Arrays.stream(words).skip(first + 2L).findFirst().map(VolumeRequest::parse),
          VolumeId.parse(words[first]),
          VolumeId.parse(words[first + 1]));
    }

    private String line(GuestType type) {
      return (type == GuestType.VM ? key + " " : "")
          + temporary
          + " "
          + end
          + request.map(one -> " " + one).orElse("");
    }

    public boolean isGenerated() {
      return temporary.equals(end);
    }
  }

  public IncomingCopies {
    copies = List.copyOf(copies);
    written = List.copyOf(written);
  }

  /** The record before any copy exists. */
  public IncomingCopies(
      GuestType type, Migration migration, List<Copy> copies, CopyState state, boolean live) {
    this(type, migration, copies, state, live, List.of());
  }

  public static OperationKind kind(GuestType type) {
    return type == GuestType.VM ? MigrationDiskRecords.TARGET_DISKS : CONTAINER;
  }

  private static String volumesKey(GuestType type) {
    return type == GuestType.VM ? "disks" : "volumes";
  }

  public static IncomingCopies of(Operation operation) {
    GuestType type = operation.kind().equals(CONTAINER) ? GuestType.CONTAINER : GuestType.VM;
    return new IncomingCopies(
        type,
        new Migration(
            VmId.parse(operation.subject()),
            new MigrationId(operation.detail("id")),
            new NodeName(operation.detail("node"))),
        operation.detail(volumesKey(type)).lines().map(line -> Copy.parse(type, line)).toList(),
        Arrays.stream(CopyState.values())
            .filter(state -> state.phase().equals(operation.phase()))
            .findFirst()
            .orElseThrow(),
        operation.details().containsKey(LIVE),
        operation
            .details()
            .getOrDefault(WRITTEN, "")
            .lines()
            .map(line -> line.split(" ", 2))
            .map(words -> new WrittenVolume(VolumeId.parse(words[0]), words[words.length - 1]))
            .toList());
  }

  Operation toOperation() {
    Operation operation =
        kind(type)
            .of(vmid().toString())
            .inPhase(state.phase())
            .with("id", migration.id())
            .with("node", migration.source())
            .with(
                volumesKey(type),
                copies.stream().map(copy -> copy.line(type)).collect(Collectors.joining("\n")))
            .withAllocated(copies.stream().map(Copy::temporary).toList());
    if (!written.isEmpty()) {
      operation =
          operation.with(
              WRITTEN,
              written.stream()
                  .map(one -> one.id() + " " + one.fingerprint())
                  .collect(Collectors.joining("\n")));
    }
    return live ? operation.with(LIVE, 1) : operation;
  }

  public VmId vmid() {
    return migration.vmid();
  }

  IncomingCopies in(CopyState next) {
    return new IncomingCopies(type, migration, copies, next, live, written);
  }

  IncomingCopies with(List<WrittenVolume> seen) {
    return new IncomingCopies(type, migration, copies, state, live, seen);
  }

  Optional<WrittenVolume> written(Copy copy) {
    return written.stream().filter(one -> one.id().equals(copy.temporary())).findAny();
  }

  public IncomingCopies asLive() {
    return new IncomingCopies(type, migration, copies, state, true, written);
  }

  /** Why the guest lacks these originals on the target, and the remedy. */
  Message explain(List<VolumeId> missing, List<VolumeId> kept) {
    Message remedy =
        Message.of(
            "migration.copies.original",
            "The original data is on node '{source}' ({volumes}): move the configuration file back there",
            migration.source(),
            names(missing));
    return switch (state) {
      case RECEIVING, DISCARDED ->
          Message.of(
              "migration.copies.incomplete",
              "its configuration was moved here before its migration had copied all data, and an incomplete copy is never used. {remedy}, or restore a backup if that node is lost",
              remedy);
      case COMPLETE, OUTDATED ->
          Message.of(
              "migration.copies.outdated",
              "its migration to this node did not finish, and it may have run since its data was copied. {remedy}. If that node is lost, attach the complete copy ({copies}) instead",
              remedy,
              names(kept));
      case UNVERIFIED ->
          Message.of(
              "migration.copies.unverified",
              "its migration to this node did not finish, and Quorate 0.3.0 or earlier did not record whether its data was copied completely. If node '{source}' still has {volumes}, move the configuration file back there. Otherwise restore a backup, or check the copy ({copies}) before you attach it",
              migration.source(),
              names(missing),
              names(kept));
    };
  }

  private static String names(List<VolumeId> volumes) {
    return volumes.stream().map(one -> "'" + one + "'").collect(Collectors.joining(", "));
  }
}
