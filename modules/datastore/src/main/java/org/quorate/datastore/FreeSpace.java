package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** Keeps a full datastore usable for the operations that free space. */
final class FreeSpace {
  private static final String RESERVE = ".reserve";

  /** For the directory entries and records of removals and of a garbage collection. */
  private static final int RESERVE_BYTES = 256 << 10;

  private FreeSpace() {}

  /** From strerror(3): the JDK reports no error number. */
  static boolean isExhausted(IOException failure) {
    String text = ErrorText.describe(failure);
    return text.contains("No space left on device") || text.contains("quota exceeded");
  }

  /** The failure, with a remedy if the datastore is full. */
  static IOException explained(Path root, IOException failure) {
    return !isExhausted(failure) || failure instanceof ExplainedIOException
        ? failure
        : new ExplainedIOException(
            Message.of(
                "datastore.full",
                "the datastore in '{path}' is full ({cause}): remove backups and run 'pvesm gc', or enlarge it",
                root,
                ErrorText.reason(ErrorText.innermost(failure))),
            failure);
  }

  /** Restores the reserve if there is room for it. */
  static void reserve(Path root) {
    Path file = root.resolve(RESERVE);
    Directories.attempt(() -> {
      if (Directories.attributes(file).filter(found -> found.size() == RESERVE_BYTES).isEmpty()) {
        byte[] incompressible = new byte[RESERVE_BYTES];
        ThreadLocalRandom.current().nextBytes(incompressible);
        Files.deleteIfExists(file);
        Directories.write(file, List.of(ByteBuffer.wrap(incompressible)));
      }
    });
  }

  /** Runs a repeatable action, with the reserve if necessary. False if even that is too little. */
  static boolean withReserve(Path root, Directories.Action action) throws IOException {
    return fits(action) || (Files.deleteIfExists(root.resolve(RESERVE)) && fits(action));
  }

  static boolean fits(Directories.Action action) throws IOException {
    try {
      action.run();
      return true;
    } catch (IOException failed) {
      if (!isExhausted(failed)) {
        throw failed;
      }
      return false;
    }
  }
}
