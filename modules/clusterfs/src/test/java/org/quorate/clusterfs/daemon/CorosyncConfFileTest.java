package org.quorate.clusterfs.daemon;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.CorosyncConfRule;
import org.quorate.corosync.validation.ConfValidator;
import org.quorate.model.Message;

class CorosyncConfFileTest {
  @TempDir Path dir;
  private final List<String> history = new ArrayList<>();
  private final AtomicInteger repairs = new AtomicInteger();
  private final CorosyncConfFile.Repair repair =
      new CorosyncConfFile.Repair() {
        @Override
        public List<byte[]> earlierVersions() {
          return history.stream().map(text -> text.getBytes(UTF_8)).toList();
        }

        @Override
        public void repaired(byte[] conf) {
          repairs.incrementAndGet();
        }
      };
  private final AtomicInteger reloads = new AtomicInteger();

  private static Command.WriteCorosyncConf version(int version, boolean reload) {
    return new Command.WriteCorosyncConf(text(version).getBytes(UTF_8), version, reload);
  }

  private static String text(int version) {
    return """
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
      config_version: %d
      version: 2
    }
    """
        .formatted(version);
  }

  private static String invalid(int version) {
    return text(version).replace("ring1_addr: 127.0.1.2", "");
  }

  private static Command.WriteCorosyncConf saved(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return new Command.WriteCorosyncConf(bytes, CorosyncConfRule.version(bytes), false);
  }

  private static CorosyncProgram program(List<String> reload, LongSupplier version) {
    return new CorosyncProgram(ConfValidator.installed(), reload, List.of("true"), version);
  }

  /** Returns the local file after the cluster's has been offered to a node without Corosync. */
  private String offer(String local, String shared, ConfValidator validator) throws IOException {
    Path conf = Files.writeString(dir.resolve("corosync.conf"), local);
    AtomicBoolean done = new AtomicBoolean();
    ConfValidator untilEmpty =
        text -> {
          if (text.length == 0) {
            done.set(true);
            throw new IOException("end of the test");
          }
          return validator.error(text);
        };
    CorosyncProgram corosync =
        new CorosyncProgram(untilEmpty, List.of("true"), List.of("true"), () -> 0);
    try (CorosyncConfFile file = new CorosyncConfFile(conf, corosync, repair, () -> {})) {
      file.follow(saved(shared));
      file.follow(saved(""));
      await().untilTrue(done);
    }
    return Files.readString(conf);
  }

  private String offer(String local, String shared) throws IOException {
    return offer(local, shared, ConfValidator.installed());
  }

  @Test
  void theFirstFileIsWrittenANewerOneLoadedAndAnOlderOneIgnored() throws IOException {
    Path conf = dir.resolve("corosync/corosync.conf");
    Path ran = dir.resolve("ran");
    try (CorosyncConfFile file =
        new CorosyncConfFile(
            conf,
            program(List.of("touch", ran.toString()), () -> 0),
            repair,
            reloads::incrementAndGet)) {
      file.follow(version(3, true));
      await().until(() -> reloads.get() == 1);
      assertThat(conf).hasContent(text(3));
      assertThat(ran).as("nothing to load again: there was no file").doesNotExist();
      file.follow(version(2, true));
      file.follow(version(4, true));
      await().until(() -> reloads.get() == 2);
      assertThat(conf).hasContent(text(4));
      assertThat(ran).exists();
      try (var files = Files.list(conf.getParent())) {
        assertThat(files).containsExactly(conf);
      }
    }
  }

  @Test
  void corosyncReadsAFileAgainThatCameAfterItHadReadIt() throws IOException {
    Path conf = dir.resolve("corosync.conf");
    Files.writeString(conf, text(3));
    Path ran = dir.resolve("ran");
    CorosyncProgram running =
        program(
            List.of("touch", ran.toString()),
            () ->
                Files.exists(ran)
                    ? 4
                    : 3); // because another node made all nodes reload their files
    try (CorosyncConfFile file =
        new CorosyncConfFile(conf, running, repair, reloads::incrementAndGet)) {
      file.follow(version(4, false));
      await().until(() -> Files.exists(ran));
      await().until(() -> reloads.get() == 2);
    }
  }

  @Test
  void whatCorosyncWouldNotStartWithStaysInTheTree() throws IOException {
    assertThat(offer(text(3), invalid(4))).isEqualTo(text(3));
    assertThat(offer(text(3), "\ufeff" + text(5)))
        .as("without the mark that Corosync refuses")
        .isEqualTo(text(5));
    assertThat(repairs).as("a Corosync that was stopped stays so").hasValue(0);
  }

