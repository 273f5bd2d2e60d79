package org.quorate.vm.process;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.quorate.containment.writes.WriteRecorder;
import org.quorate.guest.SystemdScope;
import org.quorate.linux.process.HostProcess;
import org.quorate.linux.process.LimitedCall;
import org.quorate.linux.process.PidFile;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.image.BlockOptions;
import org.quorate.storage.image.Image;

/**
 * A TPM's volume on RBD or user-space iSCSI as a file, because swtpm opens nothing else. QEMU's
 * storage daemon exports it through FUSE, which needs no driver of the storage in the kernel. It
 * runs in a scope like the guest, and so outlives a restart of quorate-api.
 */
final class TpmExport {
  /** Connecting to a storage on a busy host; twice the time in which a lock of RBD expires. */
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** swtpm syncs every write, so a shorter timeout for a hung storage loses nothing. */
  private static final Duration END_LIMIT = Duration.ofSeconds(5);

  private static final String NODE = "tpmstate";

  private TpmExport() {}

  /** Returns when the volume can be opened at that path. */
  static void start(VmId vmid, Image volume, Path file) throws IOException, InterruptedException {
    Files.createFile(file);
    // Without the client's cache: another node's TPM takes the volume over after a migration.
    Map<String, Object> node = volume.node();
    node.putAll(Map.of("node-name", NODE, "cache", Map.of("direct", true)));
    List<String> argv =
        List.of(
            "qemu-storage-daemon",
            "--daemonize",
            "--pidfile",
            pid(file).toString(),
            "--blockdev",
            BlockOptions.json(node),
            "--export",
            "type=fuse,id=%s,node-name=%s,writable=on,allow-other=off,mountpoint=%s"
                .formatted(NODE, NODE, file.toString().replace(",", ",,")));
    Program.Result result = Program.run(SystemdScope.argv(vmid, List.of(), argv), LIMIT);
    if (result.exitCode() != 0) {
      throw new IOException(
          "tpmstate0: cannot open the TPM state of VM " + vmid + ": " + result.errors().strip());
    }
  }

  /**
   * Makes this node the volume's writer, by rewriting its first byte. After a crash RBD blocks the
   * first write until the former writer's lock has expired, about 30 s. If that write were swtpm's,
   * QEMU would hang and its start would be treated as failed.
   */
  static void claim(Path file) throws IOException, InterruptedException {
    // Ending the export, as a failed start does, also ends a write that hangs.
    try {
      LimitedCall.run("claim-tpm", LIMIT, () -> rewriteFirstByte(file));
    } catch (IOException failed) {
      throw new IOException(
          "tpmstate0: cannot write the TPM state: " + ErrorText.describe(failed), failed);
    } catch (TimeoutException hangs) {
      throw new IOException(
          "tpmstate0: cannot write the TPM state: its storage did not respond within "
              + LIMIT.toSeconds()
              + " s",
          hangs);
    }
  }

  private static void rewriteFirstByte(Path file) throws IOException {
    try (RandomAccessFile state = new RandomAccessFile(file.toFile(), "rw")) {
      int first = state.read();
      state.seek(0);
      state.write(first);
      state.getFD().sync();
    }
  }

  /**
   * Ends the export, if there is one, and removes its file.
   *
   * @param tpm the swtpm that was asked to end, and may still be writing
   */
  static void end(Path file, Optional<ProcessHandle> tpm) throws IOException {
    // In this order: while the daemon runs, even a stat of the file hangs if its storage does.
    if (Files.notExists(pid(file)) && Files.notExists(file)) {
      return;
    }
    Uninterruptible.run(() -> {
      if (tpm.isPresent()) {
        awaitEnd(tpm.get());
      }
      Optional<ProcessHandle> daemon = PidFile.end(pid(file), pid(file).toString());
      if (daemon.isPresent()) {
        WriteRecorder.discardOnExit(daemon.get().pid()); // a write must not arrive later
        awaitEnd(daemon.get());
      }
      // A daemon that was killed leaves its mount behind; otherwise this fails harmlessly.
      var unused = Program.run(List.of("umount", "--lazy", file.toString()), LIMIT);
      Files.deleteIfExists(file);
      Files.deleteIfExists(pid(file));
    });
  }

  private static void awaitEnd(ProcessHandle process) throws InterruptedException {
    if (!HostProcess.awaitEnd(process, END_LIMIT)) {
      process.destroyForcibly();
    }
  }

  private static Path pid(Path file) {
    return Path.of(file + ".pid");
  }
}
