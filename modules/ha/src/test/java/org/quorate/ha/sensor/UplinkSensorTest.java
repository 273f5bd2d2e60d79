package org.quorate.ha.sensor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Uplinks in a mock sysfs: a VLAN network on a bridge on a bond. */
class UplinkSensorTest {
  private static final Facility BRIDGE = Facility.uplink("vmbr0");
  private static final Facility VNET = Facility.uplink("vnet");

  @TempDir Path root;
  private MockHost host;
  private Sensor sensor;
  private long nowMs;
  private boolean notified = true;

  @BeforeEach
  void build() throws IOException {
    host = new MockHost(root);
    host.link("eno1", "device");
    host.link("eno2", "device");
    host.link("veth100i0");
    host.link("fwpr101p0");
    host.link("veth1a2b3c4");
    host.link("bond0", "lower_eno1", "lower_eno2");
    host.link(
        "vmbr0",
        "bridge",
        "lower_bond0",
        "lower_veth100i0",
        "lower_fwpr101p0",
        "lower_veth1a2b3c4");
    host.link("vmbr0.5", "lower_vmbr0");
    host.link("vnet", "bridge", "lower_vmbr0.5");
    restart();
  }

  private void restart() {
    sensor =
        new UplinkSensor(root, root.resolve("run"), () -> nowMs, Runnable::run, () -> notified);
  }

  private SensorReading read() throws Exception {
    return sensor.read(ImpairmentSettings.REPORT_ONLY);
  }

  @Test
  void theLastPortOfABondTakesTheUplinkFromAllBridgesAboveIt() throws Exception {
    host.carrier("eno1", false);
    assertThat(read().working()).containsOnly(BRIDGE, VNET);
    host.write("sys/class/net/eno2/flags", "0x1002");
    assertThat(read().faults())
        .containsOnlyKeys(BRIDGE, VNET)
        .containsEntry(VNET, "eno2 is down, no carrier on eno1");
  }

  @Test
  void aSparePortIsNoFaultButACablePulledBeforeARestartOrBootIs() throws Exception {
    host.carrier("bond0", false);
    assertThat(read()).isEqualTo(SensorReading.NOTHING);
    host.carrier("bond0", true);
    read();
    host.carrier("bond0", false);
    for (String lost : List.of("var/lib/quorate/ha-uplinks", "run/ha-uplinks")) {
      host.delete(lost);
      restart();
      assertThat(read().faults()).containsEntry(BRIDGE, "no carrier on bond0");
    }
  }

  @Test
  void aRemovedPortIsAFaultUntilTheConfigurationAgrees() throws Exception {
    read();
    host.delete("sys/class/net/vmbr0/lower_bond0");
    assertThat(read().faults()).containsOnlyKeys(BRIDGE, VNET);
    host.write("etc/network/interfaces.d/sdn", "iface vnet\n bridge_ports vmbr0.5");
    host.write("etc/network/interfaces", "iface vmbr0 inet manual\n bridge-ports bond0");
    assertThat(read().faults()).containsOnlyKeys(BRIDGE, VNET);
    host.write("etc/network/interfaces", "iface vmbr0 inet manual\n bridge-ports none");
    assertThat(read()).isEqualTo(SensorReading.NOTHING);
  }

  @Test
  void aDeletedBridgeIsAFaultOnlyIfItIsConfigured() throws Exception {
    read();
    host.write("etc/network/interfaces", "iface vmbr0\n bridge-ports bond0");
    host.delete("sys/class/net/vmbr0/bridge");
    host.delete("sys/class/net/vnet/bridge");
    assertThat(read().faults()).containsOnlyKeys(BRIDGE);
  }

  @Test
  void aReloadThatNobodyFinishesEnds() throws Exception {
    host.write("etc/network/interfaces.before", "");
    assertThat(read().reloading()).isTrue();
    nowMs += ReloadWatch.TRIAL_MAX_MS;
    assertThat(read().reloading()).isFalse();
    assertThat(read().notes()).singleElement().asString().contains("has not finished");
  }

  @Test
  void openVswitchIsNamedAsNotMonitored() throws Exception {
    host.link("ovs-system");
    assertThat(read().notes()).singleElement().asString().contains("Open vSwitch");
  }

