package org.quorate.storage;

import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;

/** The names of a guest's volumes, without storage-specific parts: {@code vm-100-disk-0}. */
public final class VolumeName {
  /** Follows the guest's ID in the names that {@link VolumeId#isRemoteReplica} accepts. */
  public static final String REMOTE_REPLICA = "remote-replica-";

  /** As {@link #REMOTE_REPLICA}, for {@link VolumeId#isRemoteStaging}. */
  public static final String REMOTE_STAGING = "remote-staging-";

  private static final Pattern REST = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_+-]{0,99}");

  private VolumeName() {}

  /**
   * Validates a requested name and strips its format extension.
   *
   * @throws InvalidInput when it is not a valid volume name for that guest
   */
  public static String of(VmId vmid, String typed) {
    String name = typed.replaceFirst("\\.(raw|qcow2)$", "");
    String prefix = "vm-" + vmid + "-";
    if (!name.startsWith(prefix)
        || !REST.matcher(name.substring(prefix.length())).matches()
        || name.startsWith(prefix + REMOTE_REPLICA)
        || name.startsWith(prefix + REMOTE_STAGING)) {
      throw new InvalidInput(
          Message.of(
              "volume.invalid-name",
              "'{name}' is not a valid volume name for guest {vmid}: use {prefix}NAME, or leave it empty for the next free name",
              Quoted.of(typed),
              vmid,
              prefix));
    }
    return name;
  }
}
