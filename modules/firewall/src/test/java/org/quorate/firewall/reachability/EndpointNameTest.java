package org.quorate.firewall.reachability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

class EndpointNameTest {
  @Property(tries = 200)
  void anyTextIsAnEndpointOrARefusedParameter(@ForAll String text) {
    for (String prefix : List.of("", "vm", "vm99999999999", "ct100/", "host/", "outside/")) {
      try {
        EndpointName name = EndpointName.parse("to", prefix + text, new NodeName("node1"));
        assertThat(name.toString()).doesNotContain("/", "\n");
      } catch (Refused refused) {
        assertThat(refused.parameters()).containsOnlyKeys("to");
      }
    }
  }
}
