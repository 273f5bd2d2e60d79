package org.quorate.host.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.host.command.HostCommands;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A disk's SMART data, from smartctl(8). */
public final class DiskHealth {
  static final String UNKNOWN = "UNKNOWN";
  private static final int PERCENT = 100;

  /** SCSI disks report their health in a different format. */
  private static final Pattern SCSI = Pattern.compile("SMART Health Status:\\s*(.+)");

  private final HostCommands host;

  DiskHealth(HostCommands host) {
    this.host = host;
  }

  /**
   * The health summary.
   *
   * @param verdict PASSED, FAILED or OK; {@link #UNKNOWN} if it is not reported
   * @param left the remaining life in percent; empty if it is not reported
   */
  record Summary(String verdict, OptionalInt left) {}

  /** Reads the summary without waking a disk in standby. */
  Summary summary(String device) throws InterruptedException {
    try {
      JsonNode said = json("--nocheck=standby", "--health", "--attributes", device);
      OptionalInt used = worn(said);
      return new Summary(
          verdict(said),
          used.isPresent()
              ? OptionalInt.of(Math.max(0, PERCENT - used.getAsInt()))
              : OptionalInt.empty());
    } catch (IOException silent) {
      return new Summary(UNKNOWN, OptionalInt.empty());
    }
  }

  /**
   * The verdict and, unless only that is requested, the attributes or, for other disks, the raw
   * text.
   */
  SmartData details(String device, boolean verdictOnly) throws IOException, InterruptedException {
    JsonNode said = json("--health", "--attributes", device);
    String health = verdict(said);
    if (verdictOnly) {
      return new SmartData(health, null, null, null);
    }
    JsonNode table = said.path("ata_smart_attributes").path("table");
    if (table.isArray()) {
      return new SmartData(
          health, "ata", table.valueStream().map(DiskHealth::attribute).toList(), null);
    }
    String text = host.output(List.of("smartctl", "--health", "--attributes", device));
    Matcher scsi = SCSI.matcher(text);
    return new SmartData(
        health.equals(UNKNOWN) && scsi.find() ? scsi.group(1).strip() : health, "text", null, text);
  }

  private JsonNode json(String... options) throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(List.of("smartctl", "--json"));
    argv.addAll(List.of(options));
    try {
      // The exit code describes the disk: a failing disk is not a failure of the program.
      return JsonMapper.shared().readTree(host.output(argv));
    } catch (JacksonException unreadable) {
      throw new IOException("smartctl returned invalid JSON", unreadable);
    }
  }

  private static String verdict(JsonNode said) {
    JsonNode passed = said.path("smart_status").path("passed");
    return passed.isBoolean() ? passed.asBoolean() ? "PASSED" : "FAILED" : UNKNOWN;
  }

  private static OptionalInt worn(JsonNode said) {
    for (JsonNode used :
        List.of(
            said.path("endurance_used").path("current_percent"),
            said.path("nvme_smart_health_information_log").path("percentage_used"))) {
      if (used.isIntegralNumber()) {
        return OptionalInt.of(used.asInt());
      }
    }
    return OptionalInt.empty();
  }

  private static SmartData.SmartAttribute attribute(JsonNode one) {
    String failed = one.path("when_failed").asString("");
    return new SmartData.SmartAttribute(
        one.path("id").asString(""),
        one.path("name").asString(""),
        one.path("value").asLong(0),
        one.path("worst").asLong(0),
        one.path("thresh").asLong(0),
        one.path("flags").path("string").asString("").strip(),
        failed.isEmpty() ? "-" : failed,
        one.path("raw").path("string").asString(""));
  }
}
