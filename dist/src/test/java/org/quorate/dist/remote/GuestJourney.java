package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.Fates;
import org.quorate.guest.belongings.Fates.Fate;
import org.quorate.guest.belongings.GuestOperation;
import org.quorate.model.GuestType;

/**
 * Runs operations on a guest that has everything, and compares what each leaves with {@link Fates}.
 * Each begins with changes to the guest, and ends with the guest in the cluster east.
 */
final class GuestJourney {

  /** Those that one node in each cluster can run; the failbacks are a part of their moves. */
  static final List<GuestOperation> OPERATIONS =
      List.of(
          GuestOperation.CLONE,
          GuestOperation.TEMPLATE,
          GuestOperation.ROLLBACK,
          GuestOperation.RESTORE,
          GuestOperation.RESTORE_OVER,
          GuestOperation.DISK_MOVE,
          GuestOperation.REASSIGNMENT,
          GuestOperation.REMOTE_MIGRATION,
          GuestOperation.RECOVERY_TEST,
          GuestOperation.SWITCHOVER,
          GuestOperation.REMOTE_FAILOVER,
          GuestOperation.DESTRUCTION);

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final EquippedGuest guest;
  private final TestedCluster east;
  private final TestedCluster west;
  private final Random random;
  private final int vmid;
  private final int copy;
  private final boolean vm;
  private final String plan;

  /** The guest before the running operation. */
  private Map<Belonging, SortedSet<String>> before = Map.of();

  /** The backups so far, which take the formats in turn. */
  private int backups;

  /** The switchovers so far; during every second one, the guest is changed. */
  private int switchovers;

  GuestJourney(
      TestedCluster east,
      TestedCluster west,
      EquippedGuest.Storages storages,
      GuestType type,
      int vmid,
      long seed)
      throws IOException {
    this.vmid = vmid;
    this.east = east;
    this.west = west;
    random = new Random(seed);
    guest = new EquippedGuest(east, storages, type, vmid, random);
    copy = vmid + 1000;
    vm = type == GuestType.VM;
    plan = "plan" + vmid;
    west.run("quorate remote set east --storage-map " + storages.home());
    guest.writeSnippet(east);
    guest.writeSnippet(west);
    guest.create();
  }

  EquippedGuest guest() {
    return guest;
  }

  List<GuestOperation> operations() {
    return OPERATIONS.stream()
        .filter(operation ->
            guest.storages.takeSnapshots(guest.type) || operation != GuestOperation.ROLLBACK)
        .toList();
  }

  void run(GuestOperation operation) throws IOException, InterruptedException {
    equip(operation, refusedBy(operation));
    switch (operation) {
      case CLONE -> cloneIt();
      case TEMPLATE -> template();
      case ROLLBACK -> rollback();
      case RESTORE -> restore();
      case RESTORE_OVER -> restoreOver();
      case DISK_MOVE -> moveDisk();
      case REASSIGNMENT -> reassign();
      case REMOTE_MIGRATION -> migrate();
      case RECOVERY_TEST -> test();
      case SWITCHOVER -> switchOver();
      case REMOTE_FAILOVER -> failOver();
      case DESTRUCTION -> destroy();
      default -> throw new IllegalArgumentException(operation + " needs several nodes");
    }
  }

  static Set<Belonging> refusedBy(GuestOperation operation) {
    Set<Belonging> parts = EnumSet.noneOf(Belonging.class);
    Stream.of(Belonging.values())
        .filter(part -> Fates.of(part, operation) == Fate.REFUSED)
        .forEach(parts::add);
    if (operation == GuestOperation.ROLLBACK) {
      parts.add(Belonging.TPM_STATE); // it is raw
    } else if (operation == GuestOperation.REMOTE_MIGRATION) {
      parts.add(Belonging.REMOTE_JOBS); // and with them the replica
    } else if (operation == GuestOperation.SWITCHOVER) {
      parts.add(Belonging.PENDING); // it applies them, as any shutdown does
    }
    return parts;
  }

