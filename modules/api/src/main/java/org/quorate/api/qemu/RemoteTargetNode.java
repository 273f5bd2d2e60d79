package org.quorate.api.qemu;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.guests.ObstacleAnswer;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.moving.Migration;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.nodes.Arrival;
import org.quorate.migration.nodes.ChangedChunks;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.FoundVolume;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;
import org.quorate.storage.VolumeId;
import org.quorate.vm.qemu.CpuFlags;
import org.quorate.vm.qemu.RunningHardware;

/** The client for another node's {@link MigrationTargetMethods}, called as root. */
final class RemoteTargetNode implements TargetNode {
  private static final int NO_SUCH_METHOD = 501;

  /** The request was not sent. */
  private static final int CONNECT_FAILED = 595;

  /** The request was sent, but no response arrived. */
  private static final int ANSWER_FAILED = 596;

  /** Parameters that a migration can do without. */
  private static final List<String> DISPENSABLE =
      List.of(
          MigrationTargetMethods.ENCRYPTED,
          MigrationTargetMethods.MULTIFD,
          MigrationTargetMethods.EJECTED,
          MigrationTargetMethods.CONFIRMS);

  private final NodeName node;
  private final NodeForwarder others;

  RemoteTargetNode(NodeName node, NodeForwarder others) {
    this.node = node;
    this.others = others;
  }

  @Override
  public Set<String> cpuFlags() throws IOException {
    Object info = call(Verb.GET, "/nodes/" + node + "/status", Map.of()).get("cpuinfo");
    Object flags = info instanceof Map<?, ?> cpu ? cpu.get("flags") : null;
    return flags instanceof String line && !line.isBlank() ? CpuFlags.words(line) : Set.of();
  }

  @Override
  public List<Message> obstacles(VmId vmid, boolean running) throws IOException {
    String url = "/nodes/" + node + "/qemu/" + vmid + "/quorate/obstacles";
    try {
      return missing(call(Verb.GET, url, Map.of("running", running ? "1" : "0")));
    } catch (Refused failed) {

      throw new ExplainedIOException(ErrorText.message(failed), failed);
    }
  }

  @Override
  public Optional<List<Message>> arrivalObstacles(VmId vmid, Arrival arrival) throws IOException {
    Map<String, String> parameters = arrival.hardware().parameters();
    arrival.network().ifPresent(cidr -> parameters.put("network", cidr));
    if (!arrival.needsFreeMemory()) {
      parameters.put("running", "0");
    }
    if (!arrival.copied().isEmpty()) {
      parameters.put("copied", String.join(",", new TreeSet<>(arrival.copied())));
    }
    String url = "/nodes/" + node + "/qemu/" + vmid + "/quorate/obstacles";
    try {
      return Optional.of(missing(call(Verb.GET, url, parameters)));
    } catch (Refused no) {
      if (no.getCause() instanceof ApiException refusal
          && (refusal.status() == NO_SUCH_METHOD
              || refusal.errors().keySet().stream().anyMatch(parameters::containsKey))) {
        return Optional.empty(); // release 0.3.0 knows none of the parameters
      }
      throw no;
    }
  }

  private List<Message> missing(Map<?, ?> answer) throws IOException {
    if (answer.get("missing") instanceof List<?>) {
      return JsonData.read(answer, MigrateMethods.UnmetRequirements.class).missing();
    }
    throw new ExplainedIOException(
        Message.of(
            "migration.requirements-unknown",
            "node '{node}' did not report what it lacks for the VM",
            node));
  }

  @Override
  public Set<String> machineTypes() throws IOException {
    Set<String> types = new TreeSet<>();
    try {
      if (answer(Verb.GET, "/nodes/" + node + "/capabilities/qemu/machines", Map.of())
          instanceof List<?> rows) {
        for (Object row : rows) {
          if (row instanceof Map<?, ?> machine && machine.get("id") instanceof String id) {
            types.add(id);
          }
        }
      }
    } catch (Refused unknown) {
      return Set.of();
    }
    return types;
  }

