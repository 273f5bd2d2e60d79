package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Booleans are read by {@code Flag}: code that compares text with "1" misses "yes". */
class BooleanReadingTest {
  private static final String WORD = "\"(?:0|1|yes|no|true|false)\"";

  private static final Pattern COMPARISON =
      Pattern.compile(
          String.join(
              "|",
              WORD + "\\s*(?:\\.|::)(?:equals|contentEquals)",
              "\\.(?:equals|equalsIgnoreCase|contentEquals)\\(\\s*" + WORD + "\\s*\\)",
              "case " + WORD,
              "Set\\.of\\([^)]*\"(?:yes|no|true|false)\"",
              "matches\\(\\s*\"(?:\\(\\?i\\))?\\(?(?:\\[01\\]\"|[01]\\|(?:on|off|yes|no|true|false))",
              "Boolean(?:\\.|::)parseBoolean"));

  /** Modules that are not installed. */
  private static final Pattern TOOLS =
      Pattern.compile("(.*/)?(laboratory|simulator|benchmarks|testing)/src/.*");

  /** The start of a file's path below org/quorate, and text of the line, with the reason. */
  private static final Map<String, String> NO_CONFIGURATION_BOOLEAN =
      Map.ofEntries(
          Map.entry("model/config/Flag.java", "case "), // the one place
          Map.entry("ha/lrm/Jobs.java", "timeout"), // a number
          Map.entry("ha/manage/commands/RequestProgress.java", "timeout"), // a number
          Map.entry("ha/sensor/BridgeUplinks.java", "read(name, "), // sysfs
          Map.entry("ha/sensor/MemoryErrorSensor.java", "totals"), // numbers
          Map.entry("ha/sensor/NeighborQuery.java", "responses"), // a number
          Map.entry("ha/sensor/SmartSensor.java", "size"), // a number
          Map.entry("vm/config/Memory.java", "shares"), // a number
          Map.entry("backup/job/", "case \"0\" -> \"\""), // a choice of compression
          Map.entry("ha/files/Json.java", "asString"), // Perl's truth in Proxmox VE's JSON
          Map.entry("storage/block/Rbd", "\"protected\""), // output of rbd
          Map.entry("storage/block/LvmActivation.java", "row["), // output of dmsetup
          Map.entry("cli/pvecm/AddCommand.java", "answer"), // typed at a prompt
          Map.entry("access/users/EntryReader.java", ""), // more spellings would grant more
          Map.entry("guest/network/Bridge.java", "filtering"), // sysfs
          Map.entry("guest/network/Topology.java", "filtering"), // sysfs
          Map.entry("vm/lifecycle/HostMemory.java", "case "), // a mode of the kernel
          Map.entry("container/launch/HostSupport.java", "max_user_namespaces"), // a number
          Map.entry("containment/container/ContainerCgroup.java", "pids"), // a pid
          Map.entry("containment/writes/FileTarget.java", "waiting"), // a number
          Map.entry(
              "containment/writes/WriteRecords.java", "parseBoolean"), // its own record in /run
          Map.entry("linux/process/OomScore.java", "oom_score_adj"), // a number
          Map.entry("fencing/watchdog/DriverClass.java", "\"Y\""), // sysfs
          Map.entry("fencing/agent/IpmiSession.java", "power_wait"), // a number
          Map.entry("host/network/NetworkInterfaces.java", "\"yes\"")); // interfaces(5)

  @Test
  void mainCodeComparesNoTextWithABooleanLiteral() {
    List<String> found = new ArrayList<>();
    List<String> scanned = new ArrayList<>();
    Documents.SOURCES
        .files()
        .forEach((path, text) -> {
          String file = path.toString();
          if (file.contains("/src/main/java/") && !TOOLS.matcher(file).matches()) {
            scanned.add(file);
            text.lines()
                .filter(line -> COMPARISON.matcher(line).find() && !isExempt(file, line))
                .forEach(line -> found.add(path.getFileName() + ": " + line.strip()));
          }
        });
    assertThat(scanned).anyMatch(file -> file.endsWith("VmConfig.java"));
    assertThat(found).as("use org.quorate.model.config.Flag").isEmpty();
  }

  private static boolean isExempt(String file, String line) {
    return NO_CONFIGURATION_BOOLEAN.entrySet().stream()
        .anyMatch(
            one -> file.contains("org/quorate/" + one.getKey()) && line.contains(one.getValue()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "option.filter(\"1\"::equals)",
        "\"0\".equals(value)",
        "value.equalsIgnoreCase(\"yes\")",
        "case \"1\" -> true;",
        "word.matches(\"0|no\")",
        "value.matches(\"(?i)1|on|yes|true\")",
        "Set.of(\"1\", \"on\", \"yes\")"
      })
  void theScanRecognizes(String code) {
    assertThat(COMPARISON.matcher(code).find()).isTrue();
  }
}
