package org.quorate.corosync.conf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.testing.Seeds;

/**
 * Quorate parses every file that Corosync accepts, and finds this node's id in it; {@code corosync
 * -t} decides where it is installed.
 */
class CorosyncItselfTest {
  private static final Path PROGRAM = Path.of("/usr/sbin/corosync");
  private static final int TRIES = 25;
  private static final NodeName HOST = new NodeName("pve1");

  /** Corosync requires this host in the node list, by name or address. */
  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost");

  private static final String USUAL =
      """
      totem {
        version: 2
        cluster_name: demo
        config_version: 5
        transport: udpu
      }
      nodelist {
        node {
          name: pve1
          nodeid: 1
          ring0_addr: 127.0.0.1
        }
        node {
          name: pve2
          nodeid: 2
          ring0_addr: 10.0.0.2
        }
      }
      quorum {
        provider: corosync_votequorum
      }
      """;

  @TempDir Path directory;

  @BeforeAll
  static void corosyncIsInstalled() {
    assumeTrue(Files.isExecutable(PROGRAM), "corosync is not installed: install the package");
  }

  /** Files as other clusters and other authors write them. */
  static Stream<String> files() {
    String device = "  device {\n    model: net\n    net {\n      host: 10.0.0.9\n    }\n  }\n}\n";
    String votequorum = "  provider: corosync_votequorum\n";
    return Stream.of(
        USUAL,
        USUAL.replace("config_version: 5", "config_version: 2024010101"),
        USUAL.replace("config_version: 5", "config_version: 18446744073709551615"),
        USUAL.replace("  config_version: 5\n", ""),
        USUAL.replace(votequorum + "}\n", votequorum + device),
        USUAL.replace(
            votequorum + "}\n",
            votequorum + device.replace("10.0.0.9\n", "10.0.0.9\n      algorithm: 2nodelms\n")),
        USUAL + "totem {\n  token: 5000\n}\n",
        "compatibility: whitetank\n" + USUAL,
        USUAL.replace("quorum {", "quorum: {"),
        USUAL.replace("cluster_name: demo", "cluster_name: de}mo"),
        USUAL.replace("  version: 2\n", "  version: 2\n  some/key: 1\n  :x\n"),
        USUAL.replace("    name: pve1\n", "").replace("127.0.0.1", "localhost"),
        USUAL.replace("    name: pve1\n", ""),
        USUAL.replace("name: pve2", "name: pve_2"),
        USUAL.replace("name: pve1", "name: pve1.example.com"),
        USUAL.replace("name: pve1", "name: pve1\n    # the old one, see the wiki"),
        USUAL.replace("ring0_addr: 127.0.0.1", "ring0_addr: 127.0.0.1\n    quorum_votes: 2"),
        USUAL.replace("}\nquorum {", "}\nnodelist {\n}\n\n\tquorum\t{\t"),
        USUAL.replace("\n", "\r\n"),
        "# caf\u00e9 " + "x".repeat(500) + "\n" + USUAL,
        USUAL.replace("nodeid: 2", "nodeid: 3232235777"));
  }

  @ParameterizedTest
  @MethodSource("files")
  void takesItAndQuorateFindsThisNode(String file) throws Exception {
    assertThat(corosyncTakes(file)).as("corosync -t").isTrue();
    CorosyncConf conf = CorosyncConf.parse(file);
    assertThat(conf.local(HOST, LOOPBACK::contains).orElseThrow().nodeId()).contains(1);
    assertThat(conf.bytes()).isEqualTo(file.getBytes(UTF_8));
  }

  @Test
  void refusesWhatQuorateRefusesToo() throws Exception {
    for (String file :
        List.of(
            "#" + "\u00e4".repeat(300) + "\n" + USUAL,
            USUAL.replace("  version", "\u2003version"),
            USUAL.replace("  version", "\u000bversion"),
            USUAL.replace("totem {", "totem { # here"),
            USUAL.replace("cluster_name: demo", "cluster name: demo"))) {
      assertThat(corosyncTakes(file)).as(file).isFalse();
      assertThat(quorateTakes(file)).as(file).isFalse();
    }
  }

  @Test
  void agreesWithQuorateOnWhatIsDamaged() throws Exception {
    Random random = new Random(Seeds.ofRun());
    String letters = "{}:# \n\t\ra1/.-\u00e4";
    int refused = 0;
    for (int i = 0; i < TRIES; i++) {
      int at = random.nextInt(USUAL.length());
      String inserted =
          random
              .ints(1 + random.nextInt(3), 0, letters.length())
              .mapToObj(c -> letters.substring(c, c + 1))
              .collect(Collectors.joining());
      String damaged = USUAL.substring(0, at) + inserted + USUAL.substring(at + random.nextInt(2));
      String file = i == 0 ? USUAL : damaged; // Corosync works, and accepts at least one
      boolean corosync = corosyncTakes(file);
      refused += corosync ? 0 : 1;
      if (corosync) {
        assertThat(quorateTakes(file)).as(Seeds.replay(getClass()) + "\n" + file).isTrue();
      }
    }
    assertThat(refused)
        .as("files that Corosync refuses; %s", Seeds.replay(getClass()))
        .isBetween(1, TRIES - 1);
  }

  private static boolean quorateTakes(String file) {
    try {
      return CorosyncConf.parse(file).bytes().length > 0;
    } catch (InvalidInput refused) {
      return false;
    }
  }

  private boolean corosyncTakes(String text) throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("corosync.conf"), text);
    return new ProcessBuilder(PROGRAM.toString(), "-t", "-c", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }
}
