package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.api.Verb;

/** Snapshots, clones and backups. */
final class CopyOperations {
  private static final List<String> SNAPSHOTS = List.of("one", "two");

  private CopyOperations() {}

  static Optional<Plan> snapshot(Context c) {
    String name = c.command().pick("name", SNAPSHOTS);
    if (!c.isRegular() || c.file().snapshots().contains(name)) {
      return Optional.empty();
    }
    boolean capable =
        c.file().disks().values().stream()
            .allMatch(volume ->
                volume.name().endsWith(".qcow2")
                    || volume.storage() == Storage.TANK && c.cluster().kind() == StorageKind.BTRFS
                    || !c.isContainer()
                        && !volume.name().endsWith(".raw")
                        && c.cluster().kind() != StorageKind.LVM);
    if (!capable && c.command().chance("pointless", 90)) {
      return Optional.empty();
    }
    boolean memory = c.guest().running && c.command().chance("vmstate", 25);
    Map<String, String> options =
        c.isContainer() ? options("snapname", name) : options("snapname", name, "vmstate", memory);
    return c.qm("snapshot", Verb.POST, "/snapshot", options)
        .effect(
            c.change(guest -> {
              guest.snapshots.remove(name);
              guest.snapshots.put(
                  name,
                  new Model.Snapshot(
                      Map.copyOf(guest.disks),
                      memory && guest.running,
                      memory ? guest.memory : 0,
                      false));
              guest.doubted.remove(name);
            }))
        .variant(c.guest().running ? "live" : "stopped")
        .mustSucceedIf(capable)
        .planned();
  }

  private static Optional<String> existingSnapshot(Context c) {
    String name = c.command().pick("name", SNAPSHOTS);
    return Optional.of(name)
        .filter(any -> c.isAvailable() && c.guest().snapshots.containsKey(name))
        .filter(any -> c.file().snapshots().contains(name) && !c.guest().doubted.contains(name));
  }

  static Optional<Plan> rollback(Context c) {
    return existingSnapshot(c).map(name -> rollback(c, name));
  }

  private static Plan rollback(Context c, String name) {
    Model.Snapshot snapshot = c.guest().snapshots.get(name);
    boolean newest = List.copyOf(c.guest().snapshots.keySet()).getLast().equals(name);
    Set<Integer> restored =
        snapshot.disks().values().stream().map(Model.Disk::id).collect(Collectors.toSet());
    boolean start = c.command().asks("start");
    return c.qm(
            "rollback %d " + name,
            Verb.POST,
            "/snapshot/" + name + "/rollback",
            start ? options("start", true) : options())
        .onAttempt(c.invalidateReplicas())
        .effect(
            c.change(guest -> {
              guest.running = snapshot.memory() || start || (guest.managed && guest.running);
              guest.memory = snapshot.remembered();
              guest.unused.addAll(guest.disks.values());
              guest.unused.removeIf(disk -> restored.contains(disk.id()));
              guest.disks.clear();
              guest.disks.putAll(snapshot.disks());
            }))
        .mustSucceedIf(
            !snapshot.mayBeLost()
                && !c.file().isTemplate()
                && (newest || c.cluster().kind() != StorageKind.ZFS))
        .repeatIf(seen -> seen.guests().get(c.vmid()).values().containsKey("lock"))
        .interruptionMay(c.change(guest -> guest.running = false));
  }

  static Optional<Plan> deleteSnapshot(Context c) {
    return existingSnapshot(c)
        .map(name ->
            c.qm("delsnapshot %d " + name, Verb.DELETE, "/snapshot/" + name, options())
                .effect(c.change(guest -> guest.snapshots.remove(name)))
                .mustSucceedIf(!c.file().isTemplate()));
  }

  static Optional<Plan> cloneGuest(Context c) {
    int newId = c.command().other();
    if (!c.isAvailable()
        || c.model().guests.containsKey(newId)
        || (c.guest().running && !c.command().asks("running"))) {
      return Optional.empty();
    }
    String node = c.guest().node;
    boolean linked = c.file().isTemplate() && c.command().chance("linked", 75);
    Optional<String> snapshot = existingSnapshot(c).filter(name -> !linked);
    Map<String, String> options = options("newid", newId);
    if (!linked) {
      options.putAll(options("full", true, "storage", c.command().storage(), "format", c.format()));
    }
    snapshot.ifPresent(name -> options.put("snapname", name));
    Optional<Model.Snapshot> state = snapshot.map(c.guest().snapshots::get);

    return c.qm("clone", Verb.POST, "/clone", options)
        .effect(model ->
            model.create(
                newId,
                node,
                state.map(Model.Snapshot::disks).orElse(model.guests.get(c.vmid()).disks)))
        .requires(model -> !model.guests.containsKey(newId))
        .variant(linked ? "linked" : snapshot.isPresent() ? "snapshot" : "full")
        .writesTo(c.pool(node))
        .mustSucceedIf(!linked && state.filter(Model.Snapshot::mayBeLost).isEmpty())
        .planned();
  }

  static Optional<Plan> backup(Context c) {
    return backup(c, c.command().asks("suspend") ? options("mode", "suspend") : options());
  }

  /** Whether or not it is interrupted, the guest runs afterwards. HA guests are not shut down. */
  static Optional<Plan> backupInModeStop(Context c) {
    return backup(c, options("mode", "stop"))
        .filter(_ -> c.guest().running)
        .map(plan ->
            plan.effect(c.change(guest -> guest.memory = guest.managed ? guest.memory : 0)));
  }

