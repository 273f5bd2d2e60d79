package org.quorate.testing.coverage;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;

/**
 * A Java agent that saves the data of JaCoCo's agent while a JVM runs. JaCoCo itself saves them
 * only at an orderly exit, and most of a lab's daemons are killed.
 */
public final class PeriodicDump {
  /** What a killed JVM did in this last time is not counted. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The header of the data, which has the time of the dump. */
  private static final int HEADER_BYTES_MAX = 128;

  private final Path file;
  private final Object agent;
  private final Method executionData;

  /** The data in the file; replaced by each dump that has new ones. */
  private byte[] saved = new byte[0];

  private PeriodicDump(Path directory) throws ReflectiveOperationException {
    // Process IDs repeat, because each node has its own.
    file = directory.resolve(UUID.randomUUID() + ".exec");
    agent = Class.forName("org.jacoco.agent.rt.RT").getMethod("getAgent").invoke(null);
    executionData =
        Class.forName("org.jacoco.agent.rt.IAgent").getMethod("getExecutionData", boolean.class);
  }

  /** Must follow JaCoCo's agent on the command line; the argument is the output directory. */
  public static void premain(String directory) throws ReflectiveOperationException {
    PeriodicDump dump = new PeriodicDump(Path.of(directory));
    Thread.ofPlatform().daemon().name("coverage").start(dump::repeat);
    Runtime.getRuntime().addShutdownHook(new Thread(dump::save));
  }

  private void repeat() {
    try {
      while (true) {
        Thread.sleep(INTERVAL);
        save();
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void save() {
    try {
      byte[] data = (byte[]) executionData.invoke(agent, false);
      int from = Math.min(HEADER_BYTES_MAX, data.length);
      if (data.length != saved.length
          || !Arrays.equals(data, from, data.length, saved, from, data.length)) {
        Path partial = Files.write(file.resolveSibling(file.getFileName() + ".new"), data);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        saved = data;
      }
    } catch (IOException | ReflectiveOperationException failed) {
      System.err.println("cannot save the coverage in " + file + ": " + failed);
    }
  }
}
