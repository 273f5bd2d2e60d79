package org.quorate.corosync.conf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/**
 * Tests a corosync.conf from its creation through joins and removals, and the refusal of invalid
 * input.
 */
class CorosyncConfTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final NodeName NODE3 = new NodeName("node3");

  private static final String BY_HAND =
      """
      # our cluster, see the wiki
      totem {
      \tversion: 2
          cluster_name:   demo
        config_version: 41
        knet_pmtud_interval: 30
        interface {
          linknumber: 0
          knet_link_priority: 10
        }
      }

      resources {
        system {
          memory_used {
            recovery: none
          }
        }
      }
      nodelist {
        node {
          # the old one
          name: node1
          nodeid: 1
          ring0_addr: 10.0.0.1
        }
      }
      """;

  @Test
  void aNewClusterIsWrittenAsAdministratorsKnowIt() {
    CorosyncConf conf = demo();
    assertThat(conf.text())
        .isEqualTo(
            """
            logging {
              debug: off
              to_stderr: no
              to_syslog: yes
            }

            nodelist {
              node {
                name: node1
                nodeid: 1
                quorum_votes: 1
                ring0_addr: 10.70.0.1
                ring1_addr: 10.70.1.1
              }
            }

            quorum {
              provider: corosync_votequorum
            }

            totem {
              cluster_name: demo
              config_version: 1
              interface {
                linknumber: 0
              }
              interface {
                linknumber: 1
              }
              ip_version: ipv4-6
              link_mode: passive
              secauth: on
              token: 1000
              token_coefficient: 125
              transport: knet
              version: 2
            }
            """);
    assertThat(conf.transport()).isEqualTo("knet");
  }

  @Test
  void nodesJoinUnderTheLowestFreeIdAndEachEditRaisesTheVersion() {
    CorosyncConf three = demo().withNode(NODE2, 1, links(2)).withNode(NODE3, 1, links(3));
    assertThat(three.nodes()).extracting(ConfNode::nodeId).containsExactly(1, 2, 3);
    assertThat(three.configVersion()).isEqualTo(3);

    CorosyncConf again = three.withoutNode(NODE2).withNode(new NodeName("node4"), 1, links(4));
    assertThat(again.nodes())
        .extracting(n -> n.name() + "=" + n.nodeId())
        .containsExactly("node1=1", "node3=3", "node4=2");
    assertThat(again.configVersion()).isEqualTo(5);
    assertThat(again.text())
        .contains(
            "  node {\n"
                + "    name: node4\n"
                + "    nodeid: 2\n"
                + "    quorum_votes: 1\n"
                + "    ring0_addr: 10.70.0.4");
  }

  @Test
  void whatIsNotUnderstoodStaysWhereItIs() {
    CorosyncConf conf = CorosyncConf.parse(BY_HAND);
    assertThat(conf.text()).isEqualTo(BY_HAND);
    assertThat(conf.withTotem("token", "2000").text())
        .isEqualTo(
            BY_HAND
                .replace("config_version: 41", "config_version: 42")
                .replace("_interval: 30\n", "_interval: 30\n  token: 2000\n"));
  }

  @Test
  void aBrokenLineIsNamed() {
    refused("totem {\nversion 2\n}\n", "line 2: cannot parse 'version 2'");
    refused("totem {\n}\n}\n", "line 3: cannot parse '}': no section is open here");
    refused("totem {\n", "line 1: the section 'totem' is never closed");
    refused("x: y\n", "line 1: cannot parse 'x: y'");
    refused("totem { version: 2 }\n", "line 1: cannot parse 'totem { version: 2 }': nothing");
    refused("", "no section 'totem'");
    refused("totem {\n#" + "\u00e4".repeat(255) + "\n}\n", "line 2 is longer than 510 bytes");
    refused("totem {\n\u2003token: 5\n}\n", "line 2");
  }

  @Test
  void aValueIsRefusedByWhoeverNeedsIt() {
    CorosyncConf many = CorosyncConf.parse("totem {\n  config_version: many\n}\n");
    refused(many::configVersion, "corosync.conf line 2: 'config_version: many' is not a number");
    CorosyncConf far = CorosyncConf.parse(BY_HAND.replace("10.0.0.1", "10.0.0.300"));
    refused(far::nodes, "corosync.conf line 25: '10.0.0.300' is not a link address");
    assertThat(far.configVersion()).isEqualTo(41);
    assertThat(far.local(NODE1, address -> false).orElseThrow().nodeId()).contains(1);
    CorosyncConf anonymous = CorosyncConf.parse(BY_HAND.replace("    nodeid: 1\n", ""));
    refused(anonymous::nodes, "corosync.conf line 21: The node has no id");
  }

  @Test
  void aNodeIdHasSixteenBitsInKnet() {
    refused(
        () -> demo().withNode(new ConfNode(NODE2, 65_536, 1, links(2))),
        "The node id 65536 of node2 is too large: use 1 to 65535");
    refused(() -> new NewCluster("demo", NODE1, 70_000, 1, links(1)), "use 1 to 65535");
    CorosyncConf udpu = demo().withTotem("transport", "udpu");
    assertThat(udpu.withNode(new ConfNode(NODE2, 70_000, 1, links(2))).nodes()).hasSize(2);
  }

  @Test
  void theExampleOfDebiansPackageIsNoCluster() {
    String example =
        """
        totem {
        \tversion: 2
        \tcluster_name: debian
        }
        nodelist {
        \tnode {
        \t\tname: node1
        \t\tnodeid: 1
        \t\tring0_addr: 127.0.0.1
        \t}
        }
        """;
    assertThat(CorosyncConf.parse(example).isExample()).isTrue();
    assertThat(CorosyncConf.parse(example.replace("127.0.0.1", "10.0.0.1")).isExample()).isFalse();
    assertThat(demo().isExample()).isFalse();
  }

  @Test
  void aRepeatedSettingIsChangedWhereverItStands() {
    CorosyncConf twice =
        CorosyncConf.parse(
            "totem {\n  config_version: 3\n}\ntotem {\n  config_version: 7\n  token: 900\n}\n");
    assertThat(twice.configVersion()).isEqualTo(7);
    assertThat(twice.withTotem("token", "800").text())
        .isEqualTo(
            "totem {\n  config_version: 8\n}\ntotem {\n  config_version: 8\n  token: 800\n}\n");
  }

  @Test
  void aFileOfWindowsKeepsItsBytesAndCorosyncGetsWhatItReads() {
    byte[] legacy =
        BY_HAND.replace("our cluster", "B\u00fcro").replace("\n", "\r\n").getBytes(ISO_8859_1);
    CorosyncConf conf = CorosyncConf.parse(legacy);
    assertThat(conf.bytes()).isEqualTo(legacy);
    assertThat(CorosyncText.of(legacy)).isSameAs(legacy);
    assertThat(new String(conf.withTotem("config_version", "9").bytes(), ISO_8859_1))
        .isEqualTo(new String(legacy, ISO_8859_1).replace("version: 41", "version: 42"));

    byte[] marked = ("\ufeff" + BY_HAND).getBytes(UTF_8);
    assertThat(CorosyncConf.parse(marked).bytes()).isEqualTo(marked);
    assertThat(CorosyncText.of(marked)).isEqualTo(BY_HAND.getBytes(UTF_8));
    assertThat(CorosyncText.of(("\ufeff" + BY_HAND).getBytes(UTF_16LE)))
        .isEqualTo(BY_HAND.getBytes(UTF_8));
  }

  @Test
  void aNodeThatCannotJoinIsRefused() {
    CorosyncConf conf = demo();
    refused(() -> conf.withNode(NODE1, 1, links(2)), "node1 is already in the cluster");
    refused(
        () -> conf.withNode(NODE2, 1, links(1)),
        "10.70.0.1 of node2 is already used by node node1");
    refused(() -> conf.withNode(NODE2, 1, new TreeMap<>()), "give link0");
    refused(
        () -> conf.withNode(NODE2, 1, new TreeMap<>(Map.of(0, new LinkAddress("10.70.0.2")))),
        "uses the links [0, 1]");
    refused(() -> conf.withoutNode(NODE2), "Node node2 is not in the cluster");
    refused(() -> conf.withoutNode(NODE1), "last");
    refused(() -> conf.withTotem("token", "1}\nx {"), "is not a setting");
    refused(() -> NewCluster.of("far too long a name", NODE1, links(1)), "cluster name");
  }

  private static CorosyncConf demo() {
    return CorosyncConf.create(NewCluster.of("demo", NODE1, links(1)));
  }

  private static TreeMap<Integer, LinkAddress> links(int node) {
    return new TreeMap<>(
        Map.of(
            0, new LinkAddress("10.70.0." + node),
            1, new LinkAddress("10.70.1." + node)));
  }

  private static void refused(String text, String message) {
    refused(() -> CorosyncConf.parse(text), message);
  }

  private static void refused(ThrowingCallable call, String message) {
    assertThatThrownBy(call).isInstanceOf(InvalidInput.class).hasMessageContaining(message);
  }

  @Test
  void aWitnessComesAndGoes() {
    CorosyncConf two =
        CorosyncConf.parse(
            """
            totem {
              version: 2
              cluster_name: demo
              config_version: 4
            }
            nodelist {
              node {
                name: node1
                nodeid: 1
                ring0_addr: 10.0.0.1
              }
              node {
                name: node2
                nodeid: 2
                ring0_addr: 10.0.0.2
              }
            }
            quorum {
              provider: corosync_votequorum
              two_node: 1
            }
            """);
    CorosyncConf watched = two.withWitness("10.0.0.9");
    assertThat(watched.witness()).contains("10.0.0.9");
    assertThat(watched.deviceVotes()).isEqualTo(1);
    assertThat(watched.configVersion()).isEqualTo(5);
    assertThat(watched.text())
        .contains(
            """
              two_node: 0
              device {
                model: net
                votes: 1
                net {
                  algorithm: ffsplit
                  host: 10.0.0.9
                  tls: on
                }
              }
            """);
    CorosyncConf alone = watched.withoutWitness();
    assertThat(alone.witness()).isEmpty();
    assertThat(alone.text()).doesNotContain("device");
    assertThat(two.withoutNode(new NodeName("node2")).withWitness("w").text())
        .contains("algorithm: lms")
        .doesNotContain("votes:");
  }
}
