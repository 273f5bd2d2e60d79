package org.quorate.api.storagemodel;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.quorate.api.Verb;

/**
 * What an operation is planned from: the command, and the state before it.
 *
 * @param pattern one that no write of this sequence has used
 */
record Context(Command command, TestCluster cluster, Model model, Observation seen, int pattern) {
  int vmid() {
    return command.vmid();
  }

  Model.Guest guest() {
    return model.guests.get(vmid());
  }

  GuestFile file() {
    return seen.guests().get(vmid());
  }

  /** Whether the command's guest exists on a node that is on, and is not hibernated. */
  boolean isAvailable() {
    return guest() != null && cluster.isOn(guest().node) && !guest().hibernated;
  }

  /** The same for a guest that is no template. */
  boolean isRegular() {
    return isAvailable() && !file().isTemplate();
  }

  /** Whether the command's guest is a container, or would be created as one. */
  boolean isContainer() {
    return guest() == null
        ? cluster.allowsContainers()
            && (command.script().isPresent() || command.chance("container", 85))
        : file().container();
  }

  boolean isRunningContainer() {
    return isContainer() && guest().running;
  }

  boolean hasDisk() {
    return isRegular() && guest().disks.containsKey(command.disk());
  }

  /** The pool of the command's storage on a node. */
  Pool pool(String node) {
    return cluster.pool(node, command.storage());
  }

  /** The command's format, or raw where the storage has no other. */
  String format() {
    boolean files = command.storage() != Storage.TANK || cluster.kind() == StorageKind.DIR;
    return files && !isContainer() && command.qcow2() ? "qcow2" : "raw";
  }

  /** The size of a new disk. Beside datastores, a VM's first one has two chunks. */
  int newDiskMib(String key) {
    return cluster.hasDatastores() && key.equals("scsi0") && !isContainer()
        ? DatastoreFiles.CHUNK_MIB + 1
        : 1;
  }

  /** The option value that allocates a disk. */
  String newDisk(String key) {
    boolean excluded = !key.equals("scsi0") && command.chance("replicate=0", 15);
    String volume =
        isContainer()
            ? ContainerCalls.newVolume(this)
            : command.storage()
                + (newDiskMib(key) == 1 ? ":0.0009" : ":0.0048")
                + ",format="
                + format();
    return volume + (excluded ? ",replicate=0" : "");
  }

  /** A random write of the fresh pattern to one of the guest's disks. */
  Content.Write randomWrite(String key) {
    int size = guest().disks.get(key).content().size();
    // Both chunks of a large disk are about equally likely to change.
    int first =
        size > DatastoreFiles.CHUNK_MIB * Content.BLOCKS_PER_MIB
            ? (DatastoreFiles.CHUNK_MIB - 1) * Content.BLOCKS_PER_MIB
            : 0;
    if (command.script().isPresent()) { // elsewhere each time, or a write would hide a lost one
      return new Content.Write(
          pattern, command.asks("last chunk") ? size - 1 : 3 * pattern % size, 1);
    }
    int blocks = 1 + command.choose("length", command.chance("long", 30) ? size - first : 4);
    return new Content.Write(
        pattern, first + command.choose("offset", size - first - blocks + 1), blocks);
  }

  /** Options from alternating names and values. */
  static Map<String, String> options(Object... pairs) {
    Map<String, String> options = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      Object value = pairs[i + 1] instanceof Boolean flag ? (flag ? 1 : 0) : pairs[i + 1];
      options.put((String) pairs[i], value.toString());
    }
    return options;
  }

  /** Plans a call of the API, during which the node's daemon may be killed. */
  Plan call(String node, String line, Verb verb, String path, Map<String, String> options) {
    StringBuilder text = new StringBuilder(line);
    options.forEach((name, value) -> {
      if (!GuestOperations.BOILERPLATE.contains(name)) {
        text.append(" --").append(name).append(' ').append(value);
      }
    });
    return new Plan(node, text.toString(), () -> cluster.call(node, verb, path, options))
        .under(
            Fault.KILLED_DAEMON, Fault.SECOND_ADMINISTRATOR, Fault.LOCK_TIMEOUT, Fault.WRONG_CLOCK);
  }

  /** Plans a {@code qm} or {@code pct} command on the command's guest. */
  Plan qm(String subcommand, Verb verb, String path, Map<String, String> options) {
    String words = subcommand.contains("%d") ? subcommand : subcommand + " %d";
    String node = guest().node;
    Plan plan =
        isContainer()
            ? ContainerCalls.pct(this, words, verb, path, options)
            : call(
                node,
                "qm " + words.formatted(vmid()),
                verb,
                "/nodes/" + node + "/qemu/" + vmid() + path,
                options);
    String disk = options.getOrDefault("disk", "scsi0");
    return plan.requires(is(guest -> guest.node.equals(node) && guest.disks.containsKey(disk)));
  }

  /** Whether a model has the command's guest, in such a state. */
  Predicate<Model> is(Predicate<Model.Guest> state) {
    return in -> in.guests.containsKey(vmid()) && state.test(in.guests.get(vmid()));
  }

  /** A change of the command's guest in a model, unless a concurrent command has destroyed it. */
  Consumer<Model> change(Consumer<Model.Guest> change) {
    return changed -> Optional.ofNullable(changed.guests.get(vmid())).ifPresent(change);
  }

  /** For commands after which the product may rightly distrust the guest's replicas. */
  Consumer<Model> invalidateReplicas() {
    return change(guest -> guest.replicas.clear());
  }

  /** Archives and syncs are told apart by their time in whole seconds. */
  static void awaitNextSecond() throws InterruptedException {
    Thread.sleep(1001 - System.currentTimeMillis() % 1000);
  }
}
