package org.quorate.testing;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/**
 * Deletes every test's temporary directory, and begins again if a file appeared meanwhile. The
 * product cleans up after a stopped guest on a thread of its own, which may outlive the test.
 */
public final class PatientDeletion implements TempDirDeletionStrategy {
  /** Something that writes on, or a mount that was left, still fails its test. */
  private static final int ATTEMPTS = 3;

  @Override
  public DeletionResult delete(
      Path directory, AnnotatedElementContext element, ExtensionContext context)
      throws IOException {
    DeletionResult result = Standard.INSTANCE.delete(directory, element, context);
    for (int attempt = 1; attempt < ATTEMPTS && !result.isSuccessful(); attempt++) {
      result = Standard.INSTANCE.delete(directory, element, context);
    }
    return result;
  }
}
