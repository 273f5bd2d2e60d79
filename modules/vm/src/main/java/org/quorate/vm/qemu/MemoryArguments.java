package org.quorate.vm.qemu;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.vm.config.Hotplug;
import org.quorate.vm.config.Memory;
import org.quorate.vm.config.NumaNode;

/** The guest's memory: its size, backend and NUMA distribution. */
final class MemoryArguments {
  private static final int MEBI = 1024;

  /** How many times memory can be plugged in before the guest has to be restarted. */
  static final int SLOTS = 32;

  /** How much can be plugged in; address space that costs the guest nothing. */
  private static final long ROOM_KIBIBYTES = 256L << 20;

  private final Options options;
  private final Host host;
  private final boolean kvm;
  private final Optional<RunningHardware> arriving;
  private final boolean shared;
  private final int sockets;
  private final int cores;
  private final List<HostRequirement> needs;

  /**
   * @param shared whether processes other than QEMU map it
   * @param needs receives the host requirements
   */
  MemoryArguments(
      Options options,
      Host host,
      boolean kvm,
      Optional<RunningHardware> arriving,
      boolean shared,
      List<HostRequirement> needs) {
    this.options = options;
    this.host = host;
    this.kvm = kvm;
    this.arriving = arriving;
    this.shared = shared;
    this.needs = needs;
    sockets = CpuArguments.sockets(options);
    cores = options.whole("cores", 1);
  }

  /** The memory properties for {@code -machine}. */
  String machine() {
    boolean whole = (shared || page().isPresent()) && nodes().isEmpty();
    return (whole ? ",memory-backend=ram0" : "")
        + (options.flag("allow-ksm", true) ? "" : ",mem-merge=off");
  }