  private static Optional<Plan> backup(Context c, Map<String, String> options) {
    if (!c.isAvailable()) {
      return Optional.empty();
    }
    String node = c.guest().node;
    options.putAll(options("vmid", c.vmid(), "storage", Storage.NAS, "remove", 0));
    if (c.command().chance("compress", 30)) {
      options.put("compress", "zstd");
    }
    List<String> before = archives(c);
    Plan call =
        c.call(node, "vzdump " + c.vmid(), Verb.POST, "/nodes/" + node + "/vzdump", options);
    Plan.Action action =
        () -> {
          if (!before.isEmpty()) {
            Context.awaitNextSecond();
          }
          call.action.run();
        };
    Map<String, Model.Disk> disks = Map.copyOf(c.guest().disks);
    return new Plan(node, call.text, action)
        // An archive that a failed backup leaves under its final name must be restorable, too.
        .onAttempt(model ->
            archives(c).stream()
                .filter(file -> !before.contains(file))
                .forEach(file -> model.archives.add(new Model.Archive(file, disks, false))))
        .variant(c.guest().running ? "live" : "stopped")
        .under(Fault.KILLED_DAEMON)
        .writesTo(c.cluster().pool(node, Storage.NAS))
        .mustSucceedIf(true)
        .planned();
  }

  private static List<String> archives(Context c) {
    try {
      return Host.list(c.cluster().backupDirectory()).stream()
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("vzdump-(qemu|lxc)-" + c.vmid() + "-.*\\.tar(\\.zst)?"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Optional<Plan> damageArchive(Context c) {
    if (c.model().archives.isEmpty()) {
      return Optional.empty();
    }
    int index = c.command().choose("archive", c.model().archives.size());
    Model.Archive archive = c.model().archives.get(index);
    if (archive.isOfContainer() && !archive.file().endsWith(".zst")) {
      return Optional.empty(); // a plain tar archive has no checksums of its data
    }
    Path file = c.cluster().backupDirectory().resolve(archive.file());
    int percent = c.command().choose("position", 100);
    Plan.Action damage =
        () -> {
          try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            byte[] garbage = "damaged ".repeat(64).getBytes(StandardCharsets.US_ASCII);
            out.write(ByteBuffer.wrap(garbage), out.size() * percent / 100);
            out.force(true);
          }
        };
    String text = "# overwrite 512 bytes at %d %% of ARCHIVE%d".formatted(percent, index);
    return new Plan(c.cluster().nodesOn().getFirst(), text, damage)
        .effect(model ->
            model.archives.set(index, new Model.Archive(archive.file(), archive.disks(), true)))
        .planned();
  }

  /** Empty if the command's guest cannot be restored now. */
  static Optional<String> restoringNode(Context c) {
    boolean replace = c.guest() != null;
    return Optional.of(replace ? c.guest().node : c.command().node())
        .filter(node ->
            c.cluster().isOn(node) && !(replace && (c.guest().running || c.guest().hibernated)));
  }

  /** A damaged archive may be restored only if the damage missed everything that matters. */
  static Optional<Plan> restore(Context c) {
    return restoringNode(c)
        .filter(_ -> !c.model().archives.isEmpty())
        .map(node -> restore(c, node));
  }

  static Plan restore(Context c, String node) {
    int index = c.command().choose("archive", c.model().archives.size());
    Model.Archive archive = c.model().archives.get(index);
    return restore(
        c,
        node,
        new Source(
            "ARCHIVE" + index,
            "nas:backup/" + archive.file(),
            archive.isOfContainer(),
            archive.disks(),
            archive.damaged()),
        Map.of());
  }

  /** An archive or a backup in a datastore, with its name in the transcript. */
  record Source(
      String label,
      String volume,
      boolean container,
      Map<String, Model.Disk> disks,
      boolean damaged) {}

  static Plan restore(Context c, String node, Source archive, Map<String, String> further) {
    boolean replace = c.guest() != null;
    boolean start = c.command().asks("start");
    boolean container = archive.container();
    String volume = archive.volume();
    Map<String, String> options =
        container
            ? options("vmid", c.vmid(), "ostemplate", volume, "restore", true)
            : options("vmid", c.vmid(), "archive", volume);
    options.putAll(options("storage", c.command().storage(), "force", replace));
    options.putAll(further);
    if (start) {
      options.put("start", "1");
    }
    String line =
        (container ? "pct restore" : "qmrestore") + " " + archive.label() + " " + c.vmid();
    return c.call(node, line, Verb.POST, "/nodes/" + node + (container ? "/lxc" : "/qemu"), options)
        .onAttempt(replace ? c.invalidateReplicas() : model -> {})
        .requires(c.is(guest -> !replace || guest.running || !guest.node.equals(node)).negate())
        .effect(model -> model.create(c.vmid(), node, archive.disks()))
        .effect(c.change(guest -> guest.running = start))
        .effect(
            c.change(guest -> guest.inherited.addAll(replace ? c.guest().patterns() : Set.of())))
        .variant(archive.damaged() ? "damaged" : replace ? "replace" : "new")
        .writesTo(c.pool(node))
        .mustBeRefusedIf(replace && (c.file().isSet("protection") || c.isContainer() != container))
        .mustSucceedIf(!archive.damaged() && !(replace && c.file().isTemplate()));
  }
}
