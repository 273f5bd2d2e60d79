package org.quorate.clusterfs.daemon;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.CorosyncConfRule;

class CorosyncConfFileTest {
  @TempDir Path dir;
  private final AtomicInteger reloads = new AtomicInteger();

  private static Command.WriteCorosyncConf version(int version, boolean reload) {
    return new Command.WriteCorosyncConf(text(version).getBytes(UTF_8), version, reload);
  }

  private static String text(int version) {
    return "totem {\n  config_version: " + version + "\n}\n";
  }

  @Test
  void theFirstFileIsWrittenANewerOneLoadedAndAnOlderOneIgnored() throws IOException {
    Path conf = dir.resolve("corosync/corosync.conf");
    Path ran = dir.resolve("ran");
    try (CorosyncConfFile file =
        new CorosyncConfFile(
            conf,
            new CorosyncProgram(List.of("true"), List.of("touch", ran.toString()), () -> 0),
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
        new CorosyncProgram(
            List.of("true"),
            List.of("touch", ran.toString()),
            () ->
                Files.exists(ran)
                    ? 4
                    : 3); // because another node made all nodes reload their files
    try (CorosyncConfFile file = new CorosyncConfFile(conf, running, reloads::incrementAndGet)) {
      file.follow(version(4, false));
      await().until(() -> Files.exists(ran));
      await().until(() -> reloads.get() == 2);
    }
  }

  @Test
  void whatCorosyncWouldNotStartWithStaysInTheTree() throws IOException {
    Path conf = dir.resolve("corosync.conf");
    Files.writeString(conf, text(3));
    String refuse = "grep -q broken \"$COROSYNC_MAIN_CONFIG_FILE\" || exit 0; echo no; exit 8";
    try (CorosyncConfFile file =
        new CorosyncConfFile(
            conf,
            new CorosyncProgram(List.of("sh", "-c", refuse), List.of("true"), () -> 0),
            reloads::incrementAndGet)) {
      file.follow(new Command.WriteCorosyncConf((text(4) + "broken").getBytes(UTF_8), 4, true));
      file.follow(new Command.WriteCorosyncConf(("\ufeff" + text(5)).getBytes(UTF_8), 5, true));
      await().until(() -> reloads.get() == 1);
      assertThat(conf).as("without the mark that Corosync refuses").hasContent(text(5));
    }
  }

  @Test
  void aFileThatFoundNoSpaceIsWrittenLater() throws IOException {
    Path conf = dir.resolve("corosync.conf");
    Files.writeString(conf, text(3));
    Files.createSymbolicLink(dir.resolve("corosync.conf.new"), Path.of("/dev/full"));
    try (CorosyncConfFile file =
        new CorosyncConfFile(
            conf,
            new CorosyncProgram(List.of("true"), List.of("true"), () -> 0),
            reloads::incrementAndGet)) {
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
}
