package org.quorate.backup.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.backup.StoppedGuestsWithBackups;
import org.quorate.backup.WiredBackups;
import org.quorate.guest.RecoveryListener;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.volume.ConfiguredDisks;

/**
 * A command that is aborted at each of its steps in turn. Afterwards no guest is locked, no disk is
 * orphaned, no referenced disk is missing, and the command can be repeated.
 *
 * @param before the setup that the command needs
 */
record EndedCommand(String name, Work before, Work work) {
  static final VmId VM = new VmId(900_120);
  static final VmId OTHER = new VmId(900_121);
  static final Optional<String> ANY = Optional.empty();

  /** An operation on the guests of a node. */
  interface Work {
    void run(WiredBackups guests, Progress progress) throws Exception;
  }

  EndedCommand(String name, Work work) {
    this(name, (guests, progress) -> {}, work);
  }

  @Override
  public String toString() {
    return name;
  }

  /**
   * Aborts the command at each step and checks the result.
   *
   * @param dir the directory for the nodes that this needs
   */
  void leavesNothing(Path dir, EndedSteps.End end) throws Exception {
    EndedSteps steps = new EndedSteps();
    int number = 1;
    Node node = new Node(this, dir.resolve(end + "-" + number), steps);
    try {
      for (int step = 1; true; step++) {
        steps.endAt(step, end);
        Optional<Exception> failure = node.tried(steps);
        boolean ended = steps.ended();
        String when = name + ", " + end + " at step " + step + ", " + failure;
        if (!ended) {
          assertThat(failure).as(when).isEmpty();
          assertThat(step > 1 || end == EndedSteps.End.REFUSED).as("it has steps").isTrue();
          node.requireTidy(when);
          return;
        }
        boolean goesOn = name.equals("destroy"); // when it is repeated
        if (!goesOn) {
          node.requireTidy(when);
        }
        if (goesOn || !node.isAsBefore()) {
          Optional<Exception> again = node.tried(Progress.SILENT);
          node.requireTidy(when + ", and once more, " + again);
          node.end();
          node = new Node(this, dir.resolve(end + "-" + ++number), steps);
        }
      }
    } finally {
      node.end();
    }
  }

  /**
   * Like {@link #leavesNothing}, for a daemon that dies: the next daemon starts from the files as
   * they are at each step.
   *
   * @return the output of the next daemons
   */
  List<String> isUndoneByTheNextDaemon(Path dir) throws Exception {
    EndedSteps steps = new EndedSteps();
    Path place = dir.resolve("node");
    Node node = new Node(this, place, steps);
    List<Path> moments = new ArrayList<>();
    steps.lookAtEach(() -> {
      Path moment = dir.resolve("killed-" + (moments.size() + 1));
      copy(place, moment);
      moments.add(moment);
    });
    assertThat(node.tried(steps)).as(name).isEmpty();
    steps.lookAtEach(() -> {});
    assertThat(moments).as("its steps").hasSizeGreaterThan(2);
    List<String> told = new ArrayList<>();
    for (Path moment : moments) {
      new Node(this, moment, node).begin((vmid, what) -> told.add(vmid + ": " + what));
    }
    return told;
  }

