package org.quorate.guest.lxc.migration;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.nodes.VolumeRequest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.VolumeId;

/**
 * The target's journal record of a container's migration.
 *
 * @param complete whether all copies are durable, so that the source may hand the container over
 */
public record Arrival(Migration migration, List<Copy> copies, boolean complete) {
  private static final String COMPLETE = "complete";

  /** The subject is the container's ID. */
  public static final OperationKind KIND =
      OperationKind.persistent("container-arrival", "receiving", COMPLETE)
          .retriedEvery(Duration.ofSeconds(5));

  /**
   * One volume.
   *
   * @param temporary its name until the container has arrived, so that an incomplete copy is never
   *     mistaken for the container's volume
   * @param end its name afterwards
   */
  public record Copy(VolumeRequest request, VolumeId temporary, VolumeId end) {
    static Copy parse(String line) {
      String[] words = line.split(" ", 3);
      if (words.length < 3) {
        throw new InvalidInput(
            Message.of(
                "ct.migration.record",
                "invalid volume in a migration record: {line}",
                Quoted.of(line)));
      }
      return new Copy(
          VolumeRequest.parse(words[2]), VolumeId.parse(words[0]), VolumeId.parse(words[1]));
    }

    @Override
    public String toString() {
      return temporary + " " + end + " " + request;
    }
  }

  public Arrival {
    copies = List.copyOf(copies);
  }

  static Arrival of(Operation operation) {
    return new Arrival(
        new Migration(
            VmId.parse(operation.subject()),
            new MigrationId(operation.detail("id")),
            new NodeName(operation.detail("node"))),
        operation.detail("volumes").lines().map(Copy::parse).toList(),
        operation.phase().equals(COMPLETE));
  }

  public Operation toOperation() {
    Operation operation =
        KIND.of(migration.vmid().toString())
            .with("id", migration.id())
            .with("node", migration.source())
            .with("volumes", copies.stream().map(Copy::toString).collect(Collectors.joining("\n")))
            .withAllocated(copies.stream().map(Copy::temporary).toList());
    return complete ? operation.inPhase(COMPLETE) : operation;
  }

  /** The configuration with the copies in place of their sources, in all of its sections. */
  ContainerConfig adoptedBy(ContainerConfig config) {
    ContainerConfig changed = config;
    for (Map.Entry<String, String> option : renamed(config.values()).entrySet()) {
      changed = changed.with(option.getKey(), option.getValue());
    }
    for (Map.Entry<String, String> option : renamed(config.pending().values()).entrySet()) {
      changed = changed.withPending(changed.pending().with(option.getKey(), option.getValue()));
    }
    for (String snapshot : config.snapshots()) {
      for (Map.Entry<String, String> option :
          renamed(config.snapshot(snapshot).orElseThrow()).entrySet()) {
        changed = changed.withSnapshotOption(snapshot, option.getKey(), option.getValue());
      }
    }
    return changed;
  }

  private Map<String, String> renamed(Map<String, String> values) {
    Map<String, String> changed = new TreeMap<>();
    ContainerConfig.volumesIn(values)
        .forEach(
            (key, volume) -> {
              for (Copy copy : copies) {
                if (volume.isSameAs(copy.request().volume()) && !volume.equals(copy.end())) {
                  changed.put(
                      key,
                      values
                          .getOrDefault(key, "")
                          .replace(volume.toString(), copy.end().toString()));
                }
              }
            });
    return changed;
  }
}