  void equip(GuestOperation operation, Set<Belonging> without)
      throws IOException, InterruptedException {
    // HA must not start the guest, and a failover to the other cluster would let it.
    List<String> states =
        operation == GuestOperation.REMOTE_FAILOVER
            ? List.of("ignored")
            : List.of("ignored", "stopped", "disabled");
    if (without.contains(Belonging.REMOTE_JOBS)) {
      endReplication();
    }
    guest.equip(without, states.get(random.nextInt(states.size())));
    // A guest with a shared disk gets no job.
    if (!without.contains(Belonging.REMOTE_JOBS)
        && (!vm || without.contains(Belonging.SHARED_DISKS))
        && !isReplicated()) {
      east.run("quorate remote replicate west --disable 1 --schedule yearly --guests " + vmid);
    }
    observe();
  }

  /** The next comparison is with the guest as it is now. */
  void observe() throws IOException, InterruptedException {
    before = guest.observed().parts();
  }

  private boolean isReplicated() throws IOException, InterruptedException {
    return guest.observed().parts().containsKey(Belonging.REMOTE_JOBS);
  }

  /** With each part that the table calls refused, the operation must be, and change nothing. */
  void requireRefusals(GuestOperation operation, String command)
      throws IOException, InterruptedException {
    Set<Belonging> refused = refusedBy(operation);
    for (Belonging part : refused) {
      Set<Belonging> others = EnumSet.copyOf(refused);
      others.remove(part);
      equip(operation, others);
      if (Fates.of(part, operation) == Fate.REFUSED && before.containsKey(part)) {
        assertThat(east.attempt(command.formatted(guest.tool, vmid)).exit())
            .as("%s with %s", operation, part)
            .isNotZero();
        assertThat(guest.observed().parts()).as("after the refusal for %s", part).isEqualTo(before);
      }
    }
  }

  /**
   * @param said what the commands have printed before the guest was changed
   */
  void compare(GuestOperation operation, ObservedGuest result, String said)
      throws IOException, InterruptedException {
    Map<Belonging, SortedSet<String>> after = result.parts();
    List<String> faults = new ArrayList<>();
    for (Belonging part : Belonging.values()) {
      Set<String> expected = seenFrom(result, part, before.getOrDefault(part, new TreeSet<>()));
      Set<String> found = seenFrom(result, part, after.getOrDefault(part, new TreeSet<>()));
      Fate fate = Fates.of(part, operation);
      if (fate == Fate.KEPT && !expected.equals(found)) {
        faults.add("%s was %s, and is %s".formatted(part, expected, found));
      } else if (fate == Fate.DROPPED
          && !expected.isEmpty()
          && !said.contains(part.label().text())) {
        faults.add("nothing says that it drops " + part);
      } else if (fate == Fate.DROPPED
          && !expected.isEmpty()
          && expected.equals(found)
          && part != Belonging.SHARED_DISKS) {
        faults.add("it keeps %s, and says otherwise".formatted(part));
      }
    }
    assertThat(faults).as("%s of %s", operation, guest.sid()).isEmpty();
  }

  /** The other cluster has other bridges, and of an HA resource only whether it is managed. */
  private Set<String> seenFrom(ObservedGuest result, Belonging part, Set<String> states) {
    if (result.site() == east) {
      return states;
    }
    Set<String> seen = new TreeSet<>();
    for (String state : states) {
      if (part != Belonging.HA_RESOURCE) {
        seen.add(
            Pattern.compile("(?<=bridge=)\\w+")
                .matcher(state)
                .replaceAll(
                    bridge -> EquippedGuest.BRIDGES.getOrDefault(bridge.group(), bridge.group())));
      } else if (!state.contains("ignored")) {
        seen.add("managed");
      }
    }
    return seen;
  }

  private ObservedGuest at(TestedCluster site, int id) {
    return new ObservedGuest(site, guest.type, id);
  }

  private void compareCopy(GuestOperation operation, String said)
      throws IOException, InterruptedException {
    assertThat(guest.observed().parts()).as("the original after %s", operation).isEqualTo(before);
    compare(operation, at(east, copy), said);
    east.run(guest.tool + " destroy " + copy + " --purge");
    assertThat(guest.observed().parts()).as("the original without its copy").isEqualTo(before);
  }

  private void cloneIt() throws IOException, InterruptedException {
    compareCopy(GuestOperation.CLONE, guest.said("clone", copy + " --full 1"));
  }

