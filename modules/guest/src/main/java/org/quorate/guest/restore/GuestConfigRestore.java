package org.quorate.guest.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.ReplicaNames;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeProbe;
import org.quorate.storage.usage.UnfinishedVolumes;
import org.quorate.storage.usage.VolumeUsage;
import org.quorate.tree.identity.GuestMarks;
import org.quorate.tree.restore.GuestTraces;
import org.quorate.tree.restore.RestoreMode;
import org.quorate.tree.restore.RestoredText;
import org.quorate.tree.restore.SavedGuest;

/**
 * Restores a guest's configuration on this node, under the guest's lock. It starts and stops
 * nothing, and changes no volume.
 *
 * @param <C> the configuration of the type of guest
 */
public final class GuestConfigRestore<C extends GuestConfig> {
  /** Well within the time for which another node waits for the answer. */
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(15);

  /** The options that a running guest's process does not depend on. */
  private static final Set<String> DESCRIPTIVE =
      Set.of("name", "description", "tags", "onboot", "startup", "protection", "hookscript");

  /** Under these locks, a configuration does not describe complete disks. */
  private static final Set<String> INCOMPLETE = Set.of("create", "clone", "rollback", "destroyed");

  private static final String IN_USE = "restore.volume-in-use";

  private final GuestVolumes<C> guests;

  GuestConfigRestore(GuestVolumes<C> guests) {
    this.guests = guests;
  }

  /** What this node has of a guest whose configuration is gone. */
  public GuestTraces traces(SavedGuest guest) throws IOException, InterruptedException {
    VmId vmid = guest.vmid();
    ConfigLines saved = new ConfigLines(guest.text());
    Collection<String> disks =
        ConfigMerge.withoutRunTime(saved, new ArrayList<>()).attached().values();
    StorageConfig storages = guests.storages().config();
    List<VolumeId> named = volumes(saved.named());
    return new GuestTraces(
        guests.isRunning(vmid),
        guests.context().strandedDisks().hasReplica(vmid),
        volumes(disks).stream()
            .anyMatch(
                id -> storages.storage(id.storage()).filter(StorageDefinition::shared).isEmpty()),
        problems(vmid, saved, disks).values().stream().map(Message::text).toList(),
        guests.storages().reachableVolumes(vmid).stream()
            .filter(volume -> named.stream().noneMatch(volume::isSameAs))
            .filter(volume -> !ReplicaNames.isReserved(volume)) // no disk has moved to those
            .map(VolumeId::toString)
            .filter(volume -> !ConfigLines.isCloudInit(volume))
            .toList());
  }

  /**
   * Replaces the configuration, or creates it here if no node has one.
   *
   * @param exists whether the caller found the guest on this node; if not, it has chosen the node
   *     by the {@link #traces}
   * @throws Refused with the reason; nothing was changed then
   */
  public RestoredText restore(SavedGuest guest, boolean exists, RestoreMode mode)
      throws IOException, InterruptedException {
    VmId vmid = guest.vmid();
    ConfigStore<C> store = guests.store();
    try (GuestLocks.Held held = mode.dryRun() ? null : guests.locker().lock(vmid)) {
      if (!exists && store.everywhere().containsKey(vmid)) {
        throw new Refused(
            Message.of(
                "restore.vmid-taken",
                "VMID {vmid} was taken during the restore: repeat the command",
                vmid));
      }
      ConfigLines present =
          new ConfigLines(exists ? guests.unlocked(vmid, Optional.empty(), false).text() : "");
      List<String> notes = new ArrayList<>();
      ConfigLines next = plan(guest, present, mode, notes);
      if (guests.isRunning(vmid)) {
        checkRunning(present, next, mode, notes);
      }
      if (exists && isEquivalent(present, next)) {
        return new RestoredText(present.text(), notes);
      }
      C config = store.parse(next.text());
      if (!mode.dryRun()) {
        // Not as a new guest, which would make its replicas obsolete. /etc/pve refuses a second
        // file.
        store.makeDirectory();
        if (exists && !isOtherGuest(vmid, next, present)) {
          store.write(vmid, config);
        } else {
          store.identities().revive(vmid, config.text(), () -> store.write(vmid, config));
        }
      }
      return new RestoredText(config.text(), notes);
    }
  }

  /** A container may have the host name of its predecessor, so the record is asked too. */
  private boolean isOtherGuest(VmId vmid, ConfigLines saved, ConfigLines present)
      throws IOException {
    return saved.isOtherGuestThan(present)
        || guests.store().identities().owners(vmid).isPredecessor(GuestMarks.of(saved.text()));
  }

  private static boolean isEquivalent(ConfigLines one, ConfigLines other) {
    return one.options().equals(other.options())
        && one.sections().equals(other.sections())
        && one.text().lines().sorted().toList().equals(other.text().lines().sorted().toList());
  }