  @Override
  public List<StartObstacle> startObstacles(VmId vmid) throws IOException {
    String url = "/nodes/" + node + "/qemu/" + vmid + "/start-check";
    Object answer;
    try {
      answer = call(Verb.GET, url, Map.of());
    } catch (Refused failed) {
      throw new Refused(
          Message.of(
              "migration.target-disks-unknown",
              "cannot query node '{node}' for the disks of VM {vmid}: {cause}",
              node,
              vmid,
              ErrorText.message(failed)),
          failed);
    }
    return ObstacleAnswer.read(node, answer);
  }

  @Override
  public Optional<FoundVolume> findVolume(VmId vmid, VolumeId volume) throws IOException {
    String url = "/nodes/" + node + "/qemu/" + vmid + "/quorate/volume";
    Map<?, ?> answer = call(Verb.GET, url, Map.of("volume", volume.toString()));
    return JsonData.read(answer, TargetVolume.class).found();
  }

  @Override
  public StreamAddress prepare(Migration migration, RunningHardware hardware, StreamOptions options)
      throws IOException {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("source", migration.source().value());
    parameters.putAll(hardware.parameters());
    options.network().ifPresent(cidr -> parameters.put("network", cidr));
    if (options.compressed()) {
      parameters.put("compressed", "1");
    }
    if (options.postCopy()) {
      parameters.put("post-copy", "1");
    }
    if (!options.encrypted()) {
      parameters.put(MigrationTargetMethods.ENCRYPTED, "0");
    }
    if (options.paused()) {
      parameters.put("paused", "1");
    }
    if (options.multifd()) {
      parameters.put(MigrationTargetMethods.MULTIFD, "1");
    }
    Map<?, ?> answer = offer("", migration, parameters);
    try {
      return new StreamAddress(
          String.valueOf(answer.get("address")),
          Integer.parseInt(String.valueOf(answer.get("port"))),
          !Flag.isOff(String.valueOf(answer.get(MigrationTargetMethods.ENCRYPTED))),
          Flag.isOn(String.valueOf(answer.get(MigrationTargetMethods.MULTIFD))));
    } catch (InvalidInput | NumberFormatException wrong) {
      throw new IOException(
          "invalid response from node '" + node + "': " + ErrorText.describe(wrong), wrong);
    }
  }

  /**
   * A node of 0.3.0 or earlier refuses parameters that it does not know. It is asked again without
   * them, and then encrypts, uses one connection, inserts all CD images and awaits no confirmation.
   */
  private Map<?, ?> offer(String path, Migration migration, Map<String, String> parameters)
      throws IOException {
    try {
      return ask(Verb.POST, path, migration, parameters);
    } catch (Refused no) {
      Map<String, String> known = new LinkedHashMap<>(parameters);
      if (no.getCause() instanceof ApiException refusal) {
        DISPENSABLE.stream().filter(refusal.errors()::containsKey).forEach(known::remove);
      }
      if (known.size() == parameters.size()) {
        throw no;
      }
      return offer(path, migration, known);
    }
  }

  @Override
  public void allocateDisks(Migration migration, SortedMap<String, DiskRequest> rooms)
      throws IOException {
    if (!rooms.isEmpty()) {
      Map<String, String> parameters = new LinkedHashMap<>();
      parameters.put("source", migration.source().value());
      parameters.put("disks", joined(rooms, room -> Optional.of(Long.toString(room.bytes()))));
      String storages = joined(rooms, room -> room.storage().map(StorageId::value));
      if (!storages.isEmpty()) {
        parameters.put("storages", storages);
      }
      parameters.put(MigrationTargetMethods.CONFIRMS, "1");
      var unused = offer("/disks", migration, parameters);
    }
  }

  @Override
  public void confirmDisks(Migration migration) throws IOException {
    try {
      var unused =
          ask(Verb.POST, "/confirm", migration, Map.of("source", migration.source().value()));
    } catch (Refused no) { // 0.3.0 keeps no such record
      if (!(no.getCause() instanceof ApiException refusal && refusal.status() == NO_SUCH_METHOD)) {
        throw no;
      }
    }
  }

