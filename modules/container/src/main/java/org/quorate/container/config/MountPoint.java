package org.quorate.container.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;

/**
 * The value of {@code rootfs} or {@code mpN}: {@code local:200/vm-200-disk-1.raw,mp=/data,size=8G}.
 * Unknown properties are kept.
 *
 * @throws InvalidInput if a known property is invalid
 */
public record MountPoint(String key, PropertyString properties) {
  /** What is mounted. */
  public enum Kind {
    /** An existing volume of a storage. */
    VOLUME,
    /** {@code STORAGE:SIZE}: a volume that has yet to be allocated. */
    NEW,
    /** A directory of the host. */
    BIND,
    /** A block device of the host. */
    DEVICE
  }

  /**
   * A volume that has yet to be allocated.
   *
   * @param size 0 for a directory without a limit
   */
  public record NewVolume(StorageId storage, DiskSize size) {}

  public static final String ROOTFS = "rootfs";

  private static final String VOLUME = "volume";
  private static final Pattern NEW = Pattern.compile("([^:/]+):([0-9]+(?:\\.[0-9]+)?)");

  /** Also finds the property in a line that is invalid otherwise. */
  private static final Pattern BACKUP = Pattern.compile("(?:^|,)\\s*backup\\s*=\\s*(\\w+)");

  private static final List<String> MOUNT_OPTIONS =
      List.of("discard", "lazytime", "noatime", "nodev", "noexec", "nosuid");
  private static final Pattern WITH_UNIT = Pattern.compile("(?:[^:/]+:)?[0-9.]+ ?(?i:[KMGT]i?B?)");
  private static final String ID_RANGE = " *[ug]:[0-9]{1,10}:[0-9]{1,10}:[1-9][0-9]{0,9} *";

  /** The kernel takes 340 ranges of each kind. */
  private static final Pattern ID_MAP =
      Pattern.compile("passthrough|" + ID_RANGE + "(?:;" + ID_RANGE + "){0,679}+");

  private static final List<String> OF_ROOT =
      List.of(VOLUME, "acl", "idmap", "mountoptions", "quota", "replicate", "ro", "shared", "size");
  private static final List<String> OF_OTHERS =
      List.of(
          VOLUME,
          "mp",
          "acl",
          "backup",
          "idmap",
          "keepattrs",
          "mountoptions",
          "quota",
          "replicate",
          "ro",
          "shared",
          "size");

  public MountPoint {
    Properties read = new Properties(key, properties);
    String source = properties.get(VOLUME).orElse("");
    if (!isKey(key)) {
      throw new IllegalArgumentException("not the key of a mount point: " + key);
    } else if (source.isEmpty()) {
      throw read.missing(VOLUME, "STORAGE:SIZE");
    } else if (source.startsWith("/")) {
      read.path(VOLUME, source);
    } else if (WITH_UNIT.matcher(source).matches()) {
      throw read.wrong(
          VOLUME,
          Message.of(
              "ct.use.new-volume",
              "use STORAGE:SIZE with the size in GiB and no unit, such as local:8"));
    } else if (newVolume(source).isEmpty()) {
      VolumeId.parse(source);
    }
    if (!key.equals(ROOTFS)) {
      String path = properties.get("mp").orElseThrow(() -> read.missing("mp", "/PATH"));
      if (read.path("mp", path).equals("/")) {
        throw read.wrong(
            "mp", Message.of("ct.use.directory", "use a directory below the container's root"));
      }
    }
    properties.get("size").ifPresent(DiskSize::parse);
    read.matching(
        "idmap",
        ID_MAP,
        Message.of(
            "ct.use.idmap", "use passthrough, or entries such as u:1000:1005:1 separated by ';'"));
    if (!MOUNT_OPTIONS.containsAll(mountOptions(properties))) {
      throw read.wrong(
          "mountoptions",
          Message.of("ct.use.mount-options", "separate any of {choices} with ';'", MOUNT_OPTIONS));
    }
    for (String flag :
        List.of("acl", "backup", "keepattrs", "quota", "replicate", "ro", "shared")) {
      properties.flag(flag, false);
    }
  }

