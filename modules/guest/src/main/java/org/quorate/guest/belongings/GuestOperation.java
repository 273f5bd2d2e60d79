package org.quorate.guest.belongings;

import org.quorate.model.Message;

/** An operation that copies, moves, restores or removes a guest; a column of {@link Fates}. */
public enum GuestOperation {
  CLONE("cl", Message.of("guest-operation.clone", "a clone")),
  TEMPLATE("te", Message.of("guest-operation.template", "the conversion to a template")),
  ROLLBACK("rb", Message.of("guest-operation.rollback", "a snapshot with its rollback")),
  RESTORE("re", Message.of("guest-operation.restore", "a restore under a free ID")),
  RESTORE_OVER(
      "ro", Message.of("guest-operation.restore-over", "a restore that replaces the guest")),
  DISK_MOVE("mv", Message.of("guest-operation.disk-move", "a disk move")),
  REASSIGNMENT("ra", Message.of("guest-operation.reassignment", "the reassignment of a disk")),
  MIGRATION("mi", Message.of("guest-operation.migration", "a migration")),
  FAILOVER("fo", Message.of("guest-operation.failover", "a failover from shared storage")),
  REPLICA_FAILOVER(
      "fr", Message.of("guest-operation.replica-failover", "a failover from a replica")),
  REMOTE_MIGRATION(
      "rm", Message.of("guest-operation.remote-migration", "a migration to another cluster")),
  RECOVERY_TEST("rt", Message.of("guest-operation.recovery-test", "a recovery test")),
  SWITCHOVER("sw", Message.of("guest-operation.switchover", "a switchover")),
  REMOTE_FAILOVER(
      "rf", Message.of("guest-operation.remote-failover", "a failover to another cluster")),
  FAILBACK("fb", Message.of("guest-operation.failback", "the failback after a switchover")),
  FAILBACK_AFTER_FAILOVER(
      "ff", Message.of("guest-operation.failback-after-failover", "the failback after a failover")),
  CONFIG_RESTORE("cr", Message.of("guest-operation.config-restore", "a configuration restore")),
  NODE_RENAME("nr", Message.of("guest-operation.node-rename", "the renaming of its node")),
  DESTRUCTION("de", Message.of("guest-operation.destruction", "its destruction"));

  private final String column;

  @SuppressWarnings("ImmutableEnumChecker") // a message's arguments are unmodifiable
  private final Message label;

  GuestOperation(String column, Message label) {
    this.column = column;
    this.label = label;
  }

  String column() {
    return column;
  }

  public Message label() {
    return label;
  }
}
