package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.model.NodeName;

/**
 * Tests fence devices through the API: hand-written lines are preserved, and no secret is
 * disclosed.
 */
class HaFenceMethodsTest extends HaStory {
  private static final String DEVICES = "/cluster/ha/quorate/fence";
  private static final String BMC = DEVICES + "/bmc1";

  @BeforeEach
  void twoPowerSuppliesOnAnOldPdu() throws IOException {
    write(
        "ha/fence.cfg",
        """
        # the old one
        device pdu fence_apc ip=10.0.0.9 password="se cret" ssh_options="-o A=b"
        connect pdu:2 node=node1 plug=3
        connect pdu:2 node=node1 plug=4
        """);
    Files.createDirectories(directory.resolve("priv"));
  }

  @Test
  void aPriorityAppliesToAllConnectionsOfADevice() throws IOException {
    add();
    call(Verb.PUT, DEVICES + "/pdu", Map.of("priority", "3", "nodes", "node1/3,node2/5"));
    assertThat(resources.files().fence().of(new NodeName("node1")))
        .extracting(one -> one.name() + " " + one.priority())
        .containsExactlyInAnyOrder("bmc1 1", "pdu/3 3");
    assertThat(String.valueOf(call(Verb.GET, DEVICES, Map.of())))
        .contains("priority=3", "priority=1");
  }

  @Test
  void aDeviceIsAddedChangedAndRemoved() throws IOException {
    add();
    assertThat(Files.readString(directory.resolve("priv/fence/bmc1"))).isEqualTo("hush\n");
    assertThat(file())
        .endsWith(
            """
            connect pdu:2 node=node1 plug=4
            device bmc1 fence_ipmilan lanplus=1 ip=10.0.0.101 username=admin password_file=fence/bmc1
            connect bmc1 node=node1
            """);
    call(Verb.PUT, BMC, Map.of("options", "", "ip", "10.0.0.102"));
    assertThat(file())
        .contains("device bmc1 fence_ipmilan ip=10.0.0.102 username=admin password_file=");
    call(Verb.PUT, DEVICES + "/pdu", Map.of("nodes", "node1/4,node2/5", "username", "apc"));
    assertThat(file())
        .startsWith(
            """
            # the old one
            device pdu fence_apc ip=10.0.0.9 password="se cret" ssh_options="-o A=b" username=apc
            connect pdu:2 node=node1 plug=4
            connect pdu node=node2 plug=5
            device bmc1\
            """);
    call(Verb.DELETE, BMC, Map.of());
    assertThat(file()).doesNotContain("bmc1");
    assertThat(directory.resolve("priv/fence/bmc1")).doesNotExist();
  }

  @Test
  void secretsAmongTheOptionsAreStoredWhereOnlyRootReadsThem() throws IOException {
    write("ha/fence.cfg", "device pdu fence_apc_snmp community=old passwd=old\n");
    String pdu = DEVICES + "/pdu";
    call(Verb.PUT, pdu, Map.of("options", "community=c snmp-priv-passwd=x password=p"));
    call(Verb.PUT, pdu, Map.of("options", "snmp_version=3"));
    assertThat(file())
        .isEqualTo(
            "device pdu fence_apc_snmp password_file=fence/pdu community_file=fence/pdu@community"
                + " snmp_priv_passwd_file=fence/pdu@snmp_priv_passwd"
                + " snmp_version=3\n");
    assertThat(directory.resolve("priv/fence/pdu@community")).hasContent("c");
    assertThat(directory.resolve("priv/fence/pdu@snmp_priv_passwd")).hasContent("x");
    assertThat(directory.resolve("priv/fence/pdu")).hasContent("p");
    call(Verb.DELETE, pdu, Map.of());
    assertThat(directory.resolve("priv/fence")).isEmptyDirectory();
  }

  @Test
  void aSecretsFileReplacesTheSecret() throws IOException {
    write("ha/fence.cfg", "device pdu fence_apc_snmp community=old\n");
    call(Verb.PUT, DEVICES + "/pdu", Map.of("options", "community_file=snmp"));
    assertThat(file()).isEqualTo("device pdu fence_apc_snmp community_file=snmp\n");
  }

  @Test
  void aNewAddressOrUserReplacesTheOptionsOlderName() throws IOException {
    write("ha/fence.cfg", "device bmc1 fence_ipmilan ipaddr=10.0.0.1 login=a\n");
    call(Verb.PUT, BMC, Map.of("ip", "10.0.0.2", "username", "b"));
    assertThat(file()).isEqualTo("device bmc1 fence_ipmilan ip=10.0.0.2 username=b\n");
  }

  @Test
  void secretsAreNotListed() throws IOException {
    for (FenceSwitch one : resources.files().fence().of(NODE1)) {
      new FenceCheckFiles(resources.files())
          .write(NODE1, one, DeviceCheck.NEVER.after(DeviceCheck.Result.ON, 1, "node2", ""));
    }
    assertThat(call(Verb.GET, DEVICES, Map.of()))
        .isEqualTo(
            List.of(
                Map.of(
                    "device",
                    "pdu",
                    "agent",
                    "fence_apc",
                    "ip",
                    "10.0.0.9",
                    "options",
                    "ssh_options=\"-o A=b\"",
                    "nodes",
                    List.of("node1/3", "node1/4"),
                    "priority",
                    2,
                    "warnings",
                    List.of())));
  }

  @Test
  void whatWouldNotBeObeyedIsRefused() throws IOException {
    String before = file();
    Map<String, String> good = Map.of("device", "x", "agent", "fence_apc", "nodes", "node1");
    wrong(with(good, "device", "pdu"), "already exists");
    wrong(with(good, "agent", "rm"), "is not a fence agent");
    wrong(with(good, "agent", "fence_dummy"), "does not check");
    wrong(with(good, "nodes", "node9"), "node9");
    wrong(with(good, "options", "action=on"), "may not be set");
    wrong(with(good, "ip", "a\ndevice y fence_apc"), "control characters");
    refused(Verb.DELETE, BMC, Map.of(), "fence device 'bmc1' does not exist");
    assertThat(file()).isEqualTo(before);
  }

  @Test
  void aTestTellsWhatTheDeviceSaysOfEachNode() throws IOException {
    add();
    Path agent = directory.resolve("sbin/fence_ipmilan");
    Files.createDirectories(agent.getParent());
    Files.writeString(agent, "#!/bin/sh\ncat >/dev/null\necho Status: ON\n");
    Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwx------"));
    assertThat((List<?>) call(Verb.POST, BMC + "/test", Map.of()))
        .singleElement()
        .satisfies(answer ->
            assertThat(row(answer))
                .containsEntry("node", "node1")
                .containsEntry("power", "on")
                .containsEntry("state", "verified")
                .containsKey("detail"));
  }

  private void add() {
    call(
        Verb.POST,
        DEVICES,
        Map.of(
            "device", "bmc1",
            "agent", "fence_ipmilan",
            "ip", "10.0.0.101",
            "username", "admin",
            "password", "hush",
            "options", "lanplus=1",
            "nodes", "node1"));
  }

  private void wrong(Map<String, String> parameters, String why) {
    assertThatThrownBy(() -> call(Verb.POST, DEVICES, parameters))
        .isInstanceOfSatisfying(
            ApiException.class,
            refused -> assertThat(refused.getMessage() + refused.errors()).contains(why));
  }

  private static Map<String, String> with(Map<String, String> good, String key, String value) {
    Map<String, String> changed = new HashMap<>(good);
    changed.put(key, value);
    return changed;
  }

  private String file() throws IOException {
    return Files.readString(directory.resolve("ha/fence.cfg"));
  }
}