  public static MountPoint parse(String key, String text) {
    return new MountPoint(key, PropertyString.parse(text, VOLUME));
  }

  /** Reads a {@code key: value} of a configuration; empty when the key is not a mount point's. */
  public static Optional<MountPoint> of(String key, String value) {
    return isKey(key) ? Optional.of(parse(key, value)) : Optional.empty();
  }

  /** Whether the key is {@code rootfs} or {@code mpN}. */
  public static boolean isKey(String key) {
    return DriveKeys.MOUNT_POINT.matcher(key).matches();
  }

  /** The mount points in mount order: the root first, and each path before those below it. */
  public static List<MountPoint> in(Map<String, String> values) {
    return values.entrySet().stream()
        .flatMap(entry -> of(entry.getKey(), entry.getValue()).stream())
        .sorted(Comparator.comparingLong(MountPoint::depth).thenComparingInt(MountPoint::index))
        .toList();
  }

  /**
   * The volume that the value of {@code rootfs}, {@code mpN} or {@code unusedN} names, even if its
   * other properties are invalid: a typing error must not make a volume look unreferenced.
   */
  public static Optional<VolumeId> volumeIn(String value) {
    for (String part : value.split(",", -1)) {
      String source = part.strip().replaceFirst("^volume\\s*=\\s*", "");
      try {
        if (!NEW.matcher(source).matches()) {
          return Optional.of(VolumeId.parse(source));
        }
      } catch (InvalidInput otherProperty) {
        // The volume may be any of the parts.
      }
    }
    return Optional.empty();
  }

  public boolean isRoot() {
    return key.equals(ROOTFS);
  }

  /** The N of {@code mpN}; -1 for the root. */
  public int index() {
    return isRoot() ? -1 : Integer.parseInt(key.substring("mp".length()));
  }

  public Kind kind() {
    return hostPath()
        .map(path -> path.startsWith("/dev/") ? Kind.DEVICE : Kind.BIND)
        .orElseGet(() -> newVolume().isPresent() ? Kind.NEW : Kind.VOLUME);
  }

  /** The volume, the host's path or {@code STORAGE:SIZE}, as written. */
  public String source() {
    return properties.get(VOLUME).orElseThrow();
  }

  /** Present for {@link Kind#VOLUME}. */
  public Optional<VolumeId> volume() {
    return kind() == Kind.VOLUME ? Optional.of(VolumeId.parse(source())) : Optional.empty();
  }

  /** Present for {@link Kind#NEW}. */
  public Optional<NewVolume> newVolume() {
    return newVolume(source());
  }

  /** Present for {@link Kind#BIND} and {@link Kind#DEVICE}. */
  public Optional<String> hostPath() {
    return Optional.of(source())
        .filter(path -> path.startsWith("/"))
        .map(path -> read().path(VOLUME, path));
  }

  /** The absolute path in the container, without a trailing slash; {@code /} for the root. */
  public String path() {
    return isRoot() ? "/" : read().path("mp", properties.get("mp").orElseThrow());
  }

  public Optional<DiskSize> size() {
    return properties.get("size").map(DiskSize::parse);
  }

  public boolean readOnly() {
    return properties.flag("ro", false);
  }

  /** Whether a backup includes it: the root's volume, and other volumes with {@code backup=1}. */
  public boolean backup() {
    return hostPath().isEmpty() && (isRoot() || properties.flag("backup", false));
  }

  public boolean replicate() {
    return properties.flag("replicate", true);
  }

  /** Whether the administrator declares the source to be available on all nodes. */
  public boolean shared() {
    return properties.flag("shared", false);
  }

  public boolean quota() {
    return properties.flag("quota", false);
  }

  /** Empty for the file system's default. */
  public Optional<Boolean> acl() {
    return properties.get("acl").flatMap(Flag::parse);
  }

  /** Whether owner and mode are taken from the directory beneath it. */
  public boolean keepAttributes() {
    return properties.flag("keepattrs", false);
  }

  public List<String> mountOptions() {
    return mountOptions(properties);
  }

