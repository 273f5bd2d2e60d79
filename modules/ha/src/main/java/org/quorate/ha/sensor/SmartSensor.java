package org.quorate.ha.sensor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.linux.kernel.Sysfs;
import org.quorate.linux.process.Program;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reports local disks that fail their SMART health check. The API's disk list is unfit for polling:
 * it also queries SAN disks, and its scan for OSDs wakes disks in standby.
 */
final class SmartSensor implements Sensor {
  private static final String PREFIX = "disk ";

  /** The default of smartd. */
  static final long INTERVAL_MS = 1_800_000;

  /** A failure is read again within the default grace period. */
  static final long RECHECK_MS = 60_000;

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** The exit code that smartctl(8) suggests for a disk in standby. */
  private static final int STANDBY = 3;

  /** A bit of NVMe's Critical Warning byte; a lack of spare blocks has another. */
  private static final int RELIABILITY_DEGRADED = 0x04;

  private static final Pattern DISK = Pattern.compile("sd[a-z]+|nvme[0-9]+n[0-9]+");

  /** The sysfs paths of iSCSI, Fibre Channel and USB disks. */
  private static final Pattern EXTERNAL = Pattern.compile("/(session|rport-|usb)[0-9]");

  private static final Set<String> EMULATED = Set.of("QEMU", "VMware", "Msft", "VBOX");

  /**
   * @param failed the last status that the disk gave
   * @param worn whether its only complaint was the end of its rated endurance
   * @param silent whether the last query returned none, although the disk was awake
   */
  private record Status(boolean failed, boolean worn, boolean silent, long dueMs) {}

  private final Path root;
  private final Path smartctl;
  private final LongSupplier monotonicMs;

  /** By disk name; removed with the disk. */
  private final Map<String, Status> disks = new TreeMap<>();

  SmartSensor(Path root, LongSupplier monotonicMs) {
    this.root = root;
    this.smartctl = root.resolve("usr/sbin/smartctl");
    this.monotonicMs = monotonicMs;
  }

  @Override
  public String name() {
    return "SMART";
  }

  @Override
  public Duration period() {
    return Duration.ofSeconds(10);
  }

  @Override
  public Duration timeout() {
    return Duration.ofMinutes(5);
  }

  @Override
  public boolean measures(Facility facility) {
    return facility.kind() == ImpairmentKind.HARDWARE && facility.name().startsWith(PREFIX);
  }

  @Override
  public void resume(Set<Facility> faults) {
    faults.forEach(disk ->
        disks.put(disk.name().substring(PREFIX.length()), new Status(true, false, false, 0)));
  }

  @Override
  public SensorReading read(ImpairmentSettings settings) throws IOException, InterruptedException {
    List<String> present =
        Sysfs.list(root.resolve("sys/block")).stream()
            .filter(DISK.asMatchPredicate())
            .filter(this::isLocal)
            .toList();
    disks.keySet().retainAll(present);
    if (!present.isEmpty() && !Files.isExecutable(smartctl)) {
      throw new IOException(SensorTexts.INSTALL.text("smartmontools"));
    }
    Map<Facility, String> faults = new HashMap<>();
    List<String> silent = new ArrayList<>();
    List<SensorNote> notes = new ArrayList<>();
    for (String disk : present) {
      Status status = disks.get(disk);
      if (status == null || status.dueMs() <= monotonicMs.getAsLong()) {
        status = query(disk, status != null && status.failed());
        disks.put(disk, status);
      }
      if (status.failed()) {
        faults.put(
            new Facility(ImpairmentKind.HARDWARE, PREFIX + disk), SensorTexts.SMART_FAILED.text());
      } else if (status.worn()) {
        notes.add(SensorNote.wornOut(SensorTexts.ENDURANCE.text(disk)));
      } else if (status.silent()) {
        silent.add(disk);
      }
    }
    if (!silent.isEmpty()) {
      notes.add(SensorNote.unmonitored(SensorTexts.NO_SMART.text(String.join(", ", silent))));
    }
    return new SensorReading(faults, Set.of(), Set.of(), false, notes);
  }

  private boolean isLocal(String name) {
    Path disk = root.resolve("sys/block", name);
    try {
      return !EXTERNAL.matcher(disk.toRealPath().toString()).find()
          && !Sysfs.read(disk, "size").equals("0")
          && !EMULATED.contains(Sysfs.read(disk, "device/vendor"));
    } catch (IOException removed) {
      return false;
    }
  }

  private Status query(String disk, boolean failedBefore) throws InterruptedException {
    boolean failed = failedBefore;
    boolean worn = false;
    boolean silent;
    List<String> command =
        new ArrayList<>(
            List.of(smartctl.toString(), "--json", "--nocheck=standby," + STANDBY, "--health"));
    if (disk.startsWith("nvme")) {
      command.add("--attributes");
    }
    command.add(root.resolve("dev", disk).toString());
    try {
      Program.Result result = Program.run(command, LIMIT);
      JsonNode report = JsonMapper.shared().readTree(result.output());
      JsonNode passed = report.path("smart_status").path("passed");
      silent = !passed.isBoolean() && result.exitCode() != STANDBY;
      if (passed.isBoolean()) {
        worn = isOnlyWorn(report.path("nvme_smart_health_information_log"));
        failed = !passed.asBoolean() && !worn;
      }
    } catch (IOException | JacksonException unreadable) {
      silent = true;
    }
    return new Status(
        failed, worn, silent, monotonicMs.getAsLong() + (failed ? RECHECK_MS : INTERVAL_MS));
  }

  /** smartctl fails an NVMe disk for any warning, and some warn as soon as their warranty ends. */
  private static boolean isOnlyWorn(JsonNode log) {
    return log.path("critical_warning").asInt(0) == RELIABILITY_DEGRADED
        && log.path("percentage_used").asInt(0) >= 100
        && log.path("media_errors").asLong(-1) == 0;
  }
}
