package org.quorate.dist.remote;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.quorate.model.io.FileTree;

/**
 * {@link TwoClusters} for all tests of a class, as a static {@code @RegisterExtension}. Their link
 * is healed after each test, before its {@code @AfterEach} methods.
 */
record SharedClusters(Path directory, TwoClusters clusters, boolean pairs)
    implements BeforeAllCallback, AfterTestExecutionCallback, AfterAllCallback {
  static SharedClusters paired() {
    return create(true);
  }

  static SharedClusters unpaired() {
    return create(false);
  }

  private static SharedClusters create(boolean pairs) {
    try {
      Path directory = Files.createTempDirectory("sites");
      // Unprivileged containers traverse it.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      return new SharedClusters(directory, TwoClusters.stopped(directory), pairs);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    clusters.start();
    if (pairs) {
      clusters.pair();
    }
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    clusters.heal();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    clusters.close();
    // The cleanup after a killed QEMU outlives its daemon, and creates lock files.
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> FileTree.remove(directory));
  }
}
