package org.quorate.guest.blocks;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.quorate.guest.qmp.QmpException;
import org.quorate.model.process.Uninterruptible;

/** Gives this daemon access to block nodes of a QEMU process, by NBD on a Unix socket. */
public final class LocalExports implements Closeable {
  private final BlockLayer blocks;

  private LocalExports(BlockLayer blocks) {
    this.blocks = blocks;
  }

  /** Starts the process's NBD server, of which it can have only one. */
  public static LocalExports start(BlockLayer blocks) throws IOException {
    Map<String, Object> address =
        Map.of("type", "unix", "data", Map.of("path", socket(blocks).toString()));
    Uninterruptible.run(() -> blocks.execute("nbd-server-start", Map.of("addr", address)));
    return new LocalExports(blocks);
  }

  private static Path socket(BlockLayer blocks) {
    return blocks.beside(StorageDaemon.NBD);
  }

  /** Exports a node, once, and connects to it. */
  public NbdClient open(String node, boolean writable) throws IOException, InterruptedException {
    blocks.execute(
        "block-export-add",
        Map.of("type", "nbd", "id", "export-" + node, "node-name", node, "writable", writable));
    return NbdClient.connect(socket(blocks), node);
  }

  /** Ends the exports, also in a cancelled task; their nodes stay open. */
  @Override
  public void close() throws IOException {
    Uninterruptible.run(() -> release(blocks));
  }

  /** Ends the exports that a previous daemon may have left. */
  public static void release(BlockLayer blocks) throws IOException, InterruptedException {
    try {
      blocks.execute("nbd-server-stop", Map.of());
    } catch (QmpException notRunning) {
      // That is the command's only error.
    }
    Files.deleteIfExists(socket(blocks));
  }
}
