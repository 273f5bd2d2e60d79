package org.quorate.container.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.launch.LaunchFiles;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartOptions;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.firewall.RecordingFirewall;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;

/** Each way of a real container onto a bridge. */
@Tag(Suite.CONTAINERS)
class FilteredContainerTest {
  private static final VmId CT = ContainerHost.CT;
  private static final String VETH = "veth100i0";
  private final RecordingFirewall firewall = new RecordingFirewall();
  @TempDir Path dir;
  private ContainerHost host;

  @BeforeEach
  void aStartedContainer() throws Exception {
    host = new ContainerHost(dir);
    host.guests.guards.firewall = firewall;
    host.start(ContainerHost.NET + ",firewall=1");
    joinedAfter("+veth100i0");
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    host.close();
    assertThat(firewall.admitted).isEmpty();
  }

  private void joinedAfter(String events) {
    assertThat(firewall.take()).isEqualTo(events);
    assertThat(RecordingFirewall.bridgeOf(VETH)).isEqualTo("ctbr0");
  }

  private void set(String key, String value) throws Exception {
    host.containers.changes().set(CT, ConfigChange.set(Map.of(key, value)), host);
  }

  @Test
  void thePortStaysAdmittedThroughARebootFromInside() throws Exception {
    assertThat(host.log).contains("WARN: a notice");
    LaunchFiles files = new LaunchFiles(host.wiring.paths, CT);
    long first = files.lastInitPid();
    host.endFromInside("reboot", "-f");
    await()
        .atMost(ContainerHost.LIMIT)
        .until(() -> files.lastInitPid() != first && files.lastInitPid() > 0);
    joinedAfter("");
  }

  @Test
  void changesTakeEffectLive() throws Exception {
    set("net0", "name=eth0,bridge=ctbr0");
    set("net0", "name=eth0,bridge=ctbr0,firewall=1");
    joinedAfter("-veth100i0@ctbr0 +veth100i0@ctbr0");
    String second = "name=eth1,bridge=ctbr0,firewall=1,host-managed=1,";
    set("net1", second + "ip=198.51.100.7/24");
    set("net1", second + "ip=198.51.100.8/24,hwaddr=02:00:00:00:00:08");
    assertThat(firewall.admitted)
        .containsValue(
            new GuestFirewall.Port(
                1, "veth100i1", "02:00:00:00:00:08", List.of("198.51.100.8"), "ctbr0"));
    host.containers.changes().set(CT, ConfigChange.delete("net1"), host);
    joinedAfter("+veth100i1 -veth100i1 +veth100i1 -veth100i1");
  }

  @Test
  void withoutItsRulesItNeitherReconnectsNorStarts() throws Exception {
    ContainerHost.run("ip", "link", "set", VETH, "nomaster");
    firewall.broken = true;
    host.nics.repair(host);
    assertThat(RecordingFirewall.bridgeOf(VETH)).isEmpty();
    firewall.broken = false;
    host.nics.repair(host);
    joinedAfter("+veth100i0 +veth100i0@ctbr0");

    firewall.broken = true;
    host.driver.stop(CT, false, host);
    assertThat(host.wiring.start.check().of(CT).obstacles())
        .map(StartObstacle::kind)
        .containsExactly(StartObstacle.Kind.FIREWALL);
    assertThatThrownBy(() -> host.driver.start(CT, StartOptions.DEFAULT, host))
        .hasMessage(RecordingFirewall.FAILURE);
    host.assertStopped();
    host.start(ContainerHost.NET);
    joinedAfter("-veth100i0");
  }
}
