package org.quorate.api.storagemodel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The endless list of commands of a seed. Each seed leaves out some operations, storages and faults
 * and stresses others (swarm testing): long chains of related commands are too rare otherwise.
 */
final class Generator {
  private final long seed;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Storage> storages = new ArrayList<>();
  private final List<Integer> vmids = new ArrayList<>(Command.VMIDS);
  private final List<String> nodes = new ArrayList<>(TestCluster.NODES);
  private final List<Fault> faults = new ArrayList<>();
  private final int qcow2Percent;
  private final int faultPercent;

  Generator(long seed, boolean datastores) {
    this.seed = seed;
    SplittableRandom random = new SplittableRandom(seed);
    boolean replication = random.nextInt(3) > (datastores ? 1 : 0);
    for (Operation operation : Operation.values()) {
      int factor =
          switch (operation.group) {
            case BASIC -> 2;
            case SCRIPTED, ADMINISTRATORS -> 0;
            case DATASTORE -> datastores ? 1 + random.nextInt(2) : 0;
            case INSTRUMENTED -> Instrumented.isActive() ? 1 : 0;
            case REPLICATION -> replication ? 2 + random.nextInt(2) : 0;
            case OPTIONAL -> List.of(0, 1, 2, replication ? 3 : 5).get(random.nextInt(4));
          };
      int copies = operation.weight * factor;
      operations.addAll(
          Collections.nCopies(
              datastores ? besideDatastores(operation, copies) : copies, operation));
    }
    storages.addAll(Collections.nCopies(6, Storage.TANK));
    for (Storage storage : List.of(Storage.POND, Storage.POND, Storage.NAS)) {
      storages.addAll(Collections.nCopies(random.nextInt(3), storage));
    }
    for (Storage storage : List.of(Storage.BOTH, Storage.TWIN)) {
      storages.addAll(Collections.nCopies(random.nextInt(6) == 0 ? 2 : 0, storage));
    }
    vmids.addAll(Collections.nCopies(random.nextInt(8), Command.VMIDS.getFirst()));
    nodes.addAll(Collections.nCopies(2 * random.nextInt(3), TestCluster.NODES.getFirst()));
    for (Fault fault : Fault.values()) {
      if ((datastores || fault != Fault.CONCURRENT_COLLECTION)
          && !Fault.OF_ADMINISTRATORS.contains(fault)) {
        faults.addAll(Collections.nCopies(fault == Fault.NONE ? 1 : random.nextInt(4), fault));
      }
    }
    if (datastores) {
      faults.addAll(List.of(Fault.KILLED_DAEMON, Fault.KILLED_DAEMON, Fault.CONCURRENT_WRITE));
    }
    qcow2Percent = List.of(0, 50, 100, 100).get(random.nextInt(4));
    faultPercent = List.of(0, 20, 40, 60).get(random.nextInt(4)) + (datastores ? 15 : 0);
  }

  /** Short sequences in which most commands meet another, a lock timeout or a wrong clock. */
  static Generator ofAdministrators(long seed) {
    return new Generator(seed);
  }

  private Generator(long seed) {
    this.seed = seed;
    SplittableRandom random = new SplittableRandom(seed);
    boolean owners = random.nextBoolean();
    for (Operation operation : Operation.values()) {
      operations.addAll(Collections.nCopies(forAdministrators(operation, owners), operation));
    }
    storages.addAll(List.of(Storage.TANK, Storage.TANK, Storage.NAS, Storage.POND));
    storages.add(pick(random, List.of(Storage.TANK, Storage.NAS, Storage.BOTH, Storage.TWIN)));
    vmids.addAll(Collections.nCopies(owners ? 12 : 4, Command.VMIDS.getFirst()));
    faults.add(Fault.KILLED_DAEMON);
    faults.addAll(Collections.nCopies(owners ? 4 : 16, Fault.SECOND_ADMINISTRATOR));
    faults.addAll(Collections.nCopies(owners ? 5 : 1, Fault.LOCK_TIMEOUT));
    faults.addAll(Collections.nCopies(owners ? 5 : 1, Fault.WRONG_CLOCK));
    qcow2Percent = List.of(0, 50, 100, 100).get(random.nextInt(4));
    faultPercent = 90;
  }

  /**
   * @param owners whether the seed stresses users, backups and reused VMIDs, or else volumes
   */
  private static int forAdministrators(Operation operation, boolean owners) {
    return switch (operation) {
      case CREATE -> owners ? 30 : 10;
      case DESTROY -> owners ? 24 : 3;
      case GRANT, BACKUP_AND_PRUNE -> owners ? 20 : 3;
      case RESTORE_SAVED -> owners ? 6 : 12;
      case PRUNE_SAVED -> owners ? 10 : 1;
      case CLONE -> owners ? 4 : 10;
      case MIGRATE -> owners ? 3 : 16;
      case MOVE_DISK, REASSIGN -> owners ? 0 : 16;
      case START, STOP, ROLLBACK, ATTACH_UNUSED, FREE_UNUSED, REMOVE_DISK -> owners ? 0 : 6;
      case ADD_DISK, SNAPSHOT, DELETE_SNAPSHOT -> owners ? 0 : 3;
      case WRITE, RESIZE, TEMPLATE, FREE_VOLUME -> owners ? 0 : 1;
      default -> 0;
    };
  }

  /** Only a guest that keeps running between its backups has incremental ones. */
  private static int besideDatastores(Operation operation, int copies) {
    return switch (operation) {
      case START -> 6 * copies;
      case WRITE, ROLLBACK -> 3 * copies;
      case MIGRATE, SNAPSHOT, MOVE_DISK -> copies;
      default -> operation.group == Operation.Group.DATASTORE ? copies : Math.ceilDiv(copies, 3);
    };
  }

  Command command(int index) {
    SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong() + index);
    return new Command(
        index,
        pick(random, operations),
        pick(random, vmids),
        pick(random, Command.VMIDS),
        pick(random, nodes),
        pick(random, Command.DISKS),
        pick(random, storages),
        random.nextInt(100) < qcow2Percent,
        random.nextLong(),
        random.nextInt(100) < faultPercent ? pick(random, faults) : Fault.NONE);
  }

  private static <T> T pick(SplittableRandom random, List<T> from) {
    return from.get(random.nextInt(from.size()));
  }
}
