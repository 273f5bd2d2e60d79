package org.quorate.vm.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.quorate.blocks.BlockGraph;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.DurableWrites;
import org.quorate.blocks.ZeroFilter;
import org.quorate.guest.NoQuorumException;
import org.quorate.guest.volume.ImageName;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.diskmove.Switchover;
import org.quorate.vm.diskmove.Switchover.Outcome;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.qemu.BlockNode;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ConfiguredDisks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a disk of a running guest to another volume by executing {@link Switchover}. QEMU 7.2
 * crashes if a write-blocking mirror starts or is cancelled during a write, so the guest is paused
 * for these steps.
 */
public final class DiskMove {
  private static final Logger log = LoggerFactory.getLogger(DiskMove.class);

  private static final String JOB = "move-";

  /** Suffix of the file that names a copy's node from the start of its flush until its success. */
  private static final String FLUSHING = "flushing";

  /** The ending of the file that names the node and volume from which a move copies. */
  private static final String SOURCE = "move-source";

  private final VmConfigStore store;
  private final Storages storages;
  private final QemuProcesses processes;
  private final VolumeAllocator allocator;
  private final VmId vmid;
  private final Drive drive;
  private final Progress progress;
  private final BlockLayer blocks;
  private final String job;
  private final String fresh;

  /** The first reason for failure; empty while there is none. */
  private String reason = "";

  /** Set and advanced by {@link #run}. */
  private Switchover stage = Switchover.FLUSH;

  /** The node that the device used before the switch; set at the flush. */
  private String former = "";

  private DiskMove(Factory factory, VmId vmid, Drive drive, Progress progress) {
    // A unique name each time: the old node exists until the new one is in use.
    this(
        factory,
        vmid,
        drive,
        progress,
        "drive-" + drive.key() + "-" + Long.toString(System.nanoTime(), Character.MAX_RADIX));
  }

  private DiskMove(Factory factory, VmId vmid, Drive drive, Progress progress, String fresh) {
    this.store = factory.store;
    this.storages = factory.storages;
    this.processes = factory.processes;
    this.allocator = factory.allocator;

    this.vmid = vmid;
    this.drive = drive;
    this.progress = progress;
    blocks = processes.blocks(vmid);
    job = JOB + drive.key();
    this.fresh = fresh;
  }

  /**
   * Allocates the new volume, copies to it and keeps it in sync.
   *
   * @param bytesPerSecond the bandwidth limit; 0 for none
   */
  Volume copy(
      Volume old,
      StorageId target,
      DiskFormat format,
      long bytesPerSecond,
      RecordedVolumes<VmConfig> allocated)
      throws IOException, InterruptedException {
    requireKept(drive, Message.of("drive.action.move", "move it"));
    new VolumeChains(storages).require(VolumeChains.Operation.MOVE_RUNNING, old.id());
    recordSource(old.id());
    Volume made = allocator.allocate(target, vmid, format, old.size(), allocated, progress);
    storages.activate(made.id());
    progress.line(
        drive.key() + ": copying '" + old.id() + "' to '" + made.id() + "', " + old.size());
    String own =
        blocks.top(drive.key()).orElseThrow(() -> new IOException("the VM has no " + drive.key()));
    Image image = storages.image(made.id());
    boolean equal = false;
    try {
      blocks.add(BlockNode.of(drive, image, fresh));
      ZeroFilter zeros = new ZeroFilter(blocks, job);
      String first = storages.allocatesZeroed(target) ? zeros.insert(fresh) : fresh;
      blocks.whilePaused(() -> mirror(own, first, "full", bytesPerSecond));
      blocks.await(job, CopyProgress.percent(drive.key(), progress));
      if (!first.equals(fresh)) {
        blocks.whilePaused(() -> {
          blocks.finishMirror(job);
          zeros.finish(fresh);
          mirror(own, fresh, "none", 0);
          zeros.remove();
        });
        blocks.await(job, done -> {});
      }
      progress.line(drive.key() + ": the mirror is in sync");
      equal = true;
      return made;
    } finally {
      if (!equal) {
        giveUp();
      }
    }
  }

