package org.quorate.ha.fencing.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.fencing.ledger.FenceAction.OFF;
import static org.quorate.fencing.ledger.FenceAction.ON;
import static org.quorate.fencing.ledger.FenceAction.STATUS;
import static org.quorate.ha.fencing.devices.AgentHost.device;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.ha.fencing.devices.RedfishBmc.Fault;
import org.quorate.ha.fencing.devices.RedfishBmc.Layout;
import org.quorate.testing.Suite;

/** Debian's fence_redfish against a simulated iDRAC and iLO. */
@Tag(Suite.FENCE_DEVICES)
class RedfishDevicesTest {
  @RegisterExtension final AgentHost host = new AgentHost();

  private RedfishBmc bmc(Fault fault) throws Exception {
    RedfishBmc bmc = host.own(new RedfishBmc(host, Layout.IDRAC));
    bmc.fault = fault;
    return bmc;
  }

  @ParameterizedTest
  @EnumSource(Layout.class)
  void theAgentSwitchesAndReadsThePowerWithThePasswordInNoArgument(Layout layout) throws Exception {
    RedfishBmc bmc = host.own(new RedfishBmc(host, layout));
    FenceSwitch named = device(bmc.device() + " systems_uri=" + layout.system);
    FenceSwitch discovered = device(bmc.device());
    assertThat(host.ask(discovered, STATUS).detail()).isEqualTo("exit code 0: Status: ON");
    assertThat(host.ask(named, OFF).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(bmc.isOn()).isFalse();
    assertThat(host.ask(named, STATUS).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(host.ask(discovered, ON).said()).isEqualTo(AgentOutcome.ON);
    assertThat(bmc.isOn()).isTrue();
    assertThat(bmc.commandLines)
        .anyMatch(line -> line.contains("fence_redfish"))
        .noneMatch(line -> line.contains("s3c r"));
  }

  @Test
  void poweringOffIsNotYetOff() throws Exception {
    RedfishBmc bmc = bmc(Fault.SLOW);
    assertThat(host.ask(device(bmc.device()), OFF).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(bmc.isOn()).isFalse();
  }

  @Test
  void aSilentBmcIsUnknownAtTheTimeLimitAndItsAgentIsKilled() throws Exception {
    RedfishBmc bmc = bmc(Fault.NONE);
    FenceSwitch device = device(bmc.device());
    assertThat(host.ask(device, STATUS).said()).isEqualTo(AgentOutcome.ON);
    bmc.fault = Fault.SILENT;
    AgentResult off = host.ask(device, OFF, Duration.ofSeconds(2));
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail()).startsWith("fence_redfish did not complete 'off' within 2000 ms");
    assertThat(AgentHost.commandLines()).noneMatch(line -> line.contains("fence_redfish"));
  }

  @Test
  void aBmcThatAcceptsOffAndStaysOnIsUnknown() throws Exception {
    AgentResult off = host.ask(device(bmc(Fault.STUCK).device() + " power_timeout=1"), OFF);
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail()).isEqualTo("exit code 1: Failed: Timed out waiting to power OFF");
  }

  @Test
  void aRejectedResetIsNamed() throws Exception {
    AgentResult off = host.ask(device(bmc(Fault.READ_ONLY).device() + " power_timeout=1"), OFF);
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail()).contains("HTTP 403 for POST " + Layout.IDRAC.reset, "privilege");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " systems_uri=/redfish/v1/Systems/System.Embedded.1"})
  void aWrongPasswordIsUnknownAndNotShown(String system) throws Exception {
    String device = bmc(Fault.NONE).device().replace("password_file=password", "password=mistyped");
    AgentResult status = host.ask(device(device + system), STATUS);
    assertThat(status.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(status.detail()).contains("HTTP 401", "password").doesNotContain("mistyped");
  }

  @Test
  void anUntrustedCertificateIsNamedWithTheRemedy() throws Exception {
    String device = bmc(Fault.NONE).device().replace(" ssl_insecure=1", "");
    assertThat(host.ask(device(device), STATUS).detail())
        .contains("certificate verify failed", "ssl_insecure=1");
  }

  /** The agent alone would answer for the last system, and switch that host off. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void severalSystemsNeedTheirUri(boolean otherSystemIsOn) throws Exception {
    RedfishBmc bmc = bmc(Fault.TWO_SYSTEMS);
    bmc.otherSystemIsOn = otherSystemIsOn;
    AgentResult status = host.ask(device(bmc.device()), STATUS);
    assertThat(status.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(status.detail()).contains("set systems_uri", Layout.IDRAC.system);
    assertThat(host.ask(device(bmc.device()), OFF).said()).isEqualTo(AgentOutcome.UNKNOWN);
    FenceSwitch named = device(bmc.device() + " systems_uri=" + Layout.IDRAC.system);
    assertThat(host.ask(named, OFF).said()).isEqualTo(AgentOutcome.OFF);
  }
}
