package org.quorate.guest;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.quorate.guest.blocks.Blocks;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.TargetStorages;
import org.quorate.guest.migration.nodes.Room;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** Disks that are copied with a running guest that moves to another node. */
final class LeavingDisks {
  private final Workplace at;
  private final VmId vmid;
  private final NodeName there;
  private final Progress progress;
  private final Blocks blocks;
  private final ReplicaHandOver replica;
  private final CopiedDisks copied;

  /** Whether the target has a replica; known after {@link #rooms}. */
  private boolean replicated;

  /** The options of those that are freed here in the end; set by {@link #rooms}. */
  private Set<String> leaving = Set.of();

  /** Set once, when the stream was told to go on. */
  private boolean finished;

  LeavingDisks(
      Workplace at,
      VmId vmid,
      NodeName there,
      ReplicaHandOver replica,
      TargetStorages storages,
      Progress progress) {
    this.at = at;
    this.vmid = vmid;
    this.there = there;
    this.progress = progress;
    this.replica = replica;
    this.copied = new CopiedDisks(at, storages);
    blocks = at.blocks(vmid);
  }

  /** What those need that the target makes room for, by their option. */
  SortedMap<String, Room> rooms() throws IOException {
    VmConfig config = at.config(vmid);
    SortedMap<String, Room> rooms = copied.rooms(vmid, config);
    replicated = !rooms.isEmpty() && replica.isPossible();
    if (!replicated) {
      leaving = rooms.keySet();
      return rooms;
    }
    copied.requireSameNames(vmid, config, there);
    return new TreeMap<>();
  }

  private static boolean isTpm(Drive drive) {
    return drive.bus() == Drive.Bus.TPMSTATE;
  }

  boolean isReplicated() {
    return replicated;
  }

  /** Brings the target's replica up to date: what changes from here on is sent in the end. */
  void refresh(BooleanSupplier alive) throws IOException, InterruptedException {
    progress.line("bringing the VM's replica on node '" + there + "' up to date");
    replica.refresh(alive);
  }

  /**
   * Copies them; they stay equal then. A TPM's state comes with the guest's memory, and
   * cloud-init's drive is written by the target itself.
   *
   * @param alive whether the target still answers
   */
  void copy(Mirrors.Peer peer, long bytesPerSecond, BooleanSupplier alive)
      throws IOException, InterruptedException {
    try (TlsDirectory identity = at.identity();
        QmpClient qmp = at.qmp(vmid)) {
      identity.offer(qmp, Mirrors.TLS, "client");
    }
    VmConfig config = at.config(vmid);
    Set<String> keys = copied.of(vmid, config).keySet();
    for (Drive drive : Drive.in(config.values())) {
      if (keys.contains(drive.key()) && !drive.cdrom() && !isTpm(drive)) {
        progress.line(drive.key() + ": copying to node '" + there + "' (NBD, TLS)");
        new Mirrors(blocks)
            .start(
                drive.key(), peer, bytesPerSecond, alive, DiskCopy.percent(drive.key(), progress));
      }
    }
    progress.line("all disks are equal on both nodes");
  }

  /**
   * Gives them their last blocks while the guest stands still, and lets its stream go on.
   *
   * @return false when the target fell silent before
   */
  boolean finish(BooleanSupplier alive) throws IOException, InterruptedException {
    if (finished) { // QEMU needs a moment to go on, and says until then that it waits
      return true;
    }
    if (replicated) {
      replica.finish(alive, true);
    } else if (!new Mirrors(blocks).finish(alive)) {
      return false;
    }
    blocks.execute("migrate-continue", Map.of("state", "pre-switchover"));
    finished = true;
    return true;
  }

  /** Their copies are whole, and the guest is about to be given away. */
  void note(Migration migration) throws IOException {
    if (!leaving.isEmpty()) {
      new LeftDisks(at).note(migration, there, at.config(vmid), leaving);
    }
  }

  /** Frees them: the guest runs on the target with its own. */
  void free() throws IOException {
    if (at.replicas().has(vmid)) {
      progress.line("the VM's disks on this node are its replica now");
      return;
    }
    new LeftDisks(at).free(vmid, progress);
  }

  /** Ends the copies: the guest stays. */
  void release() throws InterruptedException {
    try {
      new LeftDisks(at).keep(vmid);
      replica.release();
      if (at.process(vmid).isPresent()) {
        new Mirrors(blocks).release();
      }
    } catch (IOException left) {
      progress.warn("a disk is still being copied: " + left.getMessage());
    }
  }
}