  Optional<HugePages> pages() {
    return page().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HugePages(
                page().getAsInt() * MEBI,
                configured() / page().getAsInt(),
                options.flag("keephugepages", false)));
  }

  void add(CommandLine line) {
    List<NumaNode> nodes = nodes();
    arriving.ifPresent(hardware -> requireSame(hardware, atStart(), nodes.size()));
    long kibibytes =
        arriving
            .map(RunningHardware::memoryKibibytes)
            .orElse(atStart() * MEBI + odd() * Math.max(1, nodes.size()));
    if (Hotplug.of(options.get("hotplug")).contains(Hotplug.MEMORY)) {
      line.add("-m", "size=" + kibibytes + "k,slots=" + SLOTS + ",maxmem=" + most(kibibytes) + "k");
    } else {
      line.add("-m", "size=" + kibibytes + "k");
    }
    if (nodes.isEmpty() && !machine().contains("ram0")) {
      dimms(line);
      return;
    }
    if (nodes.isEmpty()) {
      line.add("-object", backend("ram0", kibibytes, Optional.empty()));
    }
    long odd = (kibibytes - atStart() * MEBI) / Math.max(1, nodes.size());
    for (int n = 0; n < nodes.size(); n++) {
      NumaNode node = nodes.get(n);
      line.add(
          "-object",
          backend(
              "ram-node" + n,
              node.mebibytes().orElseThrow() * (long) MEBI + odd,
              Optional.of(node)));
      line.add(
          "-numa",
          "node,nodeid="
              + n
              + String.join("", node.processors().stream().map(cpus -> ",cpus=" + cpus).toList())
              + ",memdev=ram-node"
              + n);
    }
    dimms(line);
  }

  /** Adds the memory that was hot-plugged on the migration source. */
  private void dimms(CommandLine line) {
    List<Integer> dimms =
        arriving.map(hardware -> hardware.arrangement().dimms()).orElse(List.of());
    for (int slot = 0; slot < dimms.size(); slot++) {
      line.add("-object", dimmBackend(slot, dimms.get(slot)));
      line.device("pc-dimm,id=dimm" + slot + ",memdev=mem-dimm" + slot + ",slot=" + slot);
    }
  }

  private static String dimmBackend(int slot, int mebibytes) {
    return "memory-backend-ram,id=mem-dimm" + slot + ",size=" + mebibytes + "M";
  }

  private static long most(long kibibytes) {
    long whole = (kibibytes + MEBI - 1) / MEBI * MEBI;
    return whole + ROOM_KIBIBYTES;
  }

  private long configured() {
    return options.get("memory").map(Memory::parse).orElse(Memory.DEFAULT).mebibytes();
  }

  /** The memory size without hot-plugged DIMMs. */
  private long atStart() {
    return configured()
        - arriving.stream()
            .flatMap(hardware -> hardware.arrangement().dimms().stream())
            .mapToLong(Integer::longValue)
            .sum();
  }

  private long odd() {
    boolean padded =
        !kvm && page().isEmpty() && EmulatedMemory.isPadded(host, atStart(), options.values());
    return padded ? EmulatedMemory.PADDING_KIBIBYTES : 0;
  }

  private static void requireSame(RunningHardware hardware, long mebibytes, int nodes) {
    long more = hardware.memoryKibibytes() - mebibytes * MEBI;
    if (more != 0 && more != (long) EmulatedMemory.PADDING_KIBIBYTES * Math.max(1, nodes)) {
      throw new InvalidInput(
          Message.of(
              "qemu.memory-differs",
              "the VM is running with {kibibytes} KiB of memory but is configured with {configured}: restart it before migrating it",
              hardware.memoryKibibytes(),
              mebibytes * MEBI));
    }
  }

  /** The huge page size in MiB, if huge pages are requested. */
  private OptionalInt page() {
    Optional<String> wanted = options.get("hugepages");
    if (wanted.isEmpty()) {
      return OptionalInt.empty();
    }
    int size = wanted.get().equals("1024") ? MEBI : 2;
    if (configured() % size != 0) {
      throw new InvalidInput(
          Message.of(
              "option.hugepages",
              "hugepages {wanted}: the VM's memory must be a multiple of {size} MiB",
              wanted.get(),
              size));
    }
    return OptionalInt.of(size);
  }

  private String backend(String id, long kibibytes, Optional<NumaNode> node) {
    OptionalInt page = page();
    StringBuilder text = new StringBuilder();
    text.append(shared || page.isPresent() ? "memory-backend-memfd" : "memory-backend-ram");
    text.append(",id=").append(id).append(",size=").append(kibibytes).append('k');
    text.append(shared ? ",share=on" : "");
    if (page.isPresent()) {
      int size = page.getAsInt();
      text.append(",hugetlb=on,hugetlbsize=").append(size).append("M,prealloc=on");
      String directory = "/sys/kernel/mm/hugepages/hugepages-" + size * MEBI + "kB";
      needs.add(
          new HostRequirement(
              directory,
              Message.of(
                  "start.page-size",
                  "hugepages: this host does not support pages of {size} MiB",
                  size)));
    }
    node.flatMap(NumaNode::policy)
        .ifPresent(policy -> {
          for (String range : node.get().hostNodes()) {
            text.append(",host-nodes=").append(range);
            String first = range.replaceFirst("-.*", "");
            needs.add(
                new HostRequirement(
                    "/sys/devices/system/node/node" + first,
                    Message.of(
                        "start.numa-node",
                        "numa{index}: this host has no NUMA node {node}: see 'lscpu'",
                        node.get().index(),
                        first)));
          }
          text.append(",policy=").append(policy);
        });
    return text.toString();
  }

  /** The guest's nodes with their memory; none where it sees no NUMA. */
  private List<NumaNode> nodes() {
    if (!options.flag("numa", false)) {
      return List.of();
    }
    List<NumaNode> given = NumaNode.in(options.values());
    return given.isEmpty() ? bySocket() : divided(given);
  }

  /** A node for each socket, with an equal part of the memory. */
  private List<NumaNode> bySocket() {
    List<NumaNode> nodes = new ArrayList<>();
    for (int n = 0; n < sockets; n++) {
      String processors = n * cores + (cores > 1 ? "-" + ((n + 1) * cores - 1) : "");
      nodes.add(
          new NumaNode(n, List.of(processors), OptionalInt.empty(), List.of(), Optional.empty()));
    }
    return divided(nodes);
  }

  private List<NumaNode> divided(List<NumaNode> nodes) {
    long left = atStart() - nodes.stream().mapToLong(node -> node.mebibytes().orElse(0)).sum();
    long open = nodes.stream().filter(node -> node.mebibytes().isEmpty()).count();
    if (left < open || (open == 0 && left != 0)) {
      throw new InvalidInput(
          Message.of(
              "option.numa.sum",
              "numa: the NUMA nodes have {sum} MiB in total and the VM has {memory}: the 'memory' values of numaN must add up to the VM's memory",
              (atStart() - left),
              atStart()));
    }
    int step = page().orElse(1);
    List<NumaNode> divided = new ArrayList<>();
    for (NumaNode node : nodes) {
      int part = node.mebibytes().orElse(0);
      if (node.mebibytes().isEmpty()) {
        part = (int) (open == 1 ? left : left / open / step * step);
        left -= part;
        open--;
      }
      divided.add(
          new NumaNode(
              node.index(),
              node.processors(),
              OptionalInt.of(part),
              node.hostNodes(),
              node.policy()));
    }
    return divided;
  }
}
