package org.quorate.ha.fencing.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.fencing.ledger.FenceAction.OFF;
import static org.quorate.fencing.ledger.FenceAction.ON;
import static org.quorate.fencing.ledger.FenceAction.STATUS;
import static org.quorate.ha.fencing.devices.AgentHost.device;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.testing.Suite;

/** Debian's IPMI agents and ipmitool against simulated BMCs. */
@Tag(Suite.FENCE_DEVICES)
class IpmiDevicesTest {
  /** The options with which a device is switched in one session of ipmitool. */
  private static final String SESSION = " lanplus=1 cipher=17 power_wait=0";

  private static final Duration WAIT = Duration.ofSeconds(60);

  @RegisterExtension final AgentHost host = new AgentHost();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fence_ipmilan auth=md5",
        "fence_ipmilan lanplus=1 cipher=3",
        "fence_idrac lanplus=1 cipher=3",
        "fence_ilo4 cipher=3",
        "fence_ilo5 cipher=3"
      })
  void theAgentSwitchesAndReadsThePower(String agent) throws Exception {
    IpmiSim bmc = new IpmiSim(host);
    FenceSwitch device = device(agent + " power_wait=0 ipmitool_timeout=2 " + bmc.login());
    assertThat(host.ask(device, STATUS).detail()).isEqualTo("exit code 0: Status: ON");
    assertThat(host.ask(device, OFF).detail()).isEqualTo("exit code 0: Success: Powered OFF");
    assertThat(bmc.isOn()).isFalse();
    assertThat(host.ask(device, STATUS).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(host.ask(device, ON).said()).isEqualTo(AgentOutcome.ON);
    assertThat(bmc.isOn()).isTrue();
  }

  /** Each of the agent's three calls of ipmitool takes more than ten seconds. */
  @Test
  void theTimeLimitSuitsABmcThatIgnoresTheRequestForItsCipherSuites() throws Exception {
    IpmiSim bmc = new IpmiSim(host);
    AgentResult off = host.ask(device("fence_ilo5 " + bmc.login()), OFF);
    assertThat(off.detail()).isEqualTo("exit code 0: Success: Powered OFF");
    assertThat(bmc.isOn()).isFalse();
  }

  @Test
  void aWrongPasswordIsUnknownAndNotShown() throws Exception {
    IpmiSim bmc = new IpmiSim(host);
    String login = bmc.login().replace(IpmiSim.PASSWORD, "mistyped");
    AgentResult off = host.ask(device("fence_idrac lanplus=1 cipher=3 power_wait=0 " + login), OFF);
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail())
        .contains("check the address, user, password")
        .doesNotContain("mistyped");
    assertThat(bmc.isOn()).isTrue();
  }

  @Test
  void aBmcThatAcceptsOnlyCipher17NamesIt() throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    String device = "fence_ipmilan lanplus=1 " + bmc.login();
    AgentResult refused = host.ask(device(device + " cipher=3"), STATUS);
    assertThat(refused.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(refused.detail()).contains("set cipher=17");
    assertThat(host.ask(device(device + " cipher=17"), STATUS).said()).isEqualTo(AgentOutcome.ON);
    assertThat(host.ask(device(device), STATUS).said()).isEqualTo(AgentOutcome.ON);
  }

  @Test
  void aSlowBmcIsPolledInOneSessionWhichIsLoggedOutLater() throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    bmc.offTakes = Duration.ofSeconds(4);
    FenceSwitch device = device("fence_idrac " + bmc.login() + SESSION);
    assertThat(host.ask(device, OFF).detail()).isEqualTo("IPMI session: power is off");
    assertThat(bmc.isOn()).isFalse();
    assertThat(bmc.logins).hasValue(1);
    assertThat(bmc.offRequests).hasValue(1);
    await().atMost(WAIT).until(() -> !bmc.hasSession());
  }

  @Test
  void aBmcThatStaysOnIsUnknownAndItsOnlySessionIsFreed() throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    bmc.stuck = true;
    FenceSwitch device = device("fence_ilo5 " + bmc.login() + SESSION);
    assertThat(host.ask(device, STATUS).said()).isEqualTo(AgentOutcome.ON);
    AgentResult off = host.ask(device, OFF, Duration.ofSeconds(4));
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(bmc.offRequests).hasValue(1);
    await().atMost(WAIT).until(() -> !bmc.hasSession());
    assertThat(host.ask(device, STATUS).said()).isEqualTo(AgentOutcome.ON);
  }

  @Test
  void aCancelledSessionLogsOut() throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    bmc.stuck = true;
    CompletableFuture<AgentResult> end = new CompletableFuture<>();
    var run =
        host.runner()
            .start(device("fence_idrac " + bmc.login() + SESSION), OFF, WAIT, end::complete);
    await().atMost(WAIT).until(() -> bmc.readsAfterOff.get() > 0);
    run.cancel();
    assertThat(end.join().detail()).isEqualTo("cancelled");
    await().atMost(WAIT).until(() -> !bmc.hasSession());
  }

  @ParameterizedTest
  @ValueSource(strings = {SESSION, " lanplus=1 cipher=17"})
  void aSilentBmcIsUnknownAtTheTimeLimit(String options) throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    FenceSwitch device = device("fence_ipmilan " + bmc.login() + options);
    assertThat(host.ask(device, STATUS).said()).isEqualTo(AgentOutcome.ON);
    bmc.silent = true;
    AgentResult off = host.ask(device, OFF, Duration.ofSeconds(2));
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail()).startsWith("fence_ipmilan did not complete 'off' within 2000 ms");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ipmitool_timeout=2",
        " ipmitool_path=/usr/bin/ipmitool",
        " use_sudo=1 verbose=1"
      })
  void thePasswordIsNoArgument(String options) throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    AgentResult off = host.ask(device("fence_ipmilan " + bmc.login() + SESSION + options), OFF);
    assertThat(off.said()).as(off.detail()).isEqualTo(AgentOutcome.OFF);
    assertThat(bmc.commandLines)
        .anyMatch(line -> line.contains("ipmitool -I lanplus"))
        .noneMatch(line -> line.contains("s3c r"));
  }
}
