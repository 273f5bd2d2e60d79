package org.quorate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The identity of a directory belongs to its data, not to its path. */
class IdentityFileTest {
  private static final String NAME = ".quorate-identity";

  @TempDir private Path dir;

  @Test
  void itMovesWithTheVolumes() throws Exception {
    Path images = Files.createDirectory(dir.resolve("images"));
    String identity = IdentityFile.in(images).orElseThrow();
    assertThat(IdentityFile.in(Files.move(images, dir.resolve("moved")))).contains(identity);
    assertThat(IdentityFile.in(Files.createDirectory(images))).get().isNotEqualTo(identity);
  }

  @Test
  void anEmptyMountPointStaysEmpty() throws Exception {
    assertThat(IdentityFile.in(dir.resolve("images"))).isEmpty();
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void aDamagedFileIsReplacedOnce() throws Exception {
    Files.writeString(dir.resolve(NAME), "two words\n");
    String identity = IdentityFile.in(dir).orElseThrow();
    assertThat(identity).doesNotContainAnyWhitespaces();
    assertThat(IdentityFile.in(dir)).contains(identity);
  }

  @Test
  void aReadErrorIsNoNewIdentity() throws Exception {
    Files.createDirectory(dir.resolve(NAME));
    assertThatThrownBy(() -> IdentityFile.in(dir)).isInstanceOf(IOException.class);
  }

  @Test
  void concurrentCallersGetTheSameOneByAnyPath() throws Exception {
    Path images = Files.createDirectory(dir.resolve("images"));
    Path link = Files.createSymbolicLink(dir.resolve("link"), images);
    List<Path> paths = List.of(images, link, images, link);
    CyclicBarrier together = new CyclicBarrier(paths.size());
    List<Future<Optional<String>>> answers = new ArrayList<>();
    try (ExecutorService callers = Executors.newCachedThreadPool()) {
      for (Path path : paths) {
        answers.add(
            callers.submit(() -> {
              together.await();
              return IdentityFile.in(path);
            }));
      }
    }
    for (Future<Optional<String>> answer : answers) {
      assertThat(answer.get()).contains(Files.readString(images.resolve(NAME)).strip());
    }
  }
}