  @Test
  void anUntestedFileIsNotInstalled() throws IOException {
    ConfValidator hangs =
        _ -> {
          throw new IOException("timed out");
        };
    assertThat(offer(text(3), text(4), hangs)).isEqualTo(text(3));
  }

  @Test
  void anInvalidCopyIsReplacedWhateverItsVersion() throws IOException {
    for (int version = 3; version <= 5; version++) {
      assertThat(offer(invalid(4), text(version))).isEqualTo(text(version));
    }
    assertThat(dir.resolve("corosync.conf.invalid")).hasContent(invalid(4));
    assertThat(repairs).hasValue(3);
  }

  @Test
  void ifBothFilesAreInvalidTheLastValidVersionReturns() throws IOException {
    history.addAll(List.of(invalid(5), invalid(4), text(3), text(2)));
    assertThat(offer(invalid(4), invalid(5))).isEqualTo(text(3));
    assertThat(repairs).hasValue(1);
  }

  @Test
  void anOlderFileWithOtherVotesNeverReturns() throws IOException {
    String dominant = text(3).replace("nodeid: 1", "nodeid: 1\nquorum_votes: 2");
    history.addAll(List.of(dominant, text(2)));
    assertThat(offer(invalid(4), dominant)).isEqualTo(invalid(4));
    assertThat(offer(invalid(4), invalid(4))).isEqualTo(invalid(4));
  }

  @Test
  void aFileThatFoundNoSpaceIsWrittenLater() throws IOException {
    Path conf = dir.resolve("corosync.conf");
    Files.writeString(conf, text(3));
    Files.createSymbolicLink(dir.resolve("corosync.conf.new"), Path.of("/dev/full"));
    try (CorosyncConfFile file =
        new CorosyncConfFile(
            conf, program(List.of("true"), () -> 0), repair, reloads::incrementAndGet)) {
      file.follow(version(4, false)); // the first attempt fails, and removes what it began
      await().atMost(Duration.ofSeconds(30)).until(() -> reloads.get() == 1);
      assertThat(conf).hasContent(text(4));
    }
  }

  @Test
  void aVersionInACommentIsNone() {
    String commented = "totem {\n  # config_version: 9 was broken\n  config_version: 4\n}\n";
    assertThat(CorosyncConfRule.version(commented.getBytes(UTF_8))).isEqualTo(4);
    assertThat(CorosyncConfRule.version(("\ufeff" + text(7)).getBytes(UTF_16LE))).isEqualTo(7);
  }

  @Test
  void aBootWithoutDnsRevertsNothing() throws IOException {
    String named = text(4).replace("127.0.0.2", "b.example");
    ConfValidator withoutDns =
        conf ->
            Optional.of(Message.verbatim("failed to parse node address 'b.example'"))
                .filter(_ -> new String(conf, UTF_8).contains("b.example"));
    history.addAll(List.of(named, text(3)));
    assertThat(offer(named, named, withoutDns)).isEqualTo(named);
    assertThat(offer(named, text(3), withoutDns)).isEqualTo(named);
    assertThat(repairs).hasValue(0);
  }

  @Test
  void corosyncIsStartedOnceWhenItsRejectedFileBecomesValid() throws IOException {
    Path conf = Files.writeString(dir.resolve("corosync.conf"), text(4));
    AtomicInteger tests = new AtomicInteger();
    ConfValidator lateDns =
        _ -> Optional.of(Message.verbatim("no DNS")).filter(_ -> tests.incrementAndGet() <= 2);
    CorosyncProgram corosync =
        new CorosyncProgram(lateDns, List.of("true"), List.of("true"), () -> 0);
    try (CorosyncConfFile file = new CorosyncConfFile(conf, corosync, repair, () -> {})) {
      List.of(4, 4, 4, 5).forEach(number -> file.follow(version(number, false)));
      await().until(() -> Files.readString(conf).equals(text(5)));
    }
    assertThat(repairs).hasValue(1);
  }

  @Test
  void aRejectionThatEndsDuringTheSearchRevertsNothing() throws IOException {
    AtomicInteger tests = new AtomicInteger();
    history.add(text(3));
    assertThat(
            offer(
                text(4),
                text(4),
                _ ->
                    Optional.of(Message.verbatim("no key"))
                        .filter(_ -> tests.incrementAndGet() <= 2)))
        .isEqualTo(text(4));
  }
}
