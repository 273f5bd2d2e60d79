package org.quorate.ha.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The names after {@code --lose}, and the addresses of storages. */
class ComponentsTest {

  private static final List<NodeName> NODES = List.of(new NodeName("a"), new NodeName("b"));

  private final Components components =
      new Components(
          List.of(
              new Component(Component.Kind.NODE, "a", NODES),
              new Component(Component.Kind.STORAGE, "a", NODES),
              new Component(Component.Kind.STORAGE, "rack", NODES),
              new Component(Component.Kind.SUBNET, "fd00:0:0:0:0:0:0:0/64", NODES),
              new Component(Component.Kind.PDU, "rack", NODES)));

  @Test
  void namesAreResolved() {
    assertThat(Stream.of("a", "storage:a@b", "fd00::/64").map(text -> components.named(text).id()))
        .containsExactly("a", "storage:a@b", "network:fd00:0:0:0:0:0:0:0/64");
  }

  @Test
  void aRefusalHasTheValidNames() {
    Map.of(
            "rack",
            "'rack' is ambiguous: use storage:rack, pdu:rack",
            "pdu:x",
            "PDU 'x' does not exist in this cluster: use pdu:rack",
            "storage:a@c",
            "on node 'c': use a, b",
            "pdu:rack@a",
            "only a storage or a network",
            "network:10.0.0.0/33",
            "use CIDR notation",
            "x",
            "node or site 'x' does not exist in this cluster: use a, storage:a")
        .forEach((text, refusal) ->
            assertThatThrownBy(() -> components.named(text))
                .isInstanceOf(InvalidInput.class)
                .hasMessageContaining(refusal));
  }

  @Test
  void portsAndProtocolsAreRemoved() {
    assertThat(
            new StorageAddresses(
                    "rbd: x\n\tmonhost [v2:[fd00::1]:3300/0,v1:[fd00::1]:6789/0];fd00::2 10.0.0.3:6789\n",
                    "")
                .servers("x"))
        .containsExactly("fd00::1", "fd00::2", "10.0.0.3");
  }

  @Property(tries = 200)
  void anyTextIsReadOrRefused(@ForAll String text) {
    StorageAddresses servers =
        new StorageAddresses(
            "rbd: x\n\tbase " + text,
            "[global]\nmon_host = " + text + "\ncluster_network = " + text);
    assertThat(servers.servers("x")).doesNotContainNull();
    assertThat(servers.cephClusterNetworks()).doesNotContainNull();
    for (String name : List.of(text, "storage:a@" + text, "network:" + text + "/8")) {
      try {
        Component found = components.named(name);
        assertThat(components.named(found.id())).isEqualTo(found);
      } catch (InvalidInput refused) {
        assertThat(refused).message().isNotBlank();
      }
    }
  }
}
