package org.quorate.guest.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bridge of an unsupported kind is not reported as missing. */
class MissingBridgeReasonTest {
  @Test
  void theMessageNamesWhatTheBridgeIs(@TempDir Path root) throws Exception {
    Files.writeString(
        Files.createDirectories(root.resolve("etc/network")).resolve("interfaces"),
        """
        iface vmbr0 inet manual
          bridge-ports none

        auto vmbr1
        iface vmbr1 inet manual
          ovs_type OVSBridge
        """);
    Files.writeString(
        Files.createDirectories(root.resolve("sdn")).resolve("vnets.cfg"), "vnet: dmz\n\tzone z\n");
    Files.createDirectories(root.resolve("sys/class/net/eno1"));
    MissingBridgeReason absence = new MissingBridgeReason(root, root);
    assertThat(absence.of("vmbr0").text()).isEqualTo("bridge 'vmbr0' does not exist on this node");
    assertThat(absence.of("vmbr1").text()).contains("is an Open vSwitch bridge");
    assertThat(absence.of("dmz").text()).contains("it is an SDN vnet");
    assertThat(absence.of("eno1").text()).startsWith("interface 'eno1' is not a Linux bridge:");
  }
}