  private ConfigLines plan(
      SavedGuest guest, ConfigLines present, RestoreMode mode, List<String> notes)
      throws IOException, InterruptedException {
    ConfigLines original = new ConfigLines(guest.text());
    if (original
        .get(UnfinishedVolumes.OPTION)
        .isPresent()) { // resuming from an earlier state would overwrite the guest's data
      throw new Refused(
          Message.of(
              "live-restore.saved-config",
              "the configuration of VM {vmid} was saved during a live restore: use an earlier or later copy",
              guest.vmid()));
    }
    List<Message> doubts = new ArrayList<>();
    original
        .get("lock")
        .filter(INCOMPLETE::contains)
        .ifPresent(lock ->
            doubts.add(
                Message.of(
                    "restore.saved-during-operation",
                    "it was saved during an operation ({lock})",
                    lock)));
    if (isOtherGuest(guest.vmid(), original, present)) {
      doubts.add(Message.of("restore.vmid-reused", "the VMID belongs to another guest now"));
    }
    ConfigLines saved = ConfigMerge.withoutRunTime(original, notes);
    List<String> added = new ArrayList<>(saved.named());
    added.removeAll(present.attached().values());
    Map<String, Message> problems = problems(guest.vmid(), saved, added);
    boolean asSaved = mode.force() || present.named().isEmpty();
    if (asSaved) {
      saved
          .attached()
          .forEach((key, disk) -> {
            if (problems.containsKey(disk)) {
              boolean harmless = mode.undo() && !problems.get(disk).code().equals(IN_USE);
              Message problem = Message.verbatim(key).then(": ", problems.get(disk));
              if (harmless) {
                notes.add(problem.text());
              } else {
                doubts.add(problem);
              }
            }
          });
      present
          .attached()
          .forEach((key, disk) -> {
            if (!saved.disk(key).equals(Optional.of(disk))) {
              notes.add(key + " no longer uses '" + disk + "', which may hold newer data");
            }
          });
    }
    if (!mode.force() && !doubts.isEmpty()) {
      throw new Refused(
          Message.of(
              "restore.config-doubts",
              "{doubts}. --force restores the configuration anyway",
              Message.joined("; ", doubts)));
    }
    doubts.forEach(doubt -> notes.add(doubt.text()));
    return asSaved
        ? saved
        : ConfigMerge.keepingDisks(saved, present, disk -> !problems.containsKey(disk), notes);
  }

  private static void checkRunning(
      ConfigLines present, ConfigLines next, RestoreMode mode, List<String> notes) {
    if (!next.attached().entrySet().containsAll(present.attached().entrySet())) {
      throw new Refused(
          Message.of(
              "restore.running-other-disks",
              "it is running, and the copy has other disks: shut it down first"));
    }
    List<String> changed =
        Stream.of(present, next)
            .flatMap(config -> config.options().keySet().stream())
            .filter(key -> !DESCRIPTIVE.contains(key) && !present.get(key).equals(next.get(key)))
            .distinct()
            .sorted()
            .toList();
    if (changed.isEmpty()) {
      return;
    }
    if (!present.options().isEmpty() && !mode.force() && !mode.undo()) {
      throw new Refused(
          Message.of(
              "restore.running-other-options",
              "it is running, and the copy differs in {options}: shut it down first, or add --force",
              changed));
    }
    notes.add(
        "it keeps running with the options that it had: if they differ, restart it before a migration or snapshot");
  }

  /** Why these disks cannot be attached on this node. */
  private Map<String, Message> problems(VmId vmid, ConfigLines saved, Collection<String> disks)
      throws IOException, InterruptedException {
    Map<String, Message> problems = new TreeMap<>();
    Map<VolumeId, VolumeProbe.Access> wanted = new LinkedHashMap<>();
    volumes(disks).forEach(volume -> wanted.put(volume, VolumeProbe.Access.READ));
    if (wanted.isEmpty()) {
      return problems;
    }
    VolumeUsage usage = guests.storages().usage();
    for (var probed : guests.storages().probe().probeAfresh(wanted, PROBE_LIMIT).entrySet()) {
      VolumeId volume = probed.getKey();
      if (probed.getValue().state() != VolumeProbe.State.USABLE) {
        problems.put(volume.toString(), probed.getValue().message());
      }
      if (!volume.isBase() && !saved.shares(volume.toString())) {
        usage
            .first(volume, user -> user.guest().equals(vmid))
            .ifPresent(user ->
                problems.put(
                    volume.toString(),
                    Message.of(
                        "restore.volume-in-use",
                        "its volume is in use as {user}",
                        user.message())));
      }
    }
    return problems;
  }

  private static List<VolumeId> volumes(Collection<String> disks) {
    return disks.stream()
        .filter(disk -> !disk.startsWith("/") && !ConfigLines.isCloudInit(disk))
        .map(VolumeId::parse)
        .toList();
  }
}
