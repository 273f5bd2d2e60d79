package org.quorate.tree.replication;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.DiskOption;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.FileDigest;
import org.quorate.model.config.GuestFileLine;

/**
 * The disks in a guest's configuration that only its node can reach. ISO images and the cloud-init
 * drive are left out: they hold no guest data. Source: qm.conf(5), pct.conf(5).
 *
 * @param generation changes when the configuration belongs to another guest or an earlier state
 * @param createdSeconds the guest's creation time; 0 if the configuration has none
 * @param rewriting whether an operation is replacing the disks' contents under the same names
 * @param snapshots those that include a local disk; replicas do not hold them
 * @param images the keys of CD drives with an image on local storage, which is not replicated
 */
public record LocalDisks(
    List<Disk> disks,
    String generation,
    long createdSeconds,
    boolean rewriting,
    List<String> snapshots,
    List<String> images) {
  /** The {@code snapstate} of a snapshot that stayed on the failed node in a failover. */
  public static final String LOST = "lost";

  private static final Pattern BASE_PREFIX = Pattern.compile(":(?:[0-9]+/)?base(?:vol)?-[^/]+/");
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,15}(?:\\.[0-9]{1,9})?)([KMGT]?)");
  private static final Pattern CREATED = Pattern.compile("(?:^|,)ctime=([0-9]{1,12})(?:,|$)");
  private static final String PENDING = "PENDING";
  private static final int GENERATION_LENGTH = 16;

  /** How the guest uses a disk. */
  public enum Use {
    /** Attached now. */
    DRIVE,
    /** Attached at the next start. */
    PENDING,
    /** An {@code unusedN} entry; the guest starts without it. */
    UNUSED,
    /** A drive with {@code replicate=0}. */
    EXCLUDED,
    /** A path of the host that is not marked {@code shared=1}. */
    HOST_DEVICE,
    /** The memory of a hibernated guest. */
    MEMORY
  }

  /**
   * One disk.
   *
   * @param volume {@code STORAGE:NAME}, without the base of a linked clone
   * @param bytes the configured size; 0 if there is none
   */
  public record Disk(String key, String volume, long bytes, Use use) {}

  public LocalDisks {
    disks = List.copyOf(disks);
    snapshots = List.copyOf(snapshots);
    images = List.copyOf(images);
  }

  /**
   * Reads any text.
   *
   * @param shared whether every node sees the storage with that id
   */
  public static LocalDisks of(String config, Predicate<String> shared) {
    Map<String, Map<String, String>> sections = sections(config);
    Map<String, String> main = sections.getOrDefault("", Map.of());
    List<Disk> disks = new ArrayList<>(in(main, Use.DRIVE, shared));
    for (Disk pending : in(sections.getOrDefault(PENDING, Map.of()), Use.PENDING, shared)) {
      if (disks.stream().noneMatch(d -> d.use() != Use.UNUSED && d.volume.equals(pending.volume))) {
        disks.removeIf(unused -> unused.volume().equals(pending.volume()));
        disks.add(pending);
      }
    }
    // Memory on shared storage is still newer than any replica of the local disks.
    if (main.containsKey("vmstate")
        && disks.stream().anyMatch(disk -> disk.use() == Use.DRIVE)
        && disks.stream().noneMatch(disk -> disk.use() == Use.MEMORY)) {
      disks.add(new Disk("vmstate", main.get("vmstate"), 0, Use.MEMORY));
    }
    List<String> snapshots = new ArrayList<>();
    sections.forEach((name, values) -> {
      boolean snapshot = !name.isEmpty() && !name.equals(PENDING);
      if (snapshot
          && !LOST.equals(values.get("snapstate"))
          && !in(values, Use.DRIVE, shared).isEmpty()) {
        snapshots.add(name);
      }
    });
    Matcher ctime = CREATED.matcher(main.getOrDefault("meta", ""));
    long created = ctime.find() ? Long.parseLong(ctime.group(1)) : 0;
    String origin = created + " " + main.getOrDefault("vmgenid", "");
    return new LocalDisks(
        disks,
        FileDigest.of(origin.getBytes(StandardCharsets.UTF_8)).substring(0, GENERATION_LENGTH),
        created,
        List.of("rollback", "create").contains(main.getOrDefault("lock", ""))
            || sections.values().stream().anyMatch(one -> "rollback".equals(one.get("snapstate"))),
        snapshots,
        main.entrySet().stream()
            .filter(one -> DriveKeys.DRIVE.matcher(one.getKey()).matches())
            .filter(one -> isLocalImage(one.getValue(), shared))
            .map(Map.Entry::getKey)
            .sorted()
            .toList());
  }

  private static boolean isLocalImage(String value, Predicate<String> shared) {
    try {
      DiskOption drive = DiskOption.parse(value);
      return drive.isCd() && !drive.isSeed() && drive.storage().filter(shared.negate()).isPresent();
    } catch (InvalidInput unreadable) {
      return false;
    }
  }

  /** The type of the guest, as far as its local disks show it. */
  public GuestType type() {
    return disks.stream()
            .anyMatch(disk -> DriveKeys.UNVALIDATED_MOUNT_POINT.matcher(disk.key()).matches())
        ? GuestType.CONTAINER
        : GuestType.VM;
  }

  /** The disk with that volume. */
  public Optional<Disk> disk(String volume) {
    return disks.stream().filter(disk -> disk.volume().equals(volume)).findFirst();
  }

  /** Those without which the guest cannot start. */
  public List<Disk> required() {
    return disks.stream().filter(disk -> disk.use() != Use.UNUSED).toList();
  }

  private static Map<String, Map<String, String>> sections(String config) {
    Map<String, Map<String, String>> sections = new LinkedHashMap<>();
    GuestFileLine.in(config)
        .filter(line ->
            line.kind() == GuestFileLine.Kind.SETTING && line.part() != GuestFileLine.Part.SPECIAL)
        .forEach(line -> {
          String name = line.part() == GuestFileLine.Part.PENDING ? PENDING : line.section();
          Map<String, String> values = sections.computeIfAbsent(name, _ -> new LinkedHashMap<>());
          line.option().ifPresent(option -> values.putIfAbsent(option.key(), option.value()));
        });
    return sections;
  }

  private static List<Disk> in(Map<String, String> values, Use drives, Predicate<String> shared) {
    List<Disk> disks = new ArrayList<>();
    values.forEach((key, value) -> {
      if (DriveKeys.DRIVE.matcher(key).matches()) {
        disk(key, value, drives, shared).ifPresent(disks::add);
      } else if (DriveKeys.UNVALIDATED_MOUNT_POINT.matcher(key).matches()) {
        disk(key, value, drives, shared)
            .filter(_ -> !DiskOption.parse(value).isNew())
            .ifPresent(disks::add);
      } else if (key.matches("unused[0-9]+")) {
        disk(key, value, Use.UNUSED, shared).ifPresent(disks::add);
      } else if (key.equals("vmstate")) {
        disk(key, value, Use.MEMORY, shared).ifPresent(disks::add);
      }
    });
    return disks;
  }

  private static Optional<Disk> disk(String key, String value, Use use, Predicate<String> shared) {
    DiskOption drive;
    try {
      drive = DiskOption.parse(value);
    } catch (InvalidInput unreadable) {
      return Optional.empty(); // the guest starts on no node with this line
    }
    String file = drive.source();
    if (drive.isCd() || drive.isSeed()) {
      return Optional.empty();
    }
    if (drive.isHostPath()) {
      return drive.flag("shared", false) || use == Use.UNUSED
          ? Optional.empty()
          : Optional.of(new Disk(key, file, 0, Use.HOST_DEVICE));
    }
    if (drive.storage().filter(shared.negate()).isEmpty()) {
      return Optional.empty();
    }
    boolean replicated = drive.flag("replicate", true);
    return Optional.of(
        new Disk(
            key,
            BASE_PREFIX.matcher(file).replaceFirst(":"),
            bytes(drive.properties().get("size").orElse("")),
            replicated || use == Use.UNUSED ? use : Use.EXCLUDED));
  }

  private static long bytes(String size) {
    Matcher parts = SIZE.matcher(size.toUpperCase(Locale.ROOT));
    if (!parts.matches()) {
      return 0;
    }
    int power = parts.group(2).isEmpty() ? 0 : "KMGT".indexOf(parts.group(2)) + 1;
    return new BigDecimal(parts.group(1))
        .multiply(BigDecimal.valueOf(1L << (10 * power)))
        .min(BigDecimal.valueOf(999_999_999_999_999_999L))
        .longValue();
  }
}
