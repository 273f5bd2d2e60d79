package org.quorate.lab.ceph;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.report.LabFailure;

/**
 * A bare RBD client on a node that survives. Like the guests there, it has had its image open since
 * before the failure.
 */
public final class Bystander implements AutoCloseable {
  private static final String NAME = "vm-999-disk-0";
  private static final String IMAGE = LabCeph.POOL + "/" + NAME;

  /** Twice the pool's placement groups, so that nearly all of those are written to. */
  private static final int OBJECTS = 64;

  private static final int OBJECT_MIB = 4;

  private final Process client;
  private final Writer commands;
  private final BufferedReader answers;

  /**
   * Opens the image, and returns when it has been written to once.
   *
   * @param asGuest whether it gets the client settings of a guest, or Ceph's defaults
   */
  public Bystander(NodeShell shell, LabNode node, boolean asGuest) throws IOException {
    if (!shell.command(node, "rbd", "info", IMAGE).run().ok()) {
      var unused =
          shell.command(node, "rbd", "create", IMAGE, "--size", OBJECTS * OBJECT_MIB + "M").check();
    }
    String address =
        asGuest
            ? shell.command(node, "pvesm", "path", LabCeph.RBD_STORAGE + ":" + NAME).check().strip()
            : "rbd:" + IMAGE;
    List<String> argv = new ArrayList<>(shell.enter(node));
    argv.addAll(List.of("qemu-io", "--format", "raw", "--cache", "none", address));
    client = new ProcessBuilder(argv).redirectErrorStream(true).start();
    commands = client.outputWriter(StandardCharsets.UTF_8);
    answers = client.inputReader(StandardCharsets.UTF_8);
    var unused = writeAll();
  }

  /** Writes to each object; the result is when the last write ended, in milliseconds since 1970. */
  public CompletableFuture<Long> write() {
    return CompletableFuture.supplyAsync(this::writeAll, Thread::startVirtualThread);
  }

  /** One at a time: qemu-io reads a line from a pipe only if it arrives by itself. */
  private long writeAll() {
    try {
      for (int object = 0; object < OBJECTS; object++) {
        commands.write("write " + object * OBJECT_MIB + "M 4k\n");
        commands.flush();
        awaitWritten();
      }
      return System.currentTimeMillis();
    } catch (IOException failed) {
      throw new LabFailure("qemu-io cannot write to " + IMAGE + ": " + failed.getMessage(), failed);
    }
  }

  private void awaitWritten() throws IOException {
    for (String line = answers.readLine(); line != null; line = answers.readLine()) {
      if (line.contains("failed")) {
        throw new IOException(line);
      }
      if (line.contains("ops/sec")) {
        return;
      }
    }
    throw new IOException("it has exited");
  }

  /** The end of its input makes the client close the image and exit. */
  @Override
  public void close() throws IOException {
    commands.close();
  }
}
