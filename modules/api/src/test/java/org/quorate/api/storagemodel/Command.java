package org.quorate.api.storagemodel;

import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;

/**
 * An operation with random values for every parameter that it might need. A command depends on the
 * seed and its index only, never on the cluster's state, so any sublist of a sequence can be run.
 *
 * @param other a second guest id
 * @param node where a guest is created, or the target of a migration or job
 * @param dice decides the operation's remaining choices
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
    Fault fault) {
  /** Few, so that ids and volume names are reused all the time. */
  static final List<Integer> VMIDS = List.of(100, 101, 102);

  static final List<String> DISKS = List.of("scsi0", "scsi1", "scsi2");

  /** A number below the bound, the same whenever the same question is asked. */
  int choose(String question, int bound) {
    return new SplittableRandom(dice + question.hashCode()).nextInt(bound);
  }

  boolean chance(String question, int percent) {
    return choose(question, 100) < percent;
  }

  <T> T pick(String question, Collection<T> from) {
    return List.copyOf(from).get(choose(question, from.size()));
  }

  Command withoutFault() {
    return new Command(index, operation, vmid, other, node, disk, storage, qcow2, dice, Fault.NONE);
  }
}
