package org.quorate.fencing.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The named module's watchdog is used, else softdog, in whatever order they were loaded. */
class WatchdogChoiceTest {
  @TempDir Path sys;
  @TempDir Path dev;

  @BeforeEach
  void theFirstDriverRegistersTheLegacyName() throws IOException {
    Files.createFile(dev.resolve("watchdog"));
  }

  private Path driver(int number, String identity, String module) throws IOException {
    Path entry = Files.createDirectories(sys.resolve("class/watchdog/watchdog" + number));
    Files.writeString(entry.resolve("identity"), identity + "\n");
    Files.createFile(dev.resolve("watchdog" + number));
    if (!module.isEmpty()) {
      Path driver = Files.createDirectories(entry.resolve("device/driver"));
      Files.createSymbolicLink(driver.resolve("module"), Path.of("../../module", module));
    }
    return entry;
  }

  private WatchdogChoice.Chosen chosen(String module) {
    return new WatchdogChoice(sys, dev, module).choose();
  }

  private void assertChosen(String module, String device) {
    assertThat(chosen(module).device()).isEqualTo(dev.resolve(device));
    assertThat(chosen(module).warning()).isEmpty();
  }

  @Test
  void aDriverThatUdevLoadedComesAfterTheNamedOneAndSoftdog() throws IOException {
    driver(0, "iTCO_wdt", "iTCO_wdt");
    driver(1, "SP5100 TCO timer", "sp5100_tco");
    driver(2, "Software Watchdog", "");
    assertChosen("", "watchdog2");
    assertChosen("softdog", "watchdog2");
    assertChosen("sp5100-tco", "watchdog1");
    assertChosen("iTCO_wdt", "watchdog");
    assertThat(chosen("hpwdt").device()).isEqualTo(dev.resolve("watchdog2"));
    assertThat(chosen("hpwdt").warning()).get().asString().contains("'hpwdt'", "softdog is used");
  }

  /** As Debian 12's kernel shows i6300esb. */
  @Test
  void aWatchdogWithoutParentDeviceIsFoundByTheNameOfItsDriver() throws IOException {
    driver(0, "Software Watchdog", "");
    driver(1, "IT87 WDT", "");
    driver(2, "i6300ESB timer", "");
    Files.createDirectories(sys.resolve("module/i6300esb/drivers/pci:i6300ESB timer"));
    Files.createDirectories(sys.resolve("module/hpwdt/drivers/pci:hpwdt"));
    assertChosen("i6300esb", "watchdog2");
    assertThat(chosen("hpwdt").warning()).isPresent();
  }

  @Test
  void aModuleWithoutBusDriverHasTheOnlyWatchdogWithoutParentDevice() throws IOException {
    driver(0, "iTCO_wdt", "iTCO_wdt");
    driver(1, "Software Watchdog", "");
    driver(2, "IT87 WDT", "");
    assertThat(chosen("it87_wdt").warning()).as("not loaded").isPresent();
    Files.createDirectories(sys.resolve("module/it87_wdt"));
    Files.createDirectories(sys.resolve("module/hpwdt/drivers/pci:hpwdt"));
    assertChosen("it87-wdt", "watchdog2");
    assertThat(chosen("hpwdt").warning()).as("has a bus driver").isPresent();
    driver(3, "W83627HF Watchdog", "");
    assertThat(chosen("it87_wdt").warning()).as("ambiguous").isPresent();
  }

  @Test
  void theDriverOfBmcsIsBehindTheLegacyName() throws IOException {
    Files.createDirectories(sys.resolve("module/ipmi_watchdog"));
    driver(1, "Software Watchdog", "");
    assertChosen("ipmi_watchdog", "watchdog");
    assertChosen("", "watchdog1");
  }

  @Test
  void theDriverOfBmcsIsNotMistakenForOneThatCameFirst() throws IOException {
    Files.createDirectories(sys.resolve("module/ipmi_watchdog"));
    driver(0, "iTCO_wdt", "iTCO_wdt");
    driver(1, "Software Watchdog", "");
    assertThat(chosen("ipmi_watchdog").device()).isEqualTo(dev.resolve("watchdog1"));
    assertThat(chosen("ipmi_watchdog").warning()).isPresent();
  }

  @Test
  void withoutSoftdogTheFirstDriverIsUsedWithAWarning() throws IOException {
    assertChosen("", "watchdog");
    driver(0, "iTCO_wdt", "iTCO_wdt");
    assertThat(chosen("").device()).isEqualTo(dev.resolve("watchdog"));
    assertThat(chosen("").warning()).get().asString().contains("WATCHDOG_MODULE");
  }

  @Test
  void aRunningDriverThatCannotBeStoppedIsKept() throws IOException {
    Path first = driver(0, "iTCO_wdt", "iTCO_wdt");
    driver(1, "Software Watchdog", "");
    Files.writeString(first.resolve("nowayout"), "1\n");
    Files.writeString(first.resolve("state"), "active\n");
    assertChosen("", "watchdog");
  }

  @Test
  void theDevicesOfThisHostAreBesideTheConfiguredOne() {
    assertThat(WatchdogChoice.ofThisHost(WatchdogDevice.DEVICE).dev()).hasToString("/dev");
  }
}