  /** The property {@code idmap}, as written. */
  public Optional<String> idMap() {
    return properties.get("idmap");
  }

  /** This mount point with another volume, or with {@code STORAGE:SIZE}. */
  public MountPoint withSource(String source) {
    return with(VOLUME, source);
  }

  public MountPoint withVolume(VolumeId volume) {
    return withSource(volume.toString());
  }

  public MountPoint withSize(DiskSize size) {
    return with("size", size.bytes() == 0 ? "0T" : size.toString());
  }

  /** This mount point with its volume allocated. */
  public MountPoint allocated(VolumeId volume, DiskSize size) {
    return withVolume(volume).withSize(size);
  }

  /**
   * A value that a user has given. Unless it says otherwise, a volume that becomes a mount point is
   * backed up, and one that is mounted already stays as it is. Proxmox VE's format reads a missing
   * {@code backup} as 0, so the default must be written.
   *
   * @param present the container's options
   */
  public MountPoint withBackupDefault(Map<String, String> present) {
    if (isRoot() || hostPath().isPresent() || hasBackupChoice()) {
      return this;
    }
    for (Map.Entry<String, String> option : present.entrySet()) {
      if (option.getKey().startsWith("mp")
          && isKey(option.getKey())
          && volumeIn(option.getValue())
              .flatMap(old -> volume().filter(old::isSameAs))
              .isPresent()) {
        Matcher former = BACKUP.matcher(option.getValue());
        return former.find() ? with("backup", Flag.text(!Flag.isOff(former.group(1)))) : this;
      }
    }
    return with("backup", Flag.text(true));
  }

  /** Whether it has the property {@code backup}, with either value. */
  public boolean hasBackupChoice() {
    return properties.get("backup").filter(value -> !value.isEmpty()).isPresent();
  }

  public MountPoint with(String property, String value) {
    return new MountPoint(key, properties.with(property, value));
  }

  public MountPoint without(String property) {
    return new MountPoint(key, properties.without(property));
  }

  /** The stored form of a new value: the source first, then the properties by name. */
  MountPoint normal() {
    read().requireOnly(known(key));
    PropertyString sorted = PropertyString.empty(VOLUME);
    for (String name : OF_OTHERS) {
      Optional<String> value =
          name.equals("mp") && !isRoot() ? Optional.of(path()) : properties.get(name);
      if (value.filter(text -> !text.isEmpty()).isPresent()) {
        sorted = sorted.with(name, value.get());
      }
    }
    return new MountPoint(key, sorted);
  }

  /** The properties of {@code rootfs} or {@code mpN}. */
  static List<String> known(String key) {
    return key.equals(ROOTFS) ? OF_ROOT : OF_OTHERS;
  }

  private long depth() {
    return isRoot() ? 0 : path().chars().filter(c -> c == '/').count();
  }

  private Properties read() {
    return new Properties(key, properties);
  }

  private static List<String> mountOptions(PropertyString properties) {
    return Pattern.compile(";")
        .splitAsStream(properties.get("mountoptions").orElse(""))
        .filter(word -> !word.isEmpty())
        .toList();
  }

  private static Optional<NewVolume> newVolume(String source) {
    Matcher m = NEW.matcher(source);
    if (!m.matches()) {
      return Optional.empty();
    }
    DiskSize size = m.group(2).matches("[0.]+") ? new DiskSize(0) : DiskSize.gibibytes(m.group(2));
    return Optional.of(new NewVolume(new StorageId(m.group(1)), size));
  }

  /** The text for the file. */
  @Override
  public String toString() {
    return properties.toString();
  }

  /** One sentence for each property that has no effect on any node or storage. */
  public List<Message> unsupported() {
    List<Message> reasons = new ArrayList<>();
    if (quota()) {
      reasons.add(
          Message.of(
              "guest-file.quota-ignored",
              "'quota' has no effect: user quotas inside containers are not supported"));
    }
    if (acl().equals(Optional.of(false))) {
      reasons.add(
          Message.of(
              "guest-file.acl-ignored",
              "'acl=0' has no effect: ACLs are available if the file system has them"));
    }
    return reasons;
  }
}
