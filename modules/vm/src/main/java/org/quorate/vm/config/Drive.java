package org.quorate.vm.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.Content;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;

/**
 * A disk or CD drive: {@code local:100/vm-100-disk-0.raw,size=8G,cache=none}. Before it exists a
 * disk is written {@code local:8}, meaning 8 GiB to be allocated. A disk or drive of the host
 * itself is named by its path, {@code /dev/disk/by-id/…}, or {@code cdrom}.
 *
 * @throws InvalidInput when the text names no disk
 */
public record Drive(Bus bus, int index, PropertyString properties) {
  /** The bus of a drive. */
  public enum Bus {
    IDE,
    SATA,
    SCSI,
    VIRTIO,
    /** The UEFI variable store; not visible to the guest as a drive. */
    EFIDISK,
    /** The TPM state; not visible to the guest as a drive. */
    TPMSTATE;

    /** Whether the guest sees a drive there. */
    public boolean isVisibleToGuest() {
      return this != EFIDISK && this != TPMSTATE;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A disk that has yet to be allocated.
   *
   * @param seed whether it is a drive for cloud-init
   */
  public record NewDisk(StorageId storage, DiskSize size, DiskFormat format, boolean seed) {}

  /** The size of a cloud-init drive. */
  public static final DiskSize SEED_SIZE = new DiskSize(4 << 20);

  /** The size of a TPM state, regardless of the requested size. */
  public static final DiskSize TPM_SIZE = new DiskSize(4 << 20);

  private static final Pattern NEW = Pattern.compile("([^:]+):([0-9]+(?:\\.[0-9]+)?)");
  private static final Pattern NEW_SEED = Pattern.compile("([^:/]+):cloudinit");
  private static final Pattern SEED = Pattern.compile("(?:.*/)?vm-[0-9]+-cloudinit(?:\\..*)?");
  private static final Pattern DEVICE = Pattern.compile("/dev/[A-Za-z0-9_.:+@%/-]{1,240}");
  private static final String FILE = "file";
  private static final String IMPORT_FROM = "import-from";
  private static final String CDROM = "cdrom";

  /** In place of the format. Releases without live restore reject it, and thus the drive. */
  private static final String UNFINISHED = "restoring";

  /** The size of an EFI disk of either type, regardless of the requested size. */
  private static final DiskSize EFI_SIZE = new DiskSize(128 << 10);

  private static final DiskSize EFI_4M_SIZE = new DiskSize(528 << 10);
  private static final Set<String> CACHES =
      Set.of("none", "writethrough", "writeback", "unsafe", "directsync");

  public Drive {
    String file = file(properties);
    if (file.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "drive.no-volume",
              "{key}: '{value}' specifies no volume",
              (bus.word() + index),
              Quoted.of(properties.toString())));
    }
    boolean cd = properties.get("media").orElse("disk").equals("cdrom");
    if ((file.equals("none") || file.equals(CDROM)) && !cd) {
      throw new InvalidInput(
          Message.of(
              "drive.needs-cdrom", "{key}: '{file}' needs media=cdrom", bus.word() + index, file));
    }
    Matcher fresh = NEW.matcher(file);
    if (file.startsWith("/")) {
      if (!DEVICE.matcher(file).matches() || file.contains("..")) {
        throw new InvalidInput(
            Message.of(
                "drive.not-device",
                "{key}: '{file}' is not a device: use /dev/disk/by-id/NAME, or a volume STORAGE:NAME",
                (bus.word() + index),
                Quoted.of(file)));
      }
    } else if (fresh.matches()) {
      if (bus.isVisibleToGuest() && properties.get(IMPORT_FROM).isEmpty()) {
        DiskSize.gibibytes(fresh.group(2));
      }
      var unused = new StorageId(fresh.group(1));
    } else if (!file.equals("none") && !file.equals(CDROM)) {
      VolumeId.parse(file);
    }
    properties.get("cache").ifPresent(cache -> choice("cache", cache, CACHES));
    properties.get("media").ifPresent(media -> choice("media", media, Set.of("disk", "cdrom")));
    properties
        .get("aio")
        .ifPresent(aio -> choice("aio", aio, Set.of("threads", "native", "io_uring")));
    properties
        .get("queues")
        .filter(queues -> !queues.matches("[1-9][0-9]{0,2}"))
        .ifPresent(queues -> {
          throw new InvalidInput(
              Message.of(
                  "drive.queues",
                  "{key}: queues '{queues}' is outside the range 1 to 999",
                  (bus.word() + index),
                  Quoted.of(queues)));
        });
    properties
        .get("format")
        .filter(format -> !format.equals(UNFINISHED))
        .ifPresent(DiskFormat::parse);
    properties.get("size").ifPresent(DiskSize::parse);
    var limits = Throttle.of(properties);
    for (String flag :
        List.of(
            "iothread", "ssd", "ro", "backup", "replicate", "shared", "snapshot", "scsiblock")) {
      properties.flag(flag, false);
    }
  }

