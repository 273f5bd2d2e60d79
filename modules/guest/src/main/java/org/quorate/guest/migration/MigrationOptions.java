package org.quorate.guest.migration;

import java.util.Optional;
import org.quorate.guest.config.VmConfig;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * How a migration is carried out.
 *
 * @param bytesPerSecond the most to send; 0 = without limit
 * @param downtimeMs how long the guest may stand still at the end
 * @param network the CIDR of the network to use; empty for the cluster's
 * @param localDisks whether disks that only the source has are copied
 * @param storages where those disks go
 * @param compressed whether the memory is compressed on its way
 * @param encrypted whether the memory is encrypted on its way, and both nodes prove who they are
 * @param converges whether QEMU slows a guest down that changes its memory faster than it is sent
 * @param postCopy whether the guest goes over after one pass through its memory, and the rest
 *     follows
 */
public record MigrationOptions(
    long bytesPerSecond,
    int downtimeMs,
    Optional<String> network,
    boolean localDisks,
    TargetStorages storages,
    boolean compressed,
    boolean converges,
    boolean encrypted,
    boolean postCopy) {
  /** Proxmox VE's default of {@code migrate_downtime}. */
  public static final int DOWNTIME_MS = 100;

  /** A guest that dirties its memory faster than it is sent gets more, up to this. */
  public static final int DOWNTIME_MAX_MS = 2_000;

  /** After each so many rounds the permitted downtime is doubled. */
  private static final int ROUNDS = 5;

  private static final int FIRST_PART = 5;

  private static final long KIB = 1024;
  private static final long MIB = 1024 * 1024;

  /**
   * From what the administrator said, the guest's {@code migrate_speed} (MB/s) and {@code
   * migrate_downtime} (s), and datacenter.cfg's {@code migration} and {@code bwlimit} (KiB/s), in
   * this order.
   *
   * @param kibibytesPerSecond negative when not given
   * @param network empty when not given
   */
  public static MigrationOptions of(
      long kibibytesPerSecond, Optional<String> network, VmConfig guest, String datacenter) {
    long speed = kibibytesPerSecond * KIB;
    if (kibibytesPerSecond < 0) {
      long megabytes = (long) (number("migrate_speed", guest.get("migrate_speed")) * MIB);
      speed = megabytes > 0 ? megabytes : bwlimit(datacenter) * KIB;
    }
    double seconds = number("migrate_downtime", guest.get("migrate_downtime"));
    int downtime = seconds > 0 ? (int) Math.min(seconds * 1000, DOWNTIME_MAX_MS) : DOWNTIME_MS;
    return new MigrationOptions(
            speed, Math.max(1, downtime), network.or(() -> network(datacenter, "migration")))
        .encrypted(!isInsecure(datacenter));
  }

  /** Terms for a guest whose disks both nodes have. */
  public MigrationOptions(long bytesPerSecond, int downtimeMs, Optional<String> network) {
    this(bytesPerSecond, downtimeMs, network, false, TargetStorages.SAME, false, true, true, false);
  }

  /** The same, with disks that only the source has. */
  public MigrationOptions withLocalDisks() {
    return withLocalDisks(TargetStorages.SAME);
  }

  /** The same, with disks that are copied to those storages. */
  public MigrationOptions withLocalDisks(TargetStorages to) {
    return new MigrationOptions(
        bytesPerSecond, downtimeMs, network, true, to, compressed, converges, encrypted, postCopy);
  }

  /** The same, as an administrator wants the memory to be sent. */
  public MigrationOptions sending(boolean compressing, boolean converging) {
    return new MigrationOptions(
        bytesPerSecond,
        downtimeMs,
        network,
        localDisks,
        storages,
        compressing,
        converging,
        encrypted,
        postCopy);
  }

  /** The same, encrypted or not. */
  public MigrationOptions encrypted(boolean encrypting) {
    return new MigrationOptions(
        bytesPerSecond,
        downtimeMs,
        network,
        localDisks,
        storages,
        compressed,
        converges,
        encrypting,
        postCopy);
  }

  /** The same, with the rest of the memory following the guest. */
  public MigrationOptions withPostCopy() {
    if (localDisks || compressed) {
      throw new InvalidInput(
          "post-copy is for disks that both nodes see, and without compression: leave it out");
    }
    return new MigrationOptions(
        bytesPerSecond, downtimeMs, network, false, storages, false, false, encrypted, true);
  }

  /** What the target must know of it. */
  public StreamOptions stream() {
    return new StreamOptions(network, compressed, encrypted, postCopy);
  }

  /**
   * The downtime to permit at first, in milliseconds: a guest that changes little of its memory has
   * sent all but that soon, and stands still for no longer than it must.
   */
  public int firstDowntimeMs() {
    return Math.max(1, downtimeMs / FIRST_PART);
  }

  /** The downtime to permit after so many rounds, in milliseconds. */
  public int downtimeMs(long rounds) {
    long doublings = Math.min(10, Math.max(0, rounds / ROUNDS));
    return (int) Math.max(downtimeMs, Math.min(DOWNTIME_MAX_MS, (long) downtimeMs << doublings));
  }

  /** The {@code network} that datacenter.cfg names for {@code migration} or {@code replication}. */
  public static Optional<String> network(String datacenter, String option) {
    return option(datacenter, option)
        .flatMap(value -> PropertyString.parse(value, "type").get("network"));
  }

  /** Whether datacenter.cfg has the memory of guests sent as it is. */
  public static boolean isInsecure(String datacenter) {
    return option(datacenter, "migration")
        .flatMap(value -> PropertyString.parse(value, "type").get("type"))
        .filter("insecure"::equals)
        .isPresent();
  }

  private static long bwlimit(String text) {
    return (long)
        number(
            "bwlimit",
            option(text, "bwlimit")
                .map(value -> PropertyString.parse(value, "default"))
                .flatMap(limits -> limits.get("migration").or(() -> limits.get("default"))));
  }

  private static Optional<String> option(String text, String key) {
    return text.lines()
        .filter(line -> line.startsWith(key + ":"))
        .map(line -> line.substring(key.length() + 1).strip())
        .findFirst();
  }

  private static double number(String key, Optional<String> text) {
    if (text.isEmpty()) {
      return 0;
    }
    if (!text.get().matches("[0-9]{1,12}(\\.[0-9]{1,6})?")) {
      throw new InvalidInput(key + " '" + Quoted.of(text.get()) + "' is not a number");
    }
    return Double.parseDouble(text.get());
  }
}
