package org.quorate.offsite.migration;

import java.util.Collection;
import java.util.Optional;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.VolumeId;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteName;

/** The source's journal record of a migration. */
record Departure(Operation record) {
  static final String NODE = "target-node";
  private static final String TYPE = "type";
  private static final String IDENTITY = "identity";
  private static final String REMOTE = "remote";
  private static final String METHOD = "method";
  private static final String TARGET_ID = "target-vmid";
  private static final String DELETE = "delete";
  private static final String ACCEPTED = "accepted";
  private static final String PROBLEM = "problem";

  static Operation of(
      MigrationOffer offer, RemoteName remote, Collection<VolumeId> volumes, boolean delete) {
    return RemoteMigrationRecords.OUTGOING
        .of(offer.guest().vmid() + "." + offer.identity())
        .with(TYPE, offer.guest().type().apiName())
        .with(IDENTITY, offer.identity())
        .with(REMOTE, remote)
        .with(METHOD, offer.method())
        .with(TARGET_ID, offer.vmid())
        .with(DELETE, delete)
        .withAllocated(volumes);
  }

  GuestType type() {
    return GuestType.ofApiName(record.detail(TYPE)).orElseThrow();
  }

  VmId vmid() {
    return VmId.parse(record.mainSubject());
  }

  String label() {
    return type().label(vmid());
  }

  GuestIdentity identity() {
    return new GuestIdentity(record.detail(IDENTITY));
  }

  RemoteName remote() {
    return new RemoteName(record.detail(REMOTE));
  }

  String method() {
    return record.detail(METHOD);
  }

  /** The guest's name in the other cluster. */
  String targetLabel() {
    return type().label(targetId());
  }

  VmId targetId() {
    return VmId.parse(record.detail(TARGET_ID));
  }

  /** The target's answer, once it is recorded. */
  Optional<Arrivals.Ended> answer() {
    return Optional.ofNullable(record.details().get(ACCEPTED))
        .map(accepted ->
            new Arrivals.Ended(
                Flag.isOn(accepted), Optional.ofNullable(record.details().get(PROBLEM))));
  }

  Operation answered(Arrivals.Ended answer) {
    Operation next = record.with(ACCEPTED, answer.accepted());
    return answer.problem().map(why -> next.with(PROBLEM, why)).orElse(next);
  }

  /** Empty until the target has answered. */
  Optional<NodeName> node() {
    return Optional.ofNullable(record.details().get(NODE)).map(NodeName::new);
  }

  boolean deletes() {
    return Flag.isOn(record.detail(DELETE));
  }

  boolean isIn(String phase) {
    return record.phase().equals(phase);
  }
}
