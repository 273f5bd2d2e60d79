package org.quorate.backup.filerestore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.backup.scratch.ScratchDisks;
import org.quorate.backup.scratch.ScratchSpace;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.vm.process.HostProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a few appliances between requests, because each start takes seconds, or minutes without
 * KVM.
 */
final class Appliances {
  private static final Logger LOG = LoggerFactory.getLogger(Appliances.class);

  /** Each takes up to a gigabyte of memory. */
  static final int MAX_APPLIANCES = 2;

  /** A user's pause between two directories. */
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(3);

  /** Building and starting the appliance on a busy node without KVM. */
  private static final Duration STALL_LIMIT = Duration.ofMinutes(20);

  private static final Duration POLL = Duration.ofSeconds(1);

  /** A backup's name can be used again, and another datastore can claim its UUID. */
  private record Key(Path directory, Manifest manifest) {}

  /** An appliance with the number of its requests, which the pool's monitor guards. */
  private static final class Slot {
    final Appliance appliance;
    int users = 1;

    Slot(Appliance appliance) {
      this.appliance = appliance;
    }
  }

  private final ScratchSpace scratch;
  private final HostProbe host;

  /** The least recently used is first. Guarded by this. */
  private final Map<Key, Slot> slots = new LinkedHashMap<>(MAX_APPLIANCES, 1, true);

  Appliances(ScratchSpace scratch, HostProbe host) {
    this.host = host;
    this.scratch = scratch;
  }

  /**
   * Returns the backup's appliance, which may not have started yet. {@link #release} must follow.
   */
  Appliance acquire(StoredBackup backup) throws IOException {
    Key key = new Key(backup.store().directory(backup.id()), backup.manifest());
    Optional<Appliance> running = join(key);
    if (running.isPresent()) {
      return running.get();
    }
    if (!Files.isExecutable(Guestfish.PROGRAM)) {
      throw new Refused(
          Message.of(
              "file-restore.not-installed",
              "file restore from a VM's backup requires libguestfs on this node: run 'apt install --no-install-recommends guestfish libguestfs-xfs'"));
    }
    ScratchDisks disks = scratch.open(backup); // outside the monitor, because a datastore may stall
    boolean used = false;
    try {
      Appliance appliance = admit(key, disks);
      used = appliance.disks().equals(disks);
      return appliance;
    } finally {
      if (!used) {
        disks.close();
      }
    }
  }

  private synchronized Optional<Appliance> join(Key key) {
    slots.values().removeIf(slot -> !slot.appliance.fish().isAlive());
    Optional<Slot> found = Optional.ofNullable(slots.get(key));
    found.ifPresent(slot -> slot.users++);
    return found.map(slot -> slot.appliance);
  }

  private synchronized Appliance admit(Key key, ScratchDisks disks) throws IOException {
    Optional<Appliance> meanwhile = join(key);
    if (meanwhile.isPresent()) {
      return meanwhile.get();
    }
    if (slots.size() >= MAX_APPLIANCES) {
      end(
          slots.values().stream()
              .filter(slot -> slot.users == 0)
              .findFirst()
              .orElseThrow(() ->
                  new Refused(
                      Message.of(
                          "file-restore.appliance-limit",
                          "this node is reading {limit} other VM backups, which is the limit: try again later, or use another node",
                          MAX_APPLIANCES))));
    }
    ScratchSpace.requireMemory(Appliance.MEMORY_MEBIBYTES);
    Slot slot = new Slot(new Appliance(disks, new Guestfish(disks.directory()), host));
    slots.put(key, slot);
    Thread.ofVirtual().name("file-restore").start(() -> watch(slot));
    return slot.appliance;
  }

  synchronized void release(Appliance appliance) {
    slots.values().stream()
        .filter(slot -> slot.appliance.equals(appliance))
        .forEach(slot -> slot.users--);
  }

  /** Only this thread closes the appliance; the others just end its session. */
  private void watch(Slot slot) {
    try (Appliance appliance = slot.appliance) {
      try {
        while (appliance.fish().isAlive()) {
          appliance.disks().requireUsable();
          expire(slot);
          Thread.sleep(POLL);
        }
      } catch (IOException | InterruptedException | Refused reason) {
        appliance.fish().end(ErrorText.message(reason));
      }
      end(slot);
    } catch (IOException failed) {
      LOG.warn("cannot remove the files of a file restore: {}", ErrorText.describe(failed));
    }
  }

  private synchronized void expire(Slot slot) {
    if (slot.appliance.fish().silence().compareTo(slot.users == 0 ? IDLE_LIMIT : STALL_LIMIT) > 0) {
      slot.appliance
          .fish()
          .end(
              Message.of(
                  "file-restore.stalled",
                  "the libguestfs appliance made no progress for {minutes} minutes: check the datastore and the node's load",
                  STALL_LIMIT.toMinutes()));
    }
  }

  private synchronized void end(Slot slot) {
    slots.values().remove(slot);
    slot.appliance.fish().end(Message.of("file-restore.ended", "guestfish has exited"));
  }

  synchronized void endAll() {
    List.copyOf(slots.values()).forEach(this::end);
  }
}