  private static String joined(
      SortedMap<String, DiskRequest> rooms, Function<DiskRequest, Optional<String>> part) {
    return rooms.entrySet().stream()
        .flatMap(disk -> part.apply(disk.getValue()).map(one -> disk.getKey() + "=" + one).stream())
        .collect(Collectors.joining(","));
  }

  @Override
  public int openDisks(Migration migration, Optional<String> network) throws IOException {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("source", migration.source().value());
    network.ifPresent(cidr -> parameters.put("network", cidr));
    Map<?, ?> answer = ask(Verb.POST, "/open", migration, parameters);
    if (answer.get("port") instanceof Number port) {
      return port.intValue();
    }
    throw new ExplainedIOException(
        Message.of(
            "migration.unexpected-response", "unexpected response from node '{node}'", node));
  }

  @Override
  public Set<String> zeroedDisks(Migration migration) throws IOException {
    Map<String, String> source = Map.of("source", migration.source().value());
    try {
      return ask(Verb.GET, "/zeroed", migration, source).get("disks") instanceof List<?> keys
          ? keys.stream().map(String::valueOf).collect(Collectors.toSet())
          : Set.of();
    } catch (Refused unknown) {
      return Set.of(); // zeros are written
    }
  }

  @Override
  public void trackWrites(Migration migration, List<String> drives) throws IOException {
    var unused = ask(Verb.POST, "/bitmaps", migration, Map.of("disks", String.join(",", drives)));
  }

  @Override
  public void adoptBitmaps(Migration migration, String drive, ChangedChunks changes)
      throws IOException {
    var unused =
        ask(Verb.PUT, "/bitmaps", migration, Map.of("disk", drive, "bitmaps", changes.text()));
  }

  @Override
  public void adoptConnections(Migration migration, List<String> connections) throws IOException {
    var unused =
        ask(Verb.POST, "/connections", migration, Map.of("entries", String.join(",", connections)));
  }

  @Override
  public void tell(Migration migration) throws IOException {
    var unused = ask(Verb.PUT, "", migration, Map.of());
  }

  @Override
  public Resumption resume(Migration migration) throws IOException {
    Object state = ask(Verb.POST, "/resume", migration, Map.of()).get("state");
    for (Resumption resumption : Resumption.values()) {
      if (MigrationTargetMethods.word(resumption).equals(state)) {
        return resumption;
      }
    }
    throw new ExplainedIOException(
        Message.of(
            "migration.unexpected-response", "unexpected response from node '{node}'", node));
  }

  @Override
  public boolean drop(Migration migration) throws IOException {
    Object gone = ask(Verb.DELETE, "", migration, Map.of()).get("gone");
    return Flag.parse(String.valueOf(gone))
        .orElseThrow(() ->
            new ExplainedIOException(
                Message.of(
                    "migration.unexpected-response",
                    "unexpected response from node '{node}'",
                    node)));
  }

  private Map<?, ?> ask(Verb verb, String path, Migration migration, Map<String, String> more)
      throws IOException {
    Map<String, String> parameters = new LinkedHashMap<>(more);
    parameters.put("id", migration.id().value());
    return call(
        verb, "/nodes/" + node + "/qemu/" + migration.vmid() + "/incoming" + path, parameters);
  }

  private Map<?, ?> call(Verb verb, String url, Map<String, String> parameters) throws IOException {
    return answer(verb, url, parameters) instanceof Map<?, ?> map ? map : Map.of();
  }

  private @Nullable Object answer(Verb verb, String url, Map<String, String> parameters)
      throws IOException {
    try {
      return others.ask(node, new Request(verb, url, parameters, Caller.LOCAL_ROOT));
    } catch (ApiException failed) {
      switch (failed.status()) {
        case CONNECT_FAILED, MigrationTargetMethods.NOT_YET ->
            throw new Unreachable(failed.message());
        case ANSWER_FAILED -> throw new ExplainedIOException(failed.message(), failed);
        default -> throw new Refused(failed.message(), failed);
      }
    }
  }
}
