package org.quorate.corosync.cmap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** No cmap key prevents the valid nodes from being read. */
class NodeListKeysFuzzTest {
  @Property(tries = 300)
  void noKeyOrValueIsTooStrange(@ForAll String tail, @ForAll String value) {
    assertThat(
            NodeListKeys.nodes(
                Map.of(
                    "nodelist.node.0.nodeid",
                    value,
                    "nodelist.node." + tail,
                    value,
                    "nodelist.node.1.nodeid",
                    "7",
                    "nodelist.node.1.ring0_addr",
                    value)))
        .contains(new CmapNode(7, value, false, 1, new TreeMap<>(Map.of(0, value))));
  }
}
