package org.quorate.clusterfs.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.View;
import org.quorate.testing.Suite;

/** The real kernel never shows an earlier state of a file whose name it has cached. */
@Tag(Suite.CLUSTERFS)
class CachedNamesTest {
  private static final int ROUNDS = 8;

  private final MemoryTree tree = new MemoryTree();
  @TempDir Path dir;
  private Path file;
  private FuseMount mount;

  @BeforeEach
  void mount() throws IOException {
    mount = FuseMount.mount(dir.resolve("pve"), tree, () -> new View.Usage(0, 0), 33);
    file = Files.createDirectory(dir.resolve("pve/d")).resolve("f");
  }

  @AfterEach
  void unmount() {
    mount.close();
  }

  private void elsewhere(MemoryTree.Change change) {
    mount.publish(List.of("d/f", "d/g"), change::made);
  }

  private static boolean kernelCachesNames() {
    String[] version = System.getProperty("os.version").split("\\D+", -1);
    return Integer.parseInt(version[0]) * 1000 + Integer.parseInt(version[1]) >= 6002;
  }

  /** Writes the file, and uses its name until stat(2) needs no request. */
  private void cached(String content) throws IOException {
    Files.writeString(file, content);
    boolean asked = true;
    for (int i = 0; i < 200 && asked; i++) {
      int before = tree.attributeReads.get();
      assertThat(Files.size(file)).isEqualTo(content.length());
      asked = tree.attributeReads.get() != before;
    }
    assertThat(asked).isNotEqualTo(kernelCachesNames());
  }

  private void isAbsent() {
    assertThatThrownBy(() -> Files.size(file)).isInstanceOf(NoSuchFileException.class);
  }

  private static void holds(FileChannel open, String content) throws IOException {
    assertThat(open.size()).isEqualTo(content.length());
    ByteBuffer in = ByteBuffer.allocate(64);
    open.read(in, 0);
    assertThat(UTF_8.decode(in.flip()).toString()).isEqualTo(content);
  }

  @Test
  void aRemovedFileIsGoneForEveryCallAndCanBeMadeAnew() throws IOException {
    for (int i = 0; i < 5 * ROUNDS; i++) {
      cached("old");
      elsewhere(() -> tree.delete("d/f"));
      switch (i % 5) {
        case 0 -> isAbsent();
        case 1 -> assertThat(Files.notExists(file)).isTrue();
        case 2 ->
            assertThatThrownBy(() -> Files.readString(file))
                .isInstanceOf(NoSuchFileException.class);
        case 3 -> assertThat(Files.writeString(file, "new")).hasContent("new");
        default -> Files.delete(Files.createDirectory(file));
      }
    }
  }

  @Test
  void aRemovedFileIsGoneByItsNameAndWholeForWhoHasItOpen() throws IOException {
    for (int i = 0; i < ROUNDS; i++) {
      cached("old");
      try (FileChannel open = FileChannel.open(file)) {
        elsewhere(() -> tree.delete("d/f"));
        holds(open, "old");
        isAbsent();
        holds(open, "old");
      }
    }
  }

  @Test
  void aFileThatIsRemovedWhileQuorumChangesIsGoneAlthoughItIsOpen() throws IOException {
    cached("old");
    try (FileChannel open = FileChannel.open(file)) {
      MemoryTree.Change removal = () -> tree.delete("d/f");
      mount.publishAll(removal::made);
      isAbsent();
      holds(open, "old");
    }
  }

  @Test
  void anOpenVirtualFileKeepsItsContentWhenQuorumChanges() throws IOException {
    Path members = dir.resolve("pve/.members");
    String atOpen = Files.readString(members);
    try (FileChannel open = FileChannel.open(members)) {
      elsewhere(() -> tree.create("d/g"));
      mount.publishAll(() -> tree.quorate = false);
      holds(open, atOpen);
    }
  }

  @Test
  void aDirectoryInTheFilesPlaceCanBeEnteredAtOnce() throws IOException {
    for (int i = 0; i < ROUNDS; i++) {
      cached("old");
      elsewhere(() -> tree.delete("d/f"));
      elsewhere(() -> tree.mkdir("d/f"));
      Files.delete(Files.createFile(file.resolve("below")));
      Files.delete(file);
    }
  }

  @Test
  void changedAndReplacedContentIsSeenAtOnce() throws IOException {
    for (int i = 0; i < ROUNDS; i++) {
      cached("old");
      elsewhere(() -> tree.append("d/f", "er".getBytes(UTF_8)));
      assertThat(file).hasSize(5).hasContent("older");
      Files.writeString(file.resolveSibling("g"), "from elsewhere");
      elsewhere(() -> tree.rename("d/g", "d/f"));
      assertThat(file).hasSize(14).hasContent("from elsewhere");
    }
  }

  /** The readers keep the name cached, the file open and the daemon polling. */
  @Test
  void aFileThatOthersReadAllTheTimeComesAndGoesAtOnce() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Integer>> readers = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        readers.add(threads.submit(() -> readUntil(over)));
      }
      try {
        for (int i = 0; i < 300; i++) {
          String text = "text " + i;
          elsewhere(() -> {
            tree.create("d/g");
            tree.append("d/g", text.getBytes(UTF_8));
            tree.rename("d/g", "d/f");
          });
          for (int read = 0; read < 5; read++) {
            assertThat(Files.readString(file)).isEqualTo(text);
          }
          elsewhere(() -> tree.delete("d/f"));
          isAbsent();
        }
      } finally {
        over.set(true);
      }
      for (Future<Integer> reader : readers) {
        assertThat(reader.get()).isPositive();
      }
    }
  }

  private int readUntil(AtomicBoolean over) throws IOException {
    int attempts = 0;
    for (; !over.get(); attempts++) {
      try (FileChannel open = FileChannel.open(file)) {
        assertThat(open.size()).isPositive();
      } catch (NoSuchFileException removed) {
        continue;
      }
    }
    return attempts;
  }
}