  /** Starts a mirror that forwards the guest's writes. Call while the guest is paused. */
  private void mirror(String source, String target, String sync, long bytesPerSecond)
      throws IOException, InterruptedException {
    Map<String, Object> mirror = new HashMap<>();
    mirror.put("device", source);
    mirror.put("target", target);
    mirror.put("sync", sync);
    mirror.put("speed", bytesPerSecond);
    mirror.put("copy-mode", "write-blocking");
    mirror.put("on-source-error", "stop"); // only giveUp ends it
    mirror.put("on-target-error", "stop");
    blocks.start(job, "blockdev-mirror", mirror);
  }

  /** Refuses a disk whose content as the guest sees it differs from that of its volume. */
  public static void requireKept(Drive drive, Message what) {
    if (drive.discardsWrites()) {
      throw new Refused(
          Message.of(
              "drive.discards-writes",
              "{key} has snapshot=1, and the VM is running: shut it down to {action}",
              drive.key(),
              what));
    }
  }

  /** Why it did not end with {@link Switchover#MOVED}. */
  String reason() {
    return reason;
  }

  /**
   * Runs to completion, even in a cancelled task.
   *
   * @param moved the configuration with the copy
   * @param stayed the configuration with the old volume
   * @param intact fails unless the copy is still the volume that was allocated
   */
  Switchover run(
      Switchover from,
      VmConfig moved,
      Uninterruptible.Work<VmConfig> stayed,
      Uninterruptible.Action intact) {
    stage = from;
    while (!stage.over()) {
      Switchover now = stage;
      try {
        Uninterruptible.run(() -> {
          if (now == Switchover.FLUSH) {
            switchOver(moved, stayed, intact);
          } else {
            step(moved, stayed);
          }
        });
      } catch (IOException silent) { // QEMU has not answered, and the guest may still be paused
        failed(ErrorText.describe(silent));
        stage = Switchover.LATER;
      }
    }
    if (stage == Switchover.MOVED) {
      closeOld();
    }
    return stage;
  }

  private void failed(String why) {
    reason = reason.isEmpty() ? why : reason;
  }

  /** Carries out any stage but {@link Switchover#FLUSH}. */
  private Outcome step(VmConfig moved, Uninterruptible.Work<VmConfig> stayed)
      throws InterruptedException {
    Outcome outcome = Outcome.DONE;
    try {
      switch (stage) {
        case NAME -> store.write(vmid, moved);
        case SWITCH -> outcome = use();
        case RESTORE -> store.writeWithRetry(vmid, stayed.run());
        case GIVE_UP -> giveUp();
        case FLUSH, MOVED, STAYED, LATER ->
            throw new IllegalStateException("the disk move is in stage " + stage);
      }
    } catch (IOException unknown) {
      failed(ErrorText.describe(unknown));
      outcome = unknown instanceof NoQuorumException ? Outcome.FAILED : Outcome.UNKNOWN;
    }
    stage = stage.after(outcome);
    return outcome;
  }