  /**
   * Like {@link #leavesNothing}, for a node that is isolated while one of its changes is committed,
   * and gets no acknowledgement. After it rejoins, exactly the disks that a configuration names
   * exist.
   */
  void losesNoDiskWhenCutOff(Path dir) throws Exception {
    EndedSteps steps = new EndedSteps();
    for (int change = 1; true; change++) {
      Node node = new Node(this, dir.resolve("change-" + change), steps);
      steps.cutOffAt(change);
      Optional<Exception> failure = node.tried(steps);
      boolean came = steps.isCutOff();
      steps.cutOffAt(0);
      node.begin((vmid, what) -> {});
      if (!came) {
        assertThat(failure).as(name).isEmpty();
        assertThat(change).as("it changes something").isGreaterThan(1);
        return;
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /** A node with the guest, and where its files are. */
  private static final class Node {
    private final EndedCommand command;
    private final Path place;
    private final StoppedGuestsWithBackups node;
    private final String before;
    private final boolean running;

    Node(EndedCommand command, Path place, EndedSteps steps) throws Exception {
      this.command = command;
      this.place = place;
      steps.endAt(Integer.MAX_VALUE, EndedSteps.End.STOPPED);
      node = new StoppedGuestsWithBackups(place, steps::store);
      node.create(
          VM,
          Map.of(
              "memory",
              "16",
              "scsi0",
              "store:0.01,format=qcow2",
              "virtio1",
              "store:0.01,format=qcow2"));
      command.before().run(node.guests, Progress.SILENT);
      before = configurations();
      running = node.guests.driver().running(VM);
    }

    /** Creates a node with another node's files. */
    Node(EndedCommand command, Path place, Node other) throws Exception {
      this.command = command;
      this.place = place;
      node = new StoppedGuestsWithBackups(place);
      before = other.before;
      running = false;
    }

    /** Does what a daemon does at startup. */
    void begin(RecoveryListener findings) throws Exception {
      WiredBackups wiring = node.wiring();
      NextDaemon.recoverOnce(wiring.recovery(), findings);
      requireTidy(command + ", " + place.getFileName());
      assertThat(node.guests.configs().everywhere()).containsKey(VM);
      for (VmId vmid : node.guests.configs().everywhere().keySet()) {
        assertThat(node.guests.config(vmid).get("smbios1")).as(place + ", " + vmid).isPresent();
      }
      assertThat(wiring.runtime.journal.pending()).isEmpty();
    }

    /** Runs the command, and returns its failure, if any. */
    Optional<Exception> tried(Progress progress) {
      try {
        command.work().run(node.guests, progress);
        return Optional.empty();
      } catch (Exception ended) {
        return Optional.of(ended);
      } finally {
        var unused = Thread.interrupted();
      }
    }

    private String configurations() throws IOException {
      StringBuilder all = new StringBuilder();
      for (Path file : files("pve/nodes")) {
        all.append(file).append('\n').append(Files.readString(file)).append('\n');
      }
      return all.toString();
    }

    boolean isAsBefore() throws IOException {
      return configurations().equals(before) && node.guests.driver().running(VM) == running;
    }

    private List<Path> files(String below) throws IOException {
      if (!Files.exists(place.resolve(below))) {
        return List.of();
      }
      try (Stream<Path> files = Files.walk(place.resolve(below))) {
        return files.filter(Files::isRegularFile).sorted().toList();
      }
    }

    void requireTidy(String when) throws Exception {
      SortedSet<String> named = new TreeSet<>();
      for (VmId vmid : node.guests.configs().everywhere().keySet()) {
        VmConfig config = node.guests.config(vmid);
        assertThat(config.get("lock").filter(lock -> !lock.equals("suspended"))).as(when).isEmpty();
        for (VolumeId volume : ConfiguredDisks.owned(vmid, config)) {
          named.add(volume.toString().replace(":", "/images/"));
          requireSnapshots(volume, config, when);
        }
        for (String snapshot : config.snapshots()) {
          assertThat(config.snapshot(snapshot).orElseThrow())
              .as(when)
              .doesNotContainKey("snapstate");
        }
      }
      assertThat(files("pve/nodes")).as(when).allMatch(file -> file.toString().endsWith(".conf"));
      SortedSet<String> there = new TreeSet<>();
      for (String storage : List.of("store", "other")) {
        files(storage).forEach(file -> there.add(place.relativize(file).toString()));
      }
      assertThat(there).as(when).isEqualTo(named);
      requireRunsOrEnded(when);
    }

    private void requireSnapshots(VolumeId volume, VmConfig config, String when) throws Exception {
      if (!running && command.name().matches("snapshot|rollback|delsnapshot")) {
        VolumeSnapshots snapshots = node.wiring().runtime.storages.snapshots(volume).orElseThrow();
        assertThat(snapshots.has("kept")).as(when).isEqualTo(config.snapshots().contains("kept"));
        assertThat(snapshots.has("before.rollback")).as(when).isFalse();
        assertThat(snapshots.has("before.retry")).as(when).isFalse();
      }
    }

    /**
     * Checks that a guest is not paused, that its QEMU has no work in progress, and that an exited
     * guest left nothing.
     */
    private void requireRunsOrEnded(String when) {
      await() // a QEMU that was asked to quit needs a moment
          .untilAsserted(() -> requireRunsOrEndedNow(when));
    }

    private void requireRunsOrEndedNow(String when) throws Exception {
      if (node.guests.driver().running(VM)) {
        assertThat(node.guests.driver().status(VM).run().orElseThrow().runState())
            .as(when)
            .isEqualTo("running");
        assertThat(node.wiring().runtime.processes.blocks(VM).jobs()).as(when).isEmpty();
      } else {
        assertThat(files("run"))
            .as(when)
            .allMatch(file ->
                file.getFileName().toString().endsWith(".lock")
                    || cancelsOnboot(file)
                    || file.getParent().endsWith("current-disks")); // persistent on a real node
      }
    }

    /** The empty marker that keeps a guest from being started during this boot. */
    private static boolean cancelsOnboot(Path file) {
      return file.getParent().endsWith("onboot") && file.toFile().length() == 0;
    }

    void end() throws Exception {
      if (node.guests.driver().running(VM)) {
        node.guests.driver().stop(VM, true, Progress.SILENT);
      }
    }
  }
}
