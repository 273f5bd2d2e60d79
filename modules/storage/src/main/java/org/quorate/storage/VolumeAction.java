package org.quorate.storage;

import org.quorate.model.Message;

/** What was to be done with a volume, as a refusal names it. */
public enum VolumeAction {
  BACK_UP,
  CLONE_RUNNING,
  CLONE_SNAPSHOT,
  DELETE_SNAPSHOT,
  FREE,
  LINK,
  MIGRATE,
  MIGRATE_LOCAL,
  MOVE_RUNNING,
  OVERWRITE,
  REASSIGN,
  RENAME,
  REPLICATE,
  RESIZE,
  ROLL_BACK,
  SNAPSHOT,
  TEMPLATE;

  /** The words between "cannot" and the volume. */
  public Message verb() {
    return switch (this) {
      case BACK_UP -> Message.of("volume.action.back-up", "back up");
      case CLONE_RUNNING -> Message.of("volume.action.clone-running", "clone a running VM's disk");
      case CLONE_SNAPSHOT -> Message.of("volume.action.clone-snapshot", "clone a snapshot of");
      case DELETE_SNAPSHOT -> Message.of("volume.action.delete-snapshot", "delete a snapshot of");
      case FREE -> Message.of("volume.action.free", "free");
      case LINK -> Message.of("volume.action.link", "create a linked clone of");
      case MIGRATE -> Message.of("volume.action.migrate", "migrate");
      case MIGRATE_LOCAL -> Message.of("volume.action.migrate-local", "migrate the local disk");
      case MOVE_RUNNING -> Message.of("volume.action.move-running", "move a running VM's disk");
      case OVERWRITE -> Message.of("volume.action.overwrite", "overwrite");
      case REASSIGN -> Message.of("volume.action.reassign", "reassign");
      case RENAME -> Message.of("volume.action.rename", "rename");
      case REPLICATE -> Message.of("volume.action.replicate", "replicate");
      case RESIZE -> Message.of("volume.action.resize", "resize");
      case ROLL_BACK -> Message.of("volume.action.roll-back", "roll back");
      case SNAPSHOT -> Message.of("volume.action.snapshot", "take a snapshot of");
      case TEMPLATE -> Message.of("volume.action.template", "make a template of");
    };
  }
}
