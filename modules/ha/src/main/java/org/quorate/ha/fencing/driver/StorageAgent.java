package org.quorate.ha.fencing.driver;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.fencing.storage.StorageFence;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;

/** Fences a lost node at the storage, as a fence agent does by cutting its power. */
public final class StorageAgent {
  /** Ceph's blocklist; the disks are images. */
  public static final String CEPH = "ceph";

  /** SCSI reservations; the disks are whole storages. */
  public static final String SCSI = "scsi";

  /** A placeholder for the agent's program name. */
  public static final String AGENT = "storage";

  /** Ranks after all power switches, which let the node come back in a clean state. */
  private static final int LAST = Integer.MAX_VALUE;

  private static final String NODE = "node";

  /**
   * A disk that a guest writes to.
   *
   * @param fence the storage fencing method: {@link #CEPH} or {@link #SCSI}
   * @param name the disk's name for that method; empty for a guest without a disk
   */
  public record Disk(String fence, String name) {}

  private final Map<String, StorageFence> fences;

  /**
   * The methods that were blocking this host at the last check; replaced by each {@link #prepare}.
   */
  private volatile Set<String> refusing = Set.of();

  /**
   * @param fences by their names
   */
  public StorageAgent(Map<String, StorageFence> fences) {
    this.fences = Map.copyOf(fences);
  }

  /**
   * The switches for a lost node; all of them must fence it.
   *
   * @param disks of its guests
   */
  public static List<FenceSwitch> of(NodeName node, Set<Disk> disks) {
    SortedMap<String, Set<String>> names = new TreeMap<>();
    disks.forEach(
        disk -> names.computeIfAbsent(disk.fence(), same -> new TreeSet<>()).add(disk.name()));
    List<FenceSwitch> switches = new ArrayList<>();
    names.forEach((fence, its) ->
        switches.add(
            new FenceSwitch(
                fence, AGENT, Map.of(NODE, node.value(), "disks", String.join(" ", its)), LAST)));
    return switches;
  }

  /** The storage programs have their own timeouts; cancelling does not undo their effects. */
  AgentRunner.Running start(FenceSwitch device, FenceAction action, Consumer<AgentResult> end) {
    var unused =
        Thread.ofVirtual()
            .name("fence " + device.name() + " " + action)
            .start(() -> end.accept(run(device, action)));
    return () -> {};
  }

  private AgentResult run(FenceSwitch device, FenceAction action) {
    long began = System.nanoTime();
    String node = device.options().getOrDefault(NODE, "");
    AgentOutcome said = AgentOutcome.UNKNOWN;
    String detail = "";
    try {
      StorageFence fence = fence(device.name());
      switch (action) {
        case OFF -> {
          Set<String> disks =
              new TreeSet<>(List.of(device.options().getOrDefault("disks", "").split(" ", -1)));
          disks.remove("");
          fence.refuse(node, disks);
          said = AgentOutcome.OFF;
        }
        case ON ->
            detail = "storage fencing cannot power a node on: that requires a power fence device";
        case STATUS -> said = fence.refuses(node) ? AgentOutcome.OFF : AgentOutcome.ON;
      }
    } catch (IOException | RuntimeException failed) {
      detail = ErrorText.describe(failed);
    }
    return new AgentResult(said, detail, Duration.ofNanos(System.nanoTime() - began));
  }

  private StorageFence fence(String name) throws IOException {
    StorageFence fence = fences.get(name);
    if (fence == null) {
      throw new IOException(
          "this host has no storage that supports the fencing method '" + name + "'");
    }
    return fence;
  }

  /**
   * See {@link StorageFence#prepare}; may take long.
   *
   * @throws IOException only after all storages were tried
   */
  void prepare() throws IOException {
    Set<String> refused = new TreeSet<>();
    IOException problem = null;
    for (Map.Entry<String, StorageFence> fence : fences.entrySet()) {
      try {
        if (!fence.getValue().prepare()) {
          refused.add(fence.getKey());
        }
      } catch (IOException unknown) {
        problem = unknown;
      } catch (InvalidInput wrong) {
        problem = new IOException(ErrorText.describe(wrong), wrong);
      }
    }
    refusing = Set.copyOf(refused);
    if (problem != null) {
      throw problem;
    }
  }

  Set<String> refusing() {
    return refusing;
  }

  boolean refusesThisHost(Set<String> names) throws IOException {
    for (String name : names) {
      if (fence(name).refusesThisHost()) {
        return true;
      }
    }
    refusing = Set.of();
    return false;
  }

  void readmitThisHost(Set<String> names) throws IOException {
    for (String name : names) {
      fence(name).readmitThisHost();
    }
    refusing = Set.of();
  }
}
