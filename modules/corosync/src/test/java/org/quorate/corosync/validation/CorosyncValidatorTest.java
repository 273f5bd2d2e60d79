package org.quorate.corosync.validation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.InvalidConf;
import org.quorate.corosync.conf.StartRules;
import org.quorate.model.Message;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The installed Corosync judges the candidate, not the host's own file. */
class CorosyncValidatorTest {
  private static final String VALID =
      """
      logging {
        to_stderr: no
      }
      nodelist {
        node {
          name: a
          nodeid: 1
          ring0_addr: 127.0.0.1
          ring1_addr: 127.0.1.1
        }
        node {
          name: b
          nodeid: 2
          ring0_addr: 127.0.0.2
          ring1_addr: 127.0.1.2
        }
      }
      quorum {
        provider: corosync_votequorum
      }
      totem {
        cluster_name: demo
        config_version: 3
        version: 2
      }
      """;

  private static Optional<String> error(String text) throws IOException {
    return ConfValidator.installed().error(text.getBytes(UTF_8)).map(Message::text);
  }

  @Test
  void aValidFilePasses() throws IOException {
    assertThat(error(VALID)).isEmpty();
    assertThat(error(VALID.strip().replace("\n", "\r\n"))).isEmpty();
    assertThat(error(CorosyncConf.parse(VALID).withWitness("127.0.0.9").text())).isEmpty();
    byte[] latin =
        ("#" + "\u00e4".repeat(400) + "\n" + VALID).getBytes(StandardCharsets.ISO_8859_1);
    assertThat(ConfValidator.installed().error(latin)).isEmpty();
  }

  @Test
  void theReasonIsCorosyncsOwnAlthoughTheFileSilencesIt() throws IOException {
    assertThat(error(VALID.replace("ring1_addr: 127.0.1.2", "")))
        .contains("parse error in config: Not all nodes have the same number of links");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          totem {;token: 1;} | token timeout
          totem {;keyfile: /none;secauth: on;} | Could not open /none
          totem { | line 26: Missing closing brace
          totem {;config_version: x;} | is not a number
          totem {;netmtu: 10;} | netmtu
          logging {;to_logfile: yes;logfile: /none/log;} | open logfile
          logging {;to_syslog: maybe;} | yes or no
          system {;state_dir: /none;} | state directory
          quorum {;provider: other;} | provider
          quorum {;two_node: 1;device {;model: net;};} | not compatible with two_node
          quorum {;auto_tie_breaker: 1;device {;model: net;};} | not compatible with auto_tie_breaker
          quorum {;expected_votes: 3;device {;model: net;};} | votes is required
          quorum {;expected_votes: 2;device {;model: net;votes: 1;};} | too high
          nodelist {;node {;ring0_addr: 127.0.0.2;};} | two nodes have
          """)
  void anInvalidFileIsRejected(String added, String reason) throws IOException {
    assertThat(error(VALID + added.replace(';', '\n') + "\n").orElseThrow()).contains(reason);
  }

  @Test
  void aLargeFileIsRejectedAtItsFirstLine() throws IOException {
    assertThat(error("nonsense\n".repeat(15_000)).orElseThrow()).contains("line 1");
  }

  @Test
  void aTestThatHangsIsKilledOrCannotRunGivesNoVerdict() {
    for (List<String> program :
        List.of(
            List.of("/none/corosync"),
            List.of("sh", "-c", "exec sleep 60"),
            List.of("sh", "-c", "kill -9 $$"),
            List.of("sh", "-c", "exit 127"))) {
      assertThatThrownBy(() ->
              new CorosyncValidator(program, Duration.ofMillis(200)).error(VALID.getBytes(UTF_8)))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith("cannot test corosync.conf");
    }
  }

  @Test
  void aCachedVerdictExpires() throws IOException {
    AtomicLong now = new AtomicLong();
    ConfValidator changing = _ -> Optional.of(Message.verbatim("at " + now));
    ConfValidator cached = changing.cached(now::get);
    assertThat(cached.error(new byte[1])).contains(Message.verbatim("at 0"));
    now.set(1);
    assertThat(cached.error(new byte[1])).contains(Message.verbatim("at 0"));
    assertThat(cached.error(new byte[2])).contains(Message.verbatim("at 1"));
    now.set(Duration.ofMinutes(1).toNanos());
    assertThat(cached.error(new byte[1])).contains(Message.verbatim("at " + now));
  }

  @Test
  void theNodesOfAFileWithoutClosingBracesAreStillKnown() {
    assertThat(new InvalidConf(VALID.replace("}", "").getBytes(UTF_8)).outline().nodes())
        .isEqualTo(CorosyncConf.parse(VALID).nodes());
  }

  @Property(tries = 300)
  void anyDamagedFileHasAnOutline(@ForAll int position, @ForAll String damage) {
    byte[] file =
        new StringBuilder(VALID)
            .insert(Math.floorMod(position, VALID.length()), damage)
            .toString()
            .getBytes(UTF_8);
    CorosyncConf outline = new InvalidConf(file).outline();
    assertThat(outline.configVersion()).isZero();
    assertThat(outline.nodes()).hasSizeLessThan(3);
    assertThat(StartRules.violation(outline)).isPresent();
  }
}
