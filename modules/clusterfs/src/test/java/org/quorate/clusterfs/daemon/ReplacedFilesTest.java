package org.quorate.clusterfs.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.wire.TreeMessage;
import org.quorate.testing.Suite;

/** Tests what readers see of a file that is replaced or removed. */
@Tag(Suite.CLUSTERFS)
class ReplacedFilesTest {
  @TempDir Path dir;
  private MountedNode node;
  private Path pve;

  @BeforeEach
  void mount() throws IOException {
    pve = dir.resolve("pve");
    node = new MountedNode(pve);
  }

  @AfterEach
  void unmount() {
    node.close();
  }

  /** A reader that sees the file missing would consider a guest removed, or a status empty. */
  @Test
  void aFileThatIsReplacedAllTheTimeIsNeverAbsent() throws Exception {
    Path file = Files.writeString(pve.resolve("status"), "0");
    AtomicBoolean over = new AtomicBoolean();
    List<String> failures = new CopyOnWriteArrayList<>();
    AtomicLong reads = new AtomicLong();
    Thread reader =
        Thread.ofPlatform()
            .start(() -> {
              while (!over.get()) {
                try {
                  reads.incrementAndGet();
                  Files.readAllBytes(file);
                } catch (IOException absent) {
                  failures.add(absent.toString());
                }
              }
            });
    for (int i = 0; i < 1500 || reads.get() < 1500; i++) {
      Files.writeString(pve.resolve("new"), "text " + i);
      Files.move(pve.resolve("new"), file, StandardCopyOption.ATOMIC_MOVE);
    }
    over.set(true);
    reader.join();
    assertThat(failures).isEmpty();
  }

  @Test
  void anOpenFileWhoseNameIsGoneStillTellsWhatItIs() throws Exception {
    for (boolean here : new boolean[] {true, false}) {
      Path file = Files.writeString(pve.resolve("a"), "old one");
      try (FileChannel open = FileChannel.open(file)) {
        Files.writeString(file, " is longer", StandardOpenOption.APPEND);
        if (here) {
          Files.delete(file);
        } else {
          node.peer(new TreeMessage.Delete("a"));
        }
        assertThat(file).doesNotExist();
        assertThat(open.size()).isEqualTo(17);
        ByteBuffer in = ByteBuffer.allocate(64);
        open.read(in, 0);
        assertThat(UTF_8.decode(in.flip()).toString()).isEqualTo("old one is longer");
      }
    }
  }

  /** The kernel caches the name of a file that is read again and again. */
  @Test
  void aFileThatIsReadOftenIsReplacedOrRemovedWhileItIsOpen() throws Exception {
    for (int round = 0; round < 6; round++) {
      Path file = Files.writeString(pve.resolve("a"), "old");
      Path next = Files.writeString(pve.resolve("new"), "the new one");
      for (int i = 0; i < 5; i++) {
        assertThat(file).hasContent("old");
      }
      try (FileChannel open = FileChannel.open(file)) {
        if (round % 2 == 0) {
          Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
          assertThat(open.size()).isEqualTo(3);
          assertThat(file).hasSize(11).hasContent("the new one");
        } else {
          Files.delete(file);
          assertThat(open.size()).isEqualTo(3);
          assertThat(file).doesNotExist();
        }
        assertThat(open.size()).isEqualTo(3);
      }
    }
  }

  @Test
  void aShellReadsWhatItOpenedBeforeItWasRemoved() throws Exception {
    Path file = Files.writeString(pve.resolve("b"), "kept");
    Process shell =
        new ProcessBuilder("sh", "-c", "exec 3<\"$0\"; rm \"$0\"; cat <&3", file.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).isEqualTo("kept");
  }
}
