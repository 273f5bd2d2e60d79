package org.quorate.fencing.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.Suite;

/**
 * Tests which agents of the package fence-agents can prove that a node is off, by the actions that
 * each declares.
 */
class PackagedAgentsTest {
  private static final Path AGENTS = Path.of("/usr/sbin");

  @TempDir Path directory;

  /** Recorded from the metadata of fence-agents 4.12.1: agent, its action "on", the others. */
  private static final String RECORDED =
      """
      fence_apc|<action name="on" automatic="0"/>|off reboot status list list-status monitor
      fence_brocade|<action name="on" automatic="1"/>|off status list list-status monitor
      fence_cisco_mds|<action name="on" automatic="1"/>|off status list list-status monitor
      fence_compute|<action name="on" automatic="1"/>|off status list list-status monitor
      fence_heuristics_ping|<action name="on" automatic="0"/>|off reboot monitor
      fence_idrac|<action name="on" automatic="0"/>|off reboot status monitor diag
      fence_ifmib|<action name="on" automatic="1"/>|off status list list-status monitor
      fence_ipmilan|<action name="on" automatic="0"/>|off reboot status monitor diag
      fence_kdump||off monitor
      fence_mpath|<action name="on" on_target="1" automatic="1"/>|off status monitor
      fence_ovh|<action name="on" automatic="0"/>|off reboot list list-status monitor
      fence_rcd_serial||reboot monitor
      fence_sanbox2|<action name="on" automatic="1"/>|off status list list-status monitor
      fence_sbd|<action name="on" automatic="0"/>|off reboot status list list-status monitor
      fence_scsi|<action name="on" on_target="1" automatic="1"/>|off status monitor
      """;

  @Test
  void whatTheActionsSayIsWhatIsKnownByName() {
    RECORDED
        .lines()
        .map(line -> line.split("\\|", -1))
        .forEach(agent -> {
          StringBuilder metadata = new StringBuilder(agent[1]);
          for (String action : (agent[2] + " metadata manpage validate-all").split(" ", -1)) {
            metadata.append("\n\t<action name=\"").append(action).append("\" />");
          }
          assertThat(NoProof.in(metadata.toString()))
              .as(agent[0])
              .isEqualTo(NoProof.named(agent[0]));
        });
  }

  /** All that are installed, by their real metadata. */
  @Test
  @Tag(Suite.FENCE_DEVICES)
  void everyInstalledAgentIsJudgedByItsMetadataAsByItsName() throws Exception {
    Assumptions.assumeTrue(
        Files.isExecutable(AGENTS.resolve("fence_ipmilan")), "needs the package fence-agents");
    Map<String, Optional<NoProof>> judged = new TreeMap<>();
    List<String> silent = new ArrayList<>();
    try (Stream<Path> all = Files.list(AGENTS)) {
      for (Path agent : all.filter(file -> name(file).startsWith("fence_")).toList()) {
        String metadata = metadata(agent);
        if (!metadata.contains("<action ")) {
          silent.add(name(agent));
        } else if (NoProof.named(name(agent)).filter(NoProof.DOES_NOT_LOOK::equals).isEmpty()) {
          judged.put(name(agent), NoProof.in(metadata));
        }
      }
    }
    assertThat(judged).hasSizeGreaterThan(50);
    judged.forEach(
        (agent, objection) -> assertThat(objection).as(agent).isEqualTo(NoProof.named(agent)));
    assertThat(silent).isSubsetOf("fence_ack_manual");
  }

  /** The package's own library parses the input: every value arrives unchanged. */
  @Test
  @Tag(Suite.FENCE_DEVICES)
  void valuesThatAgentsWouldTrimArriveWhole() throws Exception {
    Path library = Path.of("/usr/share/fence/fencing.py");
    Assumptions.assumeTrue(Files.exists(library), "needs the package fence-agents");
    Path reader = directory.resolve("reader.py");
    Files.writeString(
        reader,
        """
        import sys
        sys.path.append("/usr/share/fence")
        from fencing import *
        print("<" + process_input(["passwd", "login"])["--password"] + ">")
        """);
    AgentOptions options = new AgentOptions(directory, new HelperPrograms(directory, directory));
    for (String password :
        List.of("plain", "blank at the end ", " both ", "\"quoted\"", "\"\"", "\"", "a=b\"", "#")) {
      FenceSwitch device = new FenceSwitch("pdu", "fence_apc", Map.of("password", password), 1);
      String input = options.prepare(device, org.quorate.fencing.ledger.FenceAction.OFF).input();
      assertThat(said(new ProcessBuilder("/usr/bin/python3", reader.toString()), input))
          .contains("<" + password + ">");
    }
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static String metadata(Path agent) throws Exception {
    return said(new ProcessBuilder(agent.toString()), AgentOptions.METADATA.input());
  }

  private static String said(ProcessBuilder program, String input) throws Exception {
    Process process = program.redirectErrorStream(true).start();
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException endedBefore) {
      assertThat(endedBefore).isNotNull();
    }
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return text;
  }
}