  @Property(tries = 100)
  void anyConfigurationIsRead(@ForAll String text) {
    assertThat(
            ConfiguredPorts.parse(
                text
                    + "\niface "
                    + text
                    + "\nbridge-ports "
                    + text
                    + " \niface last\nbridge-ports a \\\n b"))
        .containsEntry("last", Set.of("a", "b"));
  }

  @Test
  void aProbeNeedsAUnicastAddress() {
    for (String bad :
        "dead.beef 10.1 010.0.0.1 1.2.3.256 0.0.0.0 ::1 ff02::1 ::ffff:1.2.3.4 1:::2"
            .split(" ", -1)) {
      assertThat(ImpairmentSettings.parse("uplink-probes=vmbr0@" + bad).problems())
          .as(bad)
          .hasSize(1);
    }
    assertThat(ImpairmentSettings.parse("uplink-probes=a@192.0.2.1;b@fe80::1").probes()).hasSize(2);
  }

  @Test
  void aNameThatOnlyBeginsLikeAGuestsPortIsMonitored() throws Exception {
    host.link("veth0");
    host.link("vnet1", "bridge", "lower_veth0");
    assertThat(read().working()).contains(Facility.uplink("vnet1"));
  }

  @Test
  void anAddressThatAnsweredBeforeTheBootIsExpectedToAnswer() throws Exception {
    var settings = ImpairmentSettings.parse("uplink-probes=vmbr0@192.0.2.1");
    host.program("usr/bin/arping", "echo Received 1 response");
    new UplinkProbeSensor(root, root.resolve("run"), Runnable::run).read(settings);
    host.delete("run/ha-uplink-probes");
    host.program("usr/bin/arping", "echo Received 0 response");
    assertThat(
            new UplinkProbeSensor(root, root.resolve("run"), Runnable::run).read(settings).faults())
        .containsOnlyKeys(BRIDGE);
  }

  @Test
  void aPortThatWaitsForAuthenticationIsNoUplink() throws Exception {
    read();
    host.carrier("eno1", false);
    host.write("sys/class/net/eno2/operstate", "unknown");
    assertThat(read().faults()).isEmpty();
    host.write("sys/class/net/eno2/operstate", "dormant");
    assertThat(read().faults()).containsEntry(BRIDGE, "eno2 is dormant, no carrier on eno1");
  }

  @Test
  void aBackupPortCountsOnlyWhenTheBondUsesIt() throws Exception {
    read();
    host.carrier("eno1", false);
    host.write("sys/class/net/bond0/bonding/mode", "active-backup 1");
    host.write("sys/class/net/bond0/bonding/active_slave", "eno1");
    host.write("sys/class/net/bond0/bonding/arp_interval", "0");
    host.write("sys/class/net/bond0/bonding/miimon", "100");
    assertThat(read().faults()).isEmpty();
    host.write("sys/class/net/bond0/bonding/miimon", "0");
    assertThat(read().faults()).containsEntry(BRIDGE, "no carrier on eno1");
    host.write("sys/class/net/bond0/bonding/active_slave", "eno2");
    assertThat(read().faults()).isEmpty();
  }

  @Test
  void withoutANotificationOnlyTheCarriersAreRead() throws Exception {
    notified = false;
    read();
    read();
    host.carrier("bond0", false);
    assertThat(read().faults()).containsKey(BRIDGE);
    host.carrier("bond0", true);
    read();
    read();
    host.write("sys/class/net/bond0/flags", "0x1002");
    assertThat(read().faults()).isEmpty();
    notified = true;
    assertThat(read().faults()).containsKey(BRIDGE);
  }

  @Test
  void neitherASingleReadingNorAFaultIsReused() throws Exception {
    notified = false;
    read();
    host.write("sys/class/net/bond0/flags", "");
    assertThat(read().faults()).containsKey(BRIDGE);
    read();
    host.write("sys/class/net/bond0/flags", "0x1003");
    assertThat(read().faults()).isEmpty();
  }

  @Test
  void aReloadAndNewSettingsNeedNoNotification() throws Exception {
    notified = false;
    host.link("ovs-system");
    read();
    read();
    host.write("etc/network/interfaces.before", "");
    assertThat(read().reloading()).isTrue();
    assertThat(read().notes()).hasSize(1);
    assertThat(sensor.read(ImpairmentSettings.parse("uplink-probes=ovs0@192.0.2.1")).notes())
        .isEmpty();
  }
}
