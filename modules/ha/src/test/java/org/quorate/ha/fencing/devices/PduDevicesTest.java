package org.quorate.ha.fencing.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.fencing.ledger.FenceAction.OFF;
import static org.quorate.fencing.ledger.FenceAction.ON;
import static org.quorate.fencing.ledger.FenceAction.STATUS;
import static org.quorate.ha.fencing.devices.AgentHost.device;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.testing.Suite;

/** Debian's fence_apc_snmp and net-snmp's programs against a simulated APC PDU. */
@Tag(Suite.FENCE_DEVICES)
class PduDevicesTest {
  @RegisterExtension final AgentHost host = new AgentHost();

  @ParameterizedTest
  @ValueSource(strings = {"1", "2c", "3"})
  void theAgentSwitchesAndReadsOneOutletWithTheSecretsInNoArgument(String version)
      throws Exception {
    ApcPdu pdu = new ApcPdu(host);
    Path recorders = host.newDirectory();
    String options =
        recorder(recorders, "snmpget")
            + recorder(recorders, "snmpset")
            + recorder(recorders, "snmpwalk");
    FenceSwitch outlet = device(pdu.device(version) + options, "plug=3");
    assertThat(host.ask(outlet, STATUS).detail()).isEqualTo("exit code 0: Status: ON");
    assertThat(host.ask(outlet, OFF).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(pdu.isOn(3)).isFalse();
    assertThat(pdu.isOn(2)).isTrue();
    assertThat(host.ask(outlet, STATUS).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(host.ask(outlet, ON).said()).isEqualTo(AgentOutcome.ON);
    assertThat(pdu.isOn(3)).isTrue();
    assertThat(recorders.resolve("arguments"))
        .content()
        .contains("snmpget", "snmpset", "snmpwalk")
        .doesNotContain(ApcPdu.COMMUNITY, ApcPdu.PRIVACY, "s3c r");
    assertThat(host.runDirectory()).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2c", "3"})
  void theSecretsCanBeInFiles(String version) throws Exception {
    Path secrets = host.secrets();
    Files.writeString(secrets.resolve("community"), ApcPdu.COMMUNITY);
    Files.writeString(secrets.resolve("privacy"), ApcPdu.PRIVACY);
    String device =
        new ApcPdu(host)
            .device(version)
            .replaceFirst("community=.*", "community_file=community")
            .replaceFirst("snmp_priv_passwd=.*", "snmp_priv_passwd_file=privacy");
    assertThat(host.ask(device(device, "plug=3"), STATUS).said()).isEqualTo(AgentOutcome.ON);
  }

  /** Net-snmp's programs soon erase secrets from their arguments, so polling could miss them. */
  private static String recorder(Path directory, String program) throws Exception {
    Path script = directory.resolve(program);
    Files.writeString(
        script,
        "#!/bin/sh\necho \"$0 $*\" >>%s/arguments\nexec /usr/bin/%s \"$@\"\n"
            .formatted(directory, program));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return " " + program + "_path=" + script;
  }

  /** With versions 2c and 3 the agent alone would report "off". */
  @ParameterizedTest
  @ValueSource(strings = {"1", "2c", "3"})
  void anOutletThatDoesNotExistIsUnknown(String version) throws Exception {
    FenceSwitch outlet = device(new ApcPdu(host).device(version), "plug=33");
    AgentResult status = host.ask(outlet, STATUS);
    assertThat(status.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(status.detail()).contains("check the outlet");
    assertThat(host.ask(outlet, OFF).said()).isEqualTo(AgentOutcome.UNKNOWN);
  }

  /** The agent alone would switch the first outlet and report both as off. */
  @ParameterizedTest
  @ValueSource(strings = {"plug", "port"})
  void aListOfOutletsIsRefused(String key) throws Exception {
    ApcPdu pdu = new ApcPdu(host);
    Map<String, String> options = new HashMap<>(device(pdu.device("1"), "plug=1").options());
    options.remove("plug");
    options.put(key, "1,2");
    AgentResult off = host.ask(new FenceSwitch("pdu", "fence_apc_snmp", options, 1), OFF);
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail()).contains("one 'connect' line for each outlet");
    assertThat(pdu.isOn(1)).isTrue();
  }

  @Test
  void anOutletThatAcceptsOffAndStaysOnIsUnknown() throws Exception {
    ApcPdu pdu = new ApcPdu(host);
    pdu.stick();
    AgentResult off = host.ask(device(pdu.device("1") + " power_timeout=1", "plug=1"), OFF);
    assertThat(off.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(off.detail()).isEqualTo("exit code 1: Failed: Timed out waiting to power OFF");
  }

  @Test
  void aCommunityThatMayOnlyReadCannotSwitch() throws Exception {
    ApcPdu pdu = new ApcPdu(host);
    FenceSwitch outlet = device(pdu.device("2c").replace(ApcPdu.COMMUNITY, "public"), "plug=1");
    assertThat(host.ask(outlet, OFF).said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(pdu.isOn(1)).isTrue();
  }

  /** A PDU does not respond to a wrong community. */
  @ParameterizedTest
  @ValueSource(strings = {"1", "3"})
  void aWrongSecretIsUnknownAndNotShown(String version) throws Exception {
    String device =
        new ApcPdu(host)
            .device(version)
            .replace(ApcPdu.COMMUNITY, "mistyped")
            .replace("password_file=password", "password=mistyped");
    AgentResult status = host.ask(device(device + " verbose=1", "plug=1"), STATUS);
    assertThat(status.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(status.detail())
        .contains("community or passphrases")
        .doesNotContain("mistyped", ApcPdu.PRIVACY);
  }
}
