package org.quorate.backup.filerestore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.model.Refused;

/** Whatever an appliance or a client sends is accepted as harmless data, or refused. */
class ApplianceAnswersTest {
  private static final byte[] MARK = "the mark\n".getBytes(UTF_8);
  private final Random random = new Random(71);

  private String some(String... pieces) {
    return random
        .ints(random.nextInt(8), 0, pieces.length)
        .mapToObj(at -> pieces[at])
        .collect(Collectors.joining());
  }

  @Test
  void noNameLeavesItsDirectory() {
    List<String> accepted = new ArrayList<>();
    for (int round = 0; round < 5000; round++) {
      try {
        accepted.addAll(VmBackupFiles.parseChildren("/d", some(".", "/", "\0", "\0", "a", "\n")));
      } catch (IOException refused) {
        assertThat(refused).hasMessageContaining("invalid");
      }
    }
    assertThat(accepted)
        .isNotEmpty()
        .doesNotContain("/d/.", "/d/..")
        .allMatch(path -> path.matches("/d/[^/\0]+"));
    assertThatThrownBy(() -> VmBackupFiles.parseChildren("/", "a\0a\0"))
        .isInstanceOf(IOException.class);
  }

  @Test
  void anyNumbersAreAnInodeOrRefused() {
    int accepted = 0;
    for (int round = 0; round < 2000; round++) {
      String text =
          Stream.of(
                  "mode",
                  "size",
                  "uid",
                  "gid",
                  "mtime_sec",
                  "mtime_nsec",
                  "nlink",
                  "dev",
                  "ino",
                  "rdev")
              .map(name ->
                  "st_"
                      + name
                      + ": "
                      + (random.nextInt(20) == 0 ? some("9999999", "-", "x") : random.nextLong()))
              .collect(Collectors.joining("\n"));
      try {
        assertThat(Inode.parse(text).size()).isNotNegative();
        accepted++;
      } catch (IOException refused) {
        assertThat(refused).hasMessageContaining("invalid");
      }
    }
    assertThat(accepted).isPositive();
  }

  @Test
  void anAnswerEndsAtItsMarkHoweverItIsSplit() throws IOException {
    byte[] all = "the mark the markthe mark\n".getBytes(UTF_8);
    for (int cut = 0; cut < all.length; cut++) {
      InputStream split =
          new SequenceInputStream(
              new ByteArrayInputStream(all, 0, cut),
              new ByteArrayInputStream(all, cut, all.length));
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      assertThat(new MarkedOutput(split, MARK).copy(out, 17, () -> {})).isEqualTo(17);
      assertThat(out.toString(UTF_8)).isEqualTo("the mark the mark");
      MarkedOutput truncated = new MarkedOutput(new ByteArrayInputStream(all, 0, cut), MARK);
      assertThatThrownBy(() -> truncated.copy(out, 17, () -> {})).isInstanceOf(EOFException.class);
    }
    assertThatThrownBy(() ->
            new MarkedOutput(new ByteArrayInputStream(all), MARK)
                .copy(OutputStream.nullOutputStream(), 16, () -> {}))
        .hasMessageContaining("too much");
  }

  @Test
  void aPathParameterIsNormalizedOrRefused() {
    assertThat(FilePaths.decode("/")).isEqualTo("/");
    assertThat(FilePaths.decode(FilePaths.encode("a//\u00ff/"))).isEqualTo("/a/\u00ff");
    for (String wrong :
        List.of(
            "/a b",
            FilePaths.encode("/a/.."),
            FilePaths.encode("a\0"),
            FilePaths.encode("a".repeat(5000)))) {
      assertThatThrownBy(() -> FilePaths.decode(wrong)).isInstanceOf(Refused.class);
    }
  }

  @Test
  void aReceiverThatStopsReadingIsGivenUp() throws IOException {
    Pipe unread = Pipe.open();
    try (var _ = unread.source();
        WatchedOutput out =
            new WatchedOutput(Channels.newOutputStream(unread.sink()), Duration.ofMillis(20))) {
      assertThatThrownBy(() -> out.write(new byte[4 << 20]))
          .isInstanceOf(ClosedByInterruptException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