  private void template() throws IOException, InterruptedException {
    compare(GuestOperation.TEMPLATE, guest.observed(), guest.said("template", ""));
    if (vm) {
      guest.run("set", "--template 0");
    } else { // there is no way back
      destroy();
    }
  }

  private void rollback() throws IOException, InterruptedException {
    String said = guest.said("snapshot", "kept");
    before = guest.observed().parts();
    guest.run(
        "set",
        vm
            ? "--tags changed --ide2 none,media=cdrom --net0 virtio,bridge=lan,firewall=1"
            : "--tags changed --net0 name=eth0,bridge=lan,firewall=1");
    guest.write();
    before.remove(Belonging.PENDING); // that change has applied them
    compare(GuestOperation.ROLLBACK, guest.observed(), said + guest.said("rollback", "kept"));
  }

  /** Returns the backup's volume, and then what the command has printed. */
  private List<String> backUp() throws IOException {
    List<String> targets =
        vm ? List.of("local", "local --archive-format vma", "chunks") : List.of("local", "chunks");
    String target = targets.get(backups++ % targets.size());
    String storage = target.split(" ", 2)[0];
    String said = east.said("vzdump " + vmid + " --prune-backups keep-last=1 --storage " + target);
    List<String> volumes =
        east.json(
                "pvesh get /nodes/%s/storage/%s/content --content backup --vmid %d"
                    .formatted(east.nodeOf(vmid), storage, vmid))
            .valueStream()
            .map(backup -> backup.path("volid").asString())
            .toList();
    assertThat(volumes).hasSize(1);
    return List.of(volumes.getFirst(), said);
  }

  private String restore(String backup, int id, String options) throws IOException {
    String said =
        east.said(
            (vm ? "qmrestore %1$s %2$d%3$s" : "pct restore %2$d %1$s%3$s")
                .formatted(backup, id, options));
    east.run("pvesm free " + backup);
    return said;
  }

  private void restore() throws IOException, InterruptedException {
    List<String> backup = backUp();
    var unused = restore(backup.getFirst(), copy, "");
    compareCopy(GuestOperation.RESTORE, backup.getLast());
  }

  private void restoreOver() throws IOException, InterruptedException {
    String said = restore(backUp().getFirst(), vmid, " --force 1");
    compare(GuestOperation.RESTORE_OVER, guest.observed(), said);
  }

  private void moveDisk() throws IOException, InterruptedException {
    String key = vm ? "scsi0" : "rootfs";
    String to =
        guest.observed().options().get(key).startsWith(guest.storages.home() + ":")
            ? guest.storages.other()
            : guest.storages.home();
    // The source of a disk stays while a snapshot has it.
    boolean kept = before.containsKey(Belonging.SNAPSHOTS);
    String said =
        guest.said(
            vm ? "disk move" : "move-volume",
            key + " " + to + (kept ? "" : " --delete 1") + (vm ? " --format qcow2" : ""));
    compare(GuestOperation.DISK_MOVE, guest.observed(), said);
  }

  private void reassign() throws IOException, InterruptedException {
    String key = vm ? "scsi0" : "mp0";
    east.run(
        vm
            ? "qm create " + copy
            : "pct create "
                + copy
                + " %s:vztmpl/busybox.tar.zst --unprivileged 1 --rootfs %s:0.02"
                    .formatted(guest.storages.files(), guest.storages.home()));
    String said = guest.said(vm ? "disk move" : "move-volume", key + " --target-vmid " + copy);
    compare(GuestOperation.REASSIGNMENT, guest.observed(), said);
    assertThat(at(east, copy).parts().get(Belonging.DISKS))
        .containsAll(
            before.get(Belonging.DISKS).stream().filter(disk -> disk.startsWith(key)).toList());
    east.run(guest.tool + " destroy " + copy);
  }

  /** As docs/guide/remote-replication.md says. */
  private void endReplication() throws IOException, InterruptedException {
    if (isReplicated()) {
      east.run("quorate remote job remove west-" + vmid);
    }
    if (east.attempt("quorate recovery remove " + plan).exit() == 0) {
      if (Files.exists(at(west, vmid).file())) {
        west.run(guest.tool + " unlock " + vmid);
        west.run(guest.tool + " destroy " + vmid + " --purge");
      }
      for (TestedCluster site : List.of(west, east)) {
        var none = site.attempt("quorate remote replica remove " + vmid);
        var ended = site.attempt("quorate remote forget " + vmid);
      }
    }
  }