  /**
   * Flushes the copy, names it and switches to it in one pause of the guest: a mirror flushes its
   * target only when it becomes ready, and the guest's own flushes do not reach it.
   */
  private void switchOver(
      VmConfig moved, Uninterruptible.Work<VmConfig> stayed, Uninterruptible.Action intact)
      throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      flushed("the VM stopped during the disk move"); // it may not have written all of the copy
      return;
    }
    former = blocks.top(drive.key()).orElse("");
    if (former.equals(fresh)) { // an earlier daemon has switched
      flushed("");
      return;
    }
    VolumeId copy = ConfiguredDisks.volume(moved, drive.key());
    Path flushing = blocks.beside(FLUSHING);
    Map<String, Object> node;
    DurableWrites opened;
    try {
      // A write error is reported only once, so a repeated flush proves nothing.
      if (Files.exists(flushing) && ReadLimit.DEFAULT.readString(flushing).equals(fresh)) {
        throw new IOException("the flush of the copy failed or was interrupted");
      }
      DurableFile.writeUnsynced(flushing, fresh);
      intact.run();
      node = BlockNode.of(drive, storages.image(copy), fresh);
      opened = DurableWrites.toExisting(storages.address(copy));
    } catch (IOException | InvalidInput unusable) {
      flushed(ErrorText.describe(unusable));
      return;
    }
    try (DurableWrites writes = opened) {
      String early = flushError(writes, node); // most of it while the guest still runs
      if (!early.isEmpty()) {
        flushed(early);
        return;
      }
      blocks.whilePaused(() -> {
        String error = flushError(writes, node);
        if (error.isEmpty()) {
          Files.deleteIfExists(flushing);
        }
        flushed(error);
        // After a refused write the copy is certainly not named, and the guest need not wait.
        boolean mayBeNamed = stage == Switchover.NAME && step(moved, stayed) != Outcome.FAILED;
        while (mayBeNamed && (stage == Switchover.SWITCH || stage == Switchover.RESTORE)) {
          var unused = step(moved, stayed);
        }
      });
    }
  }

  /**
   * Ends {@link Switchover#FLUSH}.
   *
   * @param error empty after a success
   */
  private void flushed(String error) {
    failed(error);
    stage = stage.after(error.isEmpty() ? Outcome.DONE : Outcome.FAILED);
  }

  /** Switches the guest to the new volume. */
  private Outcome use() throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      failed("the VM stopped during the disk move");
      return Outcome.FAILED;
    }
    String error = blocks.complete(job);
    if (blocks.top(drive.key()).filter(fresh::equals).isEmpty()) {
      failed(error);
      return Outcome.FAILED;
    }
    return Outcome.DONE;
  }

  /** It flushes the old volume, so the guest is not paused for that. */
  private void closeOld() {
    try {
      Uninterruptible.run(() -> {
        blocks.cancel(job);
        blocks.remove(former);
      });
    } catch (IOException kept) {
      progress.line(drive.key() + ": QEMU keeps the old volume open: " + ErrorText.describe(kept));
    }
  }

  private String flushError(DurableWrites writes, Map<String, Object> node)
      throws InterruptedException {
    try {
      writes.confirmInUse(blocks, node);
      return "";
    } catch (IOException failed) {
      return ErrorText.describe(failed);
    }
  }

  /** Cancels the mirror. */
  private void giveUp() throws IOException {
    if (processes.find(vmid).isPresent()) {
      Uninterruptible.run(() -> {
        blocks.whilePaused(() -> blocks.cancel(job));
        new ZeroFilter(blocks, job).remove();
        blocks.remove(fresh);
      });
    }
  }

  private String takeOver(String used) throws IOException, InterruptedException {
    VmConfig config = store.require(vmid);
    VolumeId named = drive.volume().orElseThrow();
    String file = blocks.file(fresh);
    String address = storages.address(named);
    // A leftover node may show the name of the volume in use: names are reused after a deletion.
    boolean namesCopy =
        Image.isShownAs(address, file)
            && (fresh.equals(used) || !Image.isShownAs(address, blocks.file(used)));
    store.write(vmid, config); // without quorum this fails immediately and blocks nothing
    Switchover end =
        run(
            Switchover.takenOver(namesCopy),
            config,
            () -> namesCopy ? with(config, used) : config,
            () -> {});
    if (end == Switchover.LATER) {
      throw new IOException(reason);
    }
    if (end == Switchover.MOVED) {
      return drive.key() + " is on '" + named + "': the disk move is complete";
    }
    Set<VolumeId> kept = ConfiguredDisks.owned(vmid, store.require(vmid));
    for (VolumeId volume : storages.of(vmid)) {
      if (kept.stream().noneMatch(volume::isSameAs)
          && Image.isShownAs(storages.address(volume), file)) {
        storages.free(volume);
      }
    }
    return drive.key() + " stays on its source volume: the disk move was aborted";
  }

  /** The configuration in which the drive is the unused volume that a node of QEMU has open. */
  private VmConfig with(VmConfig config, String node) throws IOException, InterruptedException {
    String file = blocks.file(node);
    for (Map.Entry<String, String> option : config.values().entrySet()) {
      Optional<VolumeId> id =
          option.getKey().startsWith("unused")
              ? ConfiguredDisks.volumeOf(option.getValue())
              : Optional.empty();
      if (id.isPresent()
          && (Image.isShownAs(storages.address(id.get()), file) || isSource(node, id.get()))) {
        Volume old =
            storages.find(id.get()).orElseThrow(() -> new IOException(file + " no longer exists"));
        return Disks.renamed(config.without(option.getKey()), drive.volume().orElseThrow(), old);
      }
    }
    reason =
        drive.key()
            + " refers to an incomplete copy: reattach the original volume '"
            + file
            + "', which is listed as an unused disk";
    throw new IOException(reason);
  }

  /** A node shows the name under which it was opened, which a live migration has changed since. */
  private void recordSource(VolumeId source) throws IOException, InterruptedException {
    String node = blocks.own(drive.key());
    if (ImageName.arrivedBeside(storages.address(source), blocks.file(node), vmid, drive.key())) {
      DurableFile.writeUnsynced(blocks.beside(SOURCE), node + " " + source);
    }
  }

  private boolean isSource(String node, VolumeId volume) throws IOException {
    Path record = blocks.beside(SOURCE);
    return Files.exists(record) && ReadLimit.DEFAULT.readString(record).equals(node + " " + volume);
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      VmConfigStore store, Storages storages, QemuProcesses processes, VolumeAllocator allocator) {
    public DiskMove create(VmId vmid, Drive drive, Progress progress) {
      return new DiskMove(this, vmid, drive, progress);
    }

    /**
     * Resolves the moves that a previous daemon left: the guest uses the volume in its
     * configuration, an unreferenced copy is freed, and QEMU closes the volumes that nothing uses.
     * Call with the guest's lock held.
     *
     * @param told receives the outcome for each disk
     * @throws IOException if a move cannot be resolved yet
     */
    public void resolveInterrupted(VmId vmid, Consumer<String> told)
        throws IOException, InterruptedException {
      BlockLayer blocks = processes.blocks(vmid);
      Set<String> jobs = blocks.jobs();
      for (Drive drive : Drive.seen(store.require(vmid).values())) {
        // A move with a filter briefly has no job between its two mirrors.
        boolean begun =
            jobs.contains(JOB + drive.key()) || new ZeroFilter(blocks, JOB + drive.key()).isLeft();
        if (drive.volume().isPresent() && begun) {
          // The graph first: a mirror that switches meanwhile no longer uses its target.
          BlockGraph graph = BlockGraph.of(blocks);
          String used = blocks.findOwn(drive.key()).orElse("");
          String copy = otherNode(blocks, graph, drive, used);
          told.accept(new DiskMove(this, vmid, drive, Progress.SILENT, copy).takeOver(used));
        }
      }
      // A move has no job yet when it opens the copy, and none left when it closes a volume.
      for (String node : BlockGraph.of(blocks).leftovers()) {
        blocks.remove(node);
        log.warn("VM {}: removed the leftover block node '{}'", vmid, node);
      }
    }

    /**
     * The node of a move that the device does not use: the mirror's target, or after the mirror's
     * end preferably the configured volume. Earlier moves may have left further nodes.
     */
    private String otherNode(BlockLayer blocks, BlockGraph graph, Drive drive, String used)
        throws IOException, InterruptedException {
      List<String> others =
          graph.openedFor(drive.key()).stream().filter(node -> !node.equals(used)).toList();
      Optional<String> target = others.stream().filter(graph::isUsed).findFirst();
      if (target.isPresent()) {
        return target.get();
      }
      String configured = storages.address(drive.volume().orElseThrow());
      for (String node : others) {
        if (Image.isShownAs(configured, blocks.file(node))) {
          return node;
        }
      }
      return others.isEmpty() ? used : others.getFirst();
    }
  }
}
