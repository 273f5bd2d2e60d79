package org.quorate.ha.sensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.testing.ShellScript.sh;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.fencing.devices.AgentHost;
import org.quorate.ha.fencing.devices.IpmiSim;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.testing.Suite;

/** The real ipmitool reads a simulated BMC, over LAN instead of the kernel's driver. */
@Tag(Suite.VERDICTS)
class BmcSensorVerdictTest {
  @RegisterExtension final AgentHost host = new AgentHost();
  @TempDir Path dir;

  /** A temperature with the thresholds 5, 10, 15 and 70, 80, 90 (IPMI 2.0, table 43-1). */
  private String sensor(int number, String name, int degrees) throws IOException {
    // The simulator of Debian 13 has readings only for the sensors that it polls.
    Path value = Files.writeString(dir.resolve(name), degrees + "\n");
    return String.format(
        Locale.ROOT,
        """
        sensor_add 0x20 0 %1$d 1 1 poll 100 file "%5$s"
        main_sdr_add 0x20 0 0 0x51 1 %2$d 0x20 0 %1$d 7 1 0x7f 0x68 1 1 0 0x70 0 0x70 0x3f 0x3f \
        0 1 0 0 1 0 0 0 0 0 0 0 0 0 0xff 0 90 80 70 5 10 15 0 0 0 0 0 %3$d %4$s
        sensor_set_threshold 0x20 0 %1$d settable 111111 90 80 70 5 10 15
        sensor_set_event_support 0x20 0 %1$d enable scanning per-state %6$s %6$s %6$s %6$s
        """,
        number,
        43 + name.length(),
        0xc0 + name.length(),
        HexFormat.ofDelimiter(" ")
            .withPrefix("0x")
            .formatHex(name.getBytes(StandardCharsets.US_ASCII)),
        value,
        "000111111111111");
  }

  private SensorReading read(String options) throws Exception {
    sh(dir, "mkdir -p usr/bin dev; touch dev/ipmi0; install /dev/null usr/bin/ipmitool");
    Files.writeString(
        dir.resolve("usr/bin/ipmitool"),
        "#!/bin/sh\nshift 2\nexec /usr/bin/ipmitool " + options + " \"$@\"\n");

    return new BmcSensor(dir).read(ImpairmentSettings.REPORT_ONLY);
  }

  @Test
  void onlyCriticalAndNonRecoverableValuesAreFaults() throws Exception {
    IpmiSim bmc =
        new IpmiSim(
            host,
            sensor(1, "Frozen", 2)
                + sensor(2, "Cold", 8)
                + sensor(3, "Cool", 12)
                + sensor(4, "Normal", 40)
                + sensor(5, "Warm", 75)
                + sensor(6, "Hot", 85)
                + sensor(7, "Burning", 95));
    await()
        .ignoreException(IOException.class)
        .untilAsserted(() ->
            assertThat(read(bmc.ipmitoolOptions()).faults().keySet())
                .extracting(Facility::name)
                .containsExactlyInAnyOrder(
                    "sensor Frozen", "sensor Cold", "sensor Hot", "sensor Burning"));
  }

  @Test
  void aBmcThatListsNothingIsNotTakenForHealthy() throws Exception {
    IpmiSim bmc = new IpmiSim(host, "");
    assertThatThrownBy(() -> read(bmc.ipmitoolOptions())).hasMessageContaining("did not list");
  }

  @Test
  void aBmcThatCanReadNoSensorIsNotTakenForHealthy() throws Exception {
    IpmiSim bmc = new IpmiSim(host, sensor(1, "Hot", 85).replaceAll("(?m)^sensor_.*\n", ""));
    assertThatThrownBy(() -> read(bmc.ipmitoolOptions())).hasMessageContaining("did not list");
  }
}
