package org.quorate.ha.fencing.driver;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.fencing.storage.StoragePrograms;
import org.quorate.model.io.ReadLimit;

/**
 * Runs ceph(8), sg_persist(8) and the like with a limit: they wait for storages that are away, some
 * of them in the kernel, where nobody ends them.
 */
public final class HostPrograms {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private HostPrograms() {}

  /** As {@link StoragePrograms#run}. */
  public static String run(List<String> argv) throws IOException {
    List<String> limited = new ArrayList<>(List.of("timeout", Long.toString(LIMIT.toSeconds())));
    limited.addAll(argv);
    Process process =
        new ProcessBuilder(limited)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .start();
    try {
      String output = output(process).get(LIMIT.toSeconds() * 2, TimeUnit.SECONDS);
      int exitCode = process.waitFor();
      if (exitCode != 0) {
        throw new StoragePrograms.Failed(argv.getFirst(), exitCode);
      }
      return output;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException("'" + argv.getFirst() + "' was interrupted", stop);
    } catch (TimeoutException | ExecutionException silent) {
      throw new IOException("'" + argv.getFirst() + "' does not end", silent);
    } finally {
      process.destroyForcibly();
    }
  }

  private static CompletableFuture<String> output(Process process) {
    CompletableFuture<String> output = new CompletableFuture<>();
    var unused =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    output.complete(
                        new String(
                            ReadLimit.DEFAULT.readBytes(
                                process.getInputStream(), "the output of a host program"),
                            StandardCharsets.UTF_8));
                  } catch (IOException failed) {
                    output.completeExceptionally(failed);
                  }
                });
    return output;
  }
}