  private void migrate() throws IOException, InterruptedException {
    compare(
        GuestOperation.REMOTE_MIGRATION,
        at(west, vmid),
        guest.said("remote-migrate", "west --delete"));
    awaitNoClaim();
    west.run(guest.tool + " remote-migrate " + vmid + " east --delete");
    awaitNoClaim();
  }

  private void awaitNoClaim() {
    for (TestedCluster site : List.of(east, west)) {
      await()
          .atMost(LIMIT)
          .until(() -> !Files.exists(site.etcPve().resolve("remote-guests/" + vmid)));
    }
  }

  /** Returns what the sync has printed. */
  private String sync() throws IOException {
    String said = east.said("quorate remote sync " + vmid + " west");
    if (east.attempt("quorate recovery show " + plan).exit() != 0) {
      east.run("quorate recovery create %s --remote west --guests %d".formatted(plan, vmid));
    }
    await()
        .atMost(LIMIT)
        .until(() -> east.json("quorate recovery show " + plan).path("delivered").asInt() == 1);
    return said;
  }

  private void test() throws IOException, InterruptedException {
    String said = sync();
    west.run("quorate recovery test " + plan + " --keep 5");
    int id = west.json("quorate recovery show " + plan).path("copies").path(0).asInt();
    west.run(guest.tool + " stop " + id);
    compareStarted(GuestOperation.RECOVERY_TEST, at(west, id), said);
    west.run("quorate recovery test " + plan + " --cleanup");
  }

  /** A start writes to the TPM. */
  void compareStarted(GuestOperation operation, ObservedGuest result, String said)
      throws IOException, InterruptedException {
    if (before.containsKey(Belonging.TPM_STATE)) {
      before.put(
          Belonging.TPM_STATE, Objects.requireNonNull(result.parts().get(Belonging.TPM_STATE)));
    }
    compare(operation, result, said);
  }

  private void switchOver() throws IOException, InterruptedException {
    var unused = sync();
    SortedMap<String, String> options = guest.observed().options();
    String said = east.said("quorate recovery switchover " + plan);
    compare(GuestOperation.SWITCHOVER, at(west, vmid), said);
    if (switchovers++ % 2 == 1) {
      changeWhileAway(options);
    }
    west.run("quorate recovery failback " + plan);
    compare(GuestOperation.FAILBACK, guest.observed(), said);
    assertThat(guest.observed().options()).as("after a round trip").isEqualTo(options);
  }

  /** The device then returns to the bridge that the mappings name, not to the one that it left. */
  private void changeWhileAway(Map<String, String> expected) throws IOException {
    String away = Objects.requireNonNull(at(west, vmid).options().get("net0"));
    boolean far = away.contains("bridge=far");
    String bridge = "bridge=\\w+";
    west.run(
        "%s set %d --net0 %s"
            .formatted(
                guest.tool, vmid, away.replaceFirst(bridge, far ? "bridge=other" : "bridge=far")));
    String back = far ? "bridge=test" : "bridge=lan";
    expected.computeIfPresent("net0", (_, device) -> device.replaceFirst(bridge, back));
    before.computeIfPresent(
        Belonging.NETWORK,
        (_, devices) -> new TreeSet<>(Set.of(devices.getFirst().replaceFirst(bridge, back))));
  }

  private void failOver() throws IOException, InterruptedException {
    String said = sync();
    west.run("quorate recovery failover " + plan + " --yes");
    west.run(guest.tool + " stop " + vmid);
    compareStarted(GuestOperation.REMOTE_FAILOVER, at(west, vmid), said);
    west.run("quorate recovery failback " + plan);
    compare(GuestOperation.FAILBACK_AFTER_FAILOVER, guest.observed(), said);
  }

  private void destroy() throws IOException, InterruptedException {
    endReplication();
    if (!guest.observed().options().containsKey("template")) {
      var unlessShared = east.attempt("quorate remote replicate west --disable 1 --guests " + vmid);
    }
    guest.run("destroy", "--purge");
    assertThat(guest.observed().parts()).as("what a destroyed guest leaves").isEmpty();
    guest.create();
  }
}
