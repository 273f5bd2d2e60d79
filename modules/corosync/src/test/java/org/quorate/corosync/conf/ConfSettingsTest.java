package org.quorate.corosync.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** Any text yields the settings that can be read from it. */
class ConfSettingsTest {
  @Test
  void sectionsOfOneNameCountAsOneAndLaterValuesWin() {
    ConfSettings conf =
        ConfSettings.of(
            """
            totem {
              token: 1000
            }
            nodelist {
              node {
                name: node1
              }
            }
            totem {
              token: 2000
              secauth: on
            }
            nodelist {
              node {
                name: node2
              }
            }
            """);
    assertThat(conf.section("totem").number("token", 0)).isEqualTo(2_000);
    assertThat(conf.section("totem").number("secauth", 7)).isEqualTo(7);
    assertThat(conf.section("nodelist").sections("node"))
        .extracting(node -> node.get("name").orElse(""))
        .containsExactly("node1", "node2");
    assertThat(conf.section("quorum").has("device")).isFalse();
  }

  @Test
  void brokenLinesAreLeftOutAndTheEndClosesWhatIsOpen() {
    ConfSettings quorum =
        ConfSettings.of("}\nquorum {\r\n  what is this\n  two_node: 1\n  device {\n    votes: 3")
            .section("quorum");
    assertThat(quorum.flag("two_node")).isTrue();
    assertThat(quorum.section("device").number("votes", 0)).isEqualTo(3);
  }

  @Property(tries = 300)
  void whatCorosyncTakesIsReadTheSame(@ForAll("printableAscii") String value) {
    String text = "totem {\n  cluster_name: " + value + "\n}\n";
    String read = ConfSettings.of(text).section("totem").get("cluster_name").orElse("");
    try {
      assertThat(read).isEqualTo(CorosyncConf.parse(text).clusterName());
    } catch (InvalidInput refused) {
      assertThat(refused).hasMessageContaining("corosync.conf");
    }
  }

  Generator<String> printableAscii() {
    String alphabet =
        IntStream.rangeClosed(' ', '~').mapToObj(Character::toString).collect(Collectors.joining());
    return Generators.strings(alphabet, 0, Generators.DEFAULT_MAX_SIZE);
  }
}
