package org.quorate.api.storagemodel;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * An operation with random values for every parameter that it might need. A command depends on the
 * seed and its index only, never on the cluster's state, so any sublist of a sequence can be run.
 *
 * @param other a second guest id
 * @param node where a guest is created, or the target of a migration or job
 * @param dice decides the operation's remaining choices
 * @param script replaces chance in a command of a {@link Scenario}
 */
record Command(
    int index,
    Operation operation,
    int vmid,
    int other,
    String node,
    String disk,
    Storage storage,
    boolean qcow2,
    long dice,
    Fault fault,
    Optional<Script> script) {
  /**
   * @param choices the questions that are answered with yes
   * @param point where the fault strikes; empty if it needs no place
   */
  record Script(Set<String> choices, String point) {}

  /** Few, so that ids and volume names are reused all the time. */
  static final List<Integer> VMIDS = List.of(100, 101, 102);

  static final List<String> DISKS = List.of("scsi0", "scsi1", "scsi2");

  Command(
      int index,
      Operation operation,
      int vmid,
      int other,
      String node,
      String disk,
      Storage storage,
      boolean qcow2,
      long dice,
      Fault fault) {
    this(index, operation, vmid, other, node, disk, storage, qcow2, dice, fault, Optional.empty());
  }

  /** The plainest form of an operation, on scsi0 of guest 100 on node1. */
  static Command step(Operation operation) {
    return new Command(0, operation, 100, 101, "node1", "scsi0", Storage.TANK, true, 0, Fault.NONE)
        .with();
  }

  Command of(int guest) {
    return new Command(
        index, operation, guest, other, node, disk, storage, qcow2, dice, fault, script);
  }

  Command on(String key) {
    return new Command(
        index, operation, vmid, other, node, key, storage, qcow2, dice, fault, script);
  }

  Command to(String target) {
    return new Command(
        index, operation, vmid, other, target, disk, storage, qcow2, dice, fault, script);
  }

  Command to(Storage target) {
    return new Command(
        index, operation, vmid, other, node, disk, target, qcow2, dice, fault, script);
  }

  Command with(String... choices) {
    return scripted(fault, new Script(Set.of(choices), ""));
  }

  Command killedAt(String point) {
    return under(Fault.KILLED_DAEMON, point);
  }

  Command under(Fault injected, String point) {
    return scripted(injected, new Script(script.orElseThrow().choices(), point));
  }

  private Command scripted(Fault injected, Script fixed) {
    return new Command(
        index,
        operation,
        vmid,
        other,
        node,
        disk,
        storage,
        qcow2,
        dice,
        injected,
        Optional.of(fixed));
  }

  /** A number below the bound, the same whenever the same question is asked. */
  int choose(String question, int bound) {
    return script.isPresent()
        ? bound - 1
        : new SplittableRandom(dice + question.hashCode()).nextInt(bound);
  }

  boolean chance(String question, int percent) {
    return script
        .map(fixed -> fixed.choices().contains(question))
        .orElse(choose(question, 100) < percent);
  }

  /** A choice that only a script makes. */
  boolean asks(String choice) {
    return chance(choice, 0);
  }

  <T> T pick(String question, Collection<T> from) {
    return List.copyOf(from).get(choose(question, from.size()));
  }

  Command withoutFault() {
    return new Command(index, operation, vmid, other, node, disk, storage, qcow2, dice, Fault.NONE);
  }
}
