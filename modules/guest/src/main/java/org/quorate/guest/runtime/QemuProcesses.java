package org.quorate.guest.runtime;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qemu.RunFiles;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;

/** Finds, connects to and kills the QEMU processes of this node. */
public final class QemuProcesses {
  public static final Duration QMP_LIMIT = Duration.ofSeconds(5);

  private final GuestSettings settings;
  private final RunFiles files;
  private final VmConfigStore store;

  /** For each guest, the content of the last pid file that was removed after its QEMU's end. */
  private final Map<VmId, String> removedPidFiles = new ConcurrentHashMap<>();

  public QemuProcesses(GuestSettings settings, RunFiles files, VmConfigStore store) {
    this.settings = settings;
    this.files = files;
    this.store = store;
  }

  /** Guests that were started on this node and not yet cleaned up; they may have exited. */
  public SortedSet<VmId> started() throws IOException {
    SortedSet<VmId> ids = new TreeSet<>();
    if (Files.isDirectory(settings.run())) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(settings.run(), "*.pid")) {
        for (Path file : files) {
          String id = String.valueOf(file.getFileName()).replaceFirst("\\.pid$", "");
          if (id.matches("[1-9][0-9]{2,8}")) {
            ids.add(VmId.parse(id));
          }
        }
      }
    }
    return ids;
  }

  /** Refuses when the guest is not this node's, or stopped. */
  public void requireRunning(VmId vmid) throws IOException {
    var ours = store.require(vmid);
    if (find(vmid).isEmpty()) {
      throw new Refused("VM " + vmid + " is not running");
    }
  }

  public Optional<QemuProcess> find(VmId vmid) throws IOException {
    return QemuProcess.find(files, vmid);
  }

  /**
   * True only if the guest has a QEMU; faster than {@link #find}, but misses one whose pid file is
   * lost.
   */
  public boolean isRecorded(VmId vmid) throws IOException {
    return QemuProcess.byFile(files, vmid).isPresent();
  }

  public QmpClient qmp(VmId vmid) throws IOException, InterruptedException {
    return qmp(vmid, QMP_LIMIT);
  }

  /**
   * @param limit the timeout for the greeting, which a hung QEMU never sends
   */
  public QmpClient qmp(VmId vmid, Duration limit) throws IOException, InterruptedException {
    return QmpClient.connect(Path.of(files.qmp(vmid)), limit);
  }

  /** The block layer of the guest's QEMU. */
  public BlockLayer blocks(VmId vmid) {
    return new BlockLayer(Path.of(files.qmp(vmid)));
  }

  /**
   * Kills the guest's QEMU and removes the file that it leaves, which marks it as running here.
   * Call with the lock held.
   *
   * @return the process if it still exists; otherwise it has provably exited
   */
  public Optional<QemuProcess> kill(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> process = find(vmid);
    process.ifPresent(QemuProcess::kill);
    if (process.isPresent() && !process.get().awaitExit(settings.quitLimit())) {
      return process;
    }
    removePidFile(vmid);
    return Optional.empty();
  }

  /** Removes the pid file of a QEMU that has ended; {@link #wasKilled} keeps its answer. */
  public void removePidFile(VmId vmid) throws IOException {
    try {
      readPidFile(vmid).ifPresent(pid -> removedPidFiles.put(vmid, pid));
    } catch (IOException unreadable) {
      removedPidFiles.remove(vmid); // the file must go all the same
    }
    Files.deleteIfExists(Path.of(files.pid(vmid)));
  }

  /**
   * Whether a QEMU that has ended was killed or crashed: it removes its pid file at every orderly
   * exit. Needs no lock, and the cleanup may have run already.
   */
  public boolean wasKilled(VmId vmid, QemuProcess ended) throws IOException {
    String pid = Long.toString(ended.pid());
    // The file first: its content is remembered before it is removed.
    return readPidFile(vmid).filter(pid::equals).isPresent()
        || pid.equals(removedPidFiles.get(vmid));
  }

  private Optional<String> readPidFile(VmId vmid) throws IOException {
    try {
      return Optional.of(ReadLimit.DEFAULT.readString(Path.of(files.pid(vmid))).strip());
    } catch (NoSuchFileException removed) {
      return Optional.empty();
    }
  }

  /** The file that exists while an administrator has paused the guest. */
  public Path pauseMark(VmId vmid) {
    return settings.run().resolve(vmid + ".paused");
  }
}
