package org.quorate.model.config;

import java.util.regex.Pattern;

/**
 * The keys of a guest's configuration that name a drive or volume. They decide what is freed,
 * replicated and protected, so no other class lists them.
 */
public final class DriveKeys {
  private static final String VISIBLE_BUSES = "ide|sata|scsi|virtio";
  private static final String BUSES = VISIBLE_BUSES + "|efidisk|tpmstate";

  /** A VM's drive, EFI disk or TPM state. Group 1 is the bus, and group 2 the index. */
  public static final Pattern DRIVE = Pattern.compile("(" + BUSES + ")([0-9]{1,2})");

  /** As {@link #DRIVE}, for safeguards, which must also cover a key with an invalid index. */
  public static final Pattern DRIVE_WITH_ANY_INDEX = Pattern.compile("(?:" + BUSES + ")[0-9]+");

  /** A disk or CD drive that the VM sees. */
  public static final Pattern VISIBLE_DRIVE =
      Pattern.compile("(?:" + VISIBLE_BUSES + ")[0-9]{1,2}");

  /** A drive on a bus that supports hotplug. */
  public static final Pattern HOTPLUG_DRIVE = Pattern.compile("(?:scsi|virtio)[0-9]+");

  /** A VM's EFI disk or TPM state. */
  public static final Pattern FIRMWARE = Pattern.compile("efidisk0|tpmstate0");

  /** A drive in an API parameter. The pattern's text is part of the released schema. */
  public static final Pattern DRIVE_PARAMETER =
      Pattern.compile("ide[0-3]|sata[0-5]|scsi([12]?[0-9]|30)|virtio(1?[0-9])|" + FIRMWARE);

  /**
   * A container's root volume or mount point. The pattern's text is part of the released schema.
   */
  public static final Pattern MOUNT_POINT = Pattern.compile("rootfs|mp(0|[1-9][0-9]{0,2})");

  /** As {@link #MOUNT_POINT}, for unvalidated text, in which an index may have leading zeros. */
  public static final Pattern UNVALIDATED_MOUNT_POINT = Pattern.compile("rootfs|mp[0-9]{1,3}");

  /** A detached volume of either guest type. */
  public static final Pattern UNUSED = Pattern.compile("unused[0-9]{1,3}");

  /** Every key, of either guest type and with any index, that can keep a volume in use. */
  public static final Pattern VOLUME_REFERENCE =
      Pattern.compile(DRIVE_WITH_ANY_INDEX + "|(?:unused|mp)[0-9]+|vmstate|rootfs|cdrom");

  private DriveKeys() {}
}