  public static Drive parse(Bus bus, int index, String text) {
    return new Drive(bus, index, PropertyString.parse(text, FILE));
  }

  /** Reads a {@code key: value} of a configuration; empty when the key is not a drive's. */
  public static Optional<Drive> of(String key, String value) {
    Matcher m = DriveKeys.DRIVE.matcher(key);
    return m.matches()
        ? Optional.of(
            parse(
                Bus.valueOf(m.group(1).toUpperCase(Locale.ROOT)),
                Integer.parseInt(m.group(2)),
                value))
        : Optional.empty();
  }

  /** The drives of a configuration, ordered by bus and number. */
  public static List<Drive> in(SortedMap<String, String> values) {
    return values.entrySet().stream()
        .flatMap(entry -> of(entry.getKey(), entry.getValue()).stream())
        .sorted(Comparator.comparing(Drive::bus).thenComparing(Drive::index))
        .toList();
  }

  /** The drives that are visible to the guest. */
  public static List<Drive> seen(SortedMap<String, String> values) {
    return in(values).stream().filter(drive -> drive.bus().isVisibleToGuest()).toList();
  }

  public String key() {
    return bus.word() + index;
  }

  /** Whether it is a CD drive without a disk. */
  public boolean isEmpty() {
    return file(properties).equals("none");
  }

  /** The passed-through host device; empty for volumes and empty drives. */
  public Optional<String> device() {
    String file = file(properties);
    return file.equals(CDROM)
        ? Optional.of("/dev/cdrom")
        : Optional.of(file).filter(path -> path.startsWith("/"));
  }

  public boolean cdrom() {
    return NEW_SEED.matcher(file(properties)).matches()
        || properties.get("media").orElse("disk").equals("cdrom");
  }

  /** Whether the guest's discard requests reach the volume. */
  public boolean unmaps() {
    return properties.get("discard").filter("on"::equals).isPresent();
  }

  /** Whether the guest's writes are discarded when it stops. */
  public boolean discardsWrites() {
    return bus.isVisibleToGuest() && !cdrom() && properties.flag("snapshot", false);
  }

  /** The disk to allocate; empty when it exists or the drive is an empty CD drive. */
  public Optional<NewDisk> newDisk() {
    Matcher seed = NEW_SEED.matcher(file(properties));
    if (seed.matches()) {
      DiskFormat format = properties.get("format").map(DiskFormat::parse).orElse(DiskFormat.QCOW2);
      return Optional.of(new NewDisk(new StorageId(seed.group(1)), SEED_SIZE, format, true));
    }
    Matcher m = NEW.matcher(file(properties));
    return m.matches() && device().isEmpty()
        ? Optional.of(
            new NewDisk(
                new StorageId(m.group(1)),
                size(m.group(2)),
                properties.get("format").map(DiskFormat::parse).orElse(DiskFormat.RAW),
                false))
        : Optional.empty();
  }

  /** The format in which its new or imported disk is allocated. */
  public DiskFormat newFormat(DiskFormat storageDefault) {
    return properties
        .get("format")
        .map(DiskFormat::parse)
        .orElse(isRawOnly() ? DiskFormat.RAW : storageDefault);
  }

