package org.quorate.model.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTreeTest {
  @Test
  void linksAreRemovedButNotFollowed(@TempDir Path directory) throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path kept = Files.createFile(outside.resolve("kept"));
    Path deep = Files.createDirectories(directory.resolve("tree/a/b"));
    Files.createFile(deep.resolve("file"));
    Files.createSymbolicLink(deep.resolve("link"), outside);
    Files.createSymbolicLink(deep.resolve("dangling"), directory.resolve("absent"));

    FileTree.remove(directory.resolve("tree"));
    FileTree.remove(Files.createSymbolicLink(directory.resolve("link"), outside));
    FileTree.remove(directory.resolve("absent"));

    assertThat(directory.toFile().list()).containsExactly("outside");
    assertThat(kept).exists();
  }
}
