package org.quorate.api;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;

/** Lets one node at a time edit a file. */
@FunctionalInterface
public interface FileLock {
  /** An edit that answers nothing. */
  @FunctionalInterface
  interface Edit {
    void run() throws IOException;
  }

  /**
   * Runs an edit while nobody else edits the file.
   *
   * @param file its path below {@code /etc/pve}
   */
  void hold(String file, Callable<Void> edit) throws Exception;

  /**
   * As {@link #hold}, for a call.
   *
   * @throws ApiException what the edit refused, or why the file could not be written
   */
  default void edit(String file, Edit edit) {
    try {
      hold(
          file,
          () -> {
            edit.run();
            return null;
          });
    } catch (ApiException | InvalidInput | Refused refused) {
      throw refused;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw ApiException.failed("interrupted");
    } catch (Exception failed) {
      throw ApiException.failed(String.valueOf(failed.getMessage()));
    }
  }
}