  /** The source of a new disk's content: a volume, or an absolute path of the host. */
  public Optional<String> importFrom() {
    return properties.get(IMPORT_FROM);
  }

  /** Whether it has the form {@code STORAGE:0,import-from=SOURCE}; the source gives the size. */
  public boolean isImport() {
    Matcher fresh = NEW.matcher(file(properties));
    return importFrom().isPresent()
        && !cdrom()
        && newDisk().isPresent()
        && fresh.matches()
        && (Double.parseDouble(fresh.group(2)) == 0 || !bus.isVisibleToGuest());
  }

  private DiskSize size(String gibibytes) {
    return switch (bus) {
      case TPMSTATE -> TPM_SIZE;
      case EFIDISK ->
          properties.get("efitype").filter("4m"::equals).isPresent() ? EFI_4M_SIZE : EFI_SIZE;
      default -> importFrom().isPresent() ? new DiskSize(0) : DiskSize.gibibytes(gibibytes);
    };
  }

  /**
   * The volume; empty for an empty CD drive, for a device of the host and for a disk that has yet
   * to be allocated.
   */
  public Optional<VolumeId> volume() {
    String file = file(properties);
    return isEmpty() || device().isPresent() || newDisk().isPresent()
        ? Optional.empty()
        : Optional.of(VolumeId.parse(file));
  }

  /** Whether this is a cloud-init drive. */
  public boolean isSeed() {
    return volume().filter(Drive::isSeedVolume).isPresent();
  }

  /** Whether the volume has the name of a cloud-init drive. */
  public static boolean isSeedVolume(VolumeId volume) {
    return volume.content() == Content.IMAGES && SEED.matcher(volume.name()).matches();
  }

  /**
   * Whether the key is that of an EFI disk or a TPM state, which the guest does not see as drives.
   */
  public static boolean isFirmwareKey(String key) {
    Matcher parts = DriveKeys.DRIVE.matcher(key);
    return parts.matches()
        && !Bus.valueOf(parts.group(1).toUpperCase(Locale.ROOT)).isVisibleToGuest();
  }

  /** This drive with its disk allocated. */
  public Drive allocated(VolumeId volume, DiskSize size) {
    PropertyString named =
        properties
            .without("volume")
            .without("format")
            .without(IMPORT_FROM)
            .with(FILE, volume.toString());
    PropertyString text = cdrom() ? named.with("media", CDROM) : named;
    return new Drive(bus, index, text.with("size", size.toString()));
  }

  private static String file(PropertyString properties) {
    return properties.get(FILE).or(() -> properties.get("volume")).orElse("");
  }

  private static void choice(String key, String value, Set<String> words) {
    if (!words.contains(value)) {
      throw new InvalidInput(
          Message.of(
              "drive.choice",
              "{key} '{value}' is not a valid value: use {choices}",
              key,
              Quoted.of(value),
              words.stream().sorted().toList()));
    }
  }

  /** The text for the file. */
  @Override
  public String toString() {
    return properties.toString();
  }

  /** Whether its volume must be raw: swtpm writes the TPM state without an image format. */
  public boolean isRawOnly() {
    return bus() == Bus.TPMSTATE;
  }

  /** Refuses a format that this drive's volume cannot have. */
  public void requireFormat(DiskFormat format) {
    if (isRawOnly() && format != DiskFormat.RAW) {
      throw new InvalidInput(
          Message.of(
              "drive.raw-only", "{key} supports only the raw format: omit format=qcow2", key()));
    }
  }

  /** Whether its volume lacks data, which an {@link UnfinishedRestore} provides. */
  public boolean isUnfinished() {
    return properties.get("format").filter(UNFINISHED::equals).isPresent();
  }

  public Drive unfinished() {
    return new Drive(bus, index, properties.with("format", UNFINISHED));
  }

  public Drive finished() {
    return new Drive(bus, index, properties.without("format"));
  }
}
