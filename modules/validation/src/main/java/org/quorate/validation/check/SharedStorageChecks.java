package org.quorate.validation.check;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.observed.StorageComparison;
import org.quorate.ha.observed.ValidationResult.ValidationCheck;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.node.SharedIdentities;
import org.quorate.validation.probe.ProbeRequest;

/** Tests that each shared storage is one and the same, and behaves so, with a volume of its own. */
public record SharedStorageChecks(
    Run run, SharedIdentities identities, Supplier<Map<NodeName, NodeObservation>> observations) {
  /** HA lets a held guest's writes drain for a few seconds only. */
  private static final long FLUSH_MICROS_MAX = 1_000_000;

  /** The surveys of all nodes need two rounds for a new storage. */
  private static final int SURVEY_POLLS = 35;

  public void all() throws IOException, InterruptedException {
    List<StorageDefinition> shared =
        run.storages().stream().filter(StorageDefinition::shared).toList();
    for (StorageDefinition storage : shared) {
      String id = storage.id().value();
      List<NodeName> users = run.users(storage.id());
      for (NodeName node : Run.without(nodesWith(storage), users)) {
        Run.Offer offer = run.offer(node, storage.id()).orElseThrow();
        Message reason =
            offer.obstacle().isEmpty()
                ? Message.of("validation.no-images", "the storage holds no disk images of VMs")
                : offer.obstacle();
        run.report(
            offer.active()
                ? ValidationCheck.SHARED_WRITE.notTested(id, List.of(node), reason)
                : ValidationCheck.SHARED_WRITE.failed(
                    id, List.of(node), reason.about(node.value()), seeStatus()));
      }
      if (!users.isEmpty()) {
        withVolume(storage, users);
      }
    }
    int polls = 0;
    for (StorageDefinition storage : shared) {
      while (polls < SURVEY_POLLS && isBeingSurveyed(storage)) {
        polls++;
        Thread.sleep(Duration.ofSeconds(1));
      }
      compare(storage);
    }
  }

  private List<NodeName> nodesWith(StorageDefinition storage) {
    return run.nodes().stream().filter(node -> run.offer(node, storage.id()).isPresent()).toList();
  }

  private boolean isBeingSurveyed(StorageDefinition storage) {
    Map<NodeName, NodeObservation> seen = observations.get();
    StorageComparison comparison = StorageComparison.of(storage.id().value(), seen);
    return nodesWith(storage).size() > 1
        && (nodesWith(storage).stream()
                .anyMatch(node ->
                    !seen.containsKey(node)
                        || !seen.get(node)
                            .fingerprints()
                            .containsKey(NodeObservation.storageKey(storage.id().value())))
            || (comparison.values().size() > 1 && comparison.deviants().isEmpty()));
  }

  private void compare(StorageDefinition storage) {
    String id = storage.id().value();
    List<NodeName> nodes = nodesWith(storage);
    if (nodes.size() < 2) {
      run.report(ValidationCheck.SAME_STORAGE.notTested(id, nodes, NetworkChecks.alone()));
      return;
    }
    StorageComparison comparison = StorageComparison.of(id, observations.get());
    List<NodeName> deviants = comparison.deviants().stream().filter(nodes::contains).toList();
    run.report(
        ValidationCheck.SAME_STORAGE.failed(
            id,
            deviants,
            Message.of(
                "validation.other-storage",
                "what {nodes} {nodes|has|have} under that name is not what the other nodes have",
                deviants),
            sameStorage()));
    List<NodeName> rest = Run.without(nodes, deviants);
    Function<NodeName, Optional<String>> identity =
        node ->
            Optional.ofNullable(comparison.identities().get(node))
                .map(NodeObservation.Identity::value);
    List<NodeName> same =
        rest.stream()
            .filter(node ->
                identity.apply(node).isPresent()
                    && rest.stream().map(identity).filter(identity.apply(node)::equals).count() > 1)
            .toList();
    run.report(
        ValidationCheck.SAME_STORAGE.passed(
            id, same, Message.of("validation.same-storage", "it is the same on these nodes")));
    run.report(
        ValidationCheck.SAME_STORAGE.notTested(
            id,
            Run.without(rest, same),
            Message.of(
                "validation.no-identity",
                "no identity of the storage could be read and compared")));
  }

  private void withVolume(StorageDefinition storage, List<NodeName> users)
      throws IOException, InterruptedException {
    String id = storage.id().value();
    // A node with another storage would make all the others look wrong.
    Set<NodeName> deviants = StorageComparison.of(id, observations.get()).deviants();
    NodeName creator = Run.without(users, deviants).stream().findFirst().orElse(users.getFirst());
    Run.Answer<ProbeRequest.NewVolume> created =
        run.attempt(creator, new ProbeRequest.Allocate(storage.id(), false));
    if (created.value().isEmpty()) {
      run.report(
          ValidationCheck.SHARED_WRITE.failed(
              id, List.of(creator), created.failure().about(creator.value()), seeStatus()));
      run.report(
          ValidationCheck.SHARED_WRITE.notTested(
              id,
              Run.without(users, List.of(creator)),
              Message.of("validation.no-volume", "no test volume could be created")));
      return;
    }
    String volume = created.value().get().id();
    List<NodeName> sharing = exchange(id, volume, creator, users);
    locks(storage, volume, sharing);
    var unlocked = run.ask(users, _ -> new ProbeRequest.Release(List.of()));
    var freedAtTheEndOtherwise =
        run.attempt(creator, new ProbeRequest.Release(List.of(storage.id())));
  }

  /** Returns the nodes that have read each other's writes. */
  private List<NodeName> exchange(String id, String volume, NodeName creator, List<NodeName> users)
      throws InterruptedException {
    var nowInAnyCache = run.ask(users, _ -> new ProbeRequest.Read(volume, users.size()));
    Map<NodeName, Long> micros = new TreeMap<>();
    for (NodeName node : users) {
      Run.Answer<ProbeRequest.Amount> written =
          run.attempt(node, new ProbeRequest.Write(volume, users.indexOf(node)));
      written
          .value()
          .ifPresentOrElse(
              time -> micros.put(node, time.value()),
              () ->
                  run.report(
                      ValidationCheck.SHARED_WRITE.failed(
                          id,
                          List.of(node),
                          Message.of(
                              "validation.cannot-write",
                              "{node} cannot write to the volume that {creator} has created: {cause}",
                              node,
                              creator,
                              written.failure()),
                          sameStorage())));
    }
    flushes(id, micros);
    List<NodeName> writers = List.copyOf(micros.keySet());
    if (writers.size() < 2) {
      run.report(ValidationCheck.SHARED_WRITE.notTested(id, writers, NetworkChecks.alone()));
      return List.of();
    }
    List<NodeName> sharing = new ArrayList<>();
    for (Run.Answer<ProbeRequest.Regions> read :
        run.ask(writers, _ -> new ProbeRequest.Read(volume, users.size()))) {
      List<Integer> seen = read.value().map(ProbeRequest.Regions::numbers).orElse(List.of());
      List<NodeName> unseen =
          writers.stream().filter(writer -> !seen.contains(users.indexOf(writer))).toList();
      if (unseen.isEmpty()) {
        sharing.add(read.node());
      } else {
        run.report(
            ValidationCheck.SHARED_WRITE.failed(
                id,
                List.of(read.node()),
                Message.of(
                        "validation.write-unseen",
                        "{node} does not read what {writers} {writers|has|have} written and flushed",
                        read.node(),
                        unseen)
                    .then(": ", read.failure()),
                Message.of(
                    "validation.remedy.write-unseen",
                    "Check that the nodes use one storage and not copies of it, and that no cache on a node delays or hides writes.")));
      }
    }
    run.report(
        ValidationCheck.SHARED_WRITE.passed(
            id,
            sharing,
            Message.of("validation.writes-seen", "each node reads what the others have flushed")));
    return sharing;
  }

  private void flushes(String id, Map<NodeName, Long> micros) {
    Map<Boolean, List<NodeName>> slow =
        micros.keySet().stream()
            .collect(
                Collectors.partitioningBy(
                    node -> micros.getOrDefault(node, 0L) > FLUSH_MICROS_MAX));
    slow.forEach((tooSlow, nodes) -> {
      long longest =
          nodes.stream().mapToLong(node -> micros.getOrDefault(node, 0L)).max().orElse(0);
      Message time =
          Message.of(
              "validation.flush",
              "the median of the flushed writes is up to {time} ms on {nodes}",
              PathVerdicts.milliseconds(longest),
              nodes);
      run.report(
          tooSlow
              ? ValidationCheck.FLUSH.failed(
                  id,
                  nodes,
                  time,
                  Message.of(
                      "validation.remedy.flush",
                      "Check the load and the write cache of the storage, and the network to it: a flush should take far less than a second."))
              : ValidationCheck.FLUSH.passed(id, nodes, time));
    });
  }

  /**
   * One node after the other holds the lock until two agree, so that a faulty holder is not
   * believed.
   */
  private void locks(StorageDefinition storage, String volume, List<NodeName> nodes)
      throws IOException, InterruptedException {
    String id = storage.id().value();
    if (nodes.size() < 2 || !identities.hasLocks(storage)) {
      run.report(
          ValidationCheck.IMAGE_LOCK.notTested(
              id,
              nodes,
              nodes.size() < 2
                  ? NetworkChecks.alone()
                  : Message.of(
                      "validation.no-locks",
                      "this type of storage has no image locks between nodes")));
      return;
    }
    Set<NodeName> working = new TreeSet<>();
    for (NodeName holder : nodes) {
      if (working.isEmpty()
          && run.attempt(holder, new ProbeRequest.Lock(volume, true)).value().isPresent()) {
        run
            .ask(Run.without(nodes, List.of(holder)), _ -> new ProbeRequest.Lock(volume, false))
            .stream()
            .filter(answer -> answer.value().filter(ProbeRequest.Truth::value).isPresent())
            .forEach(answer -> working.addAll(List.of(holder, answer.node())));
        var unlocked = run.attempt(holder, new ProbeRequest.Release(List.of()));
      }
    }
    List<NodeName> failing = Run.without(nodes, working);
    run.report(
        ValidationCheck.IMAGE_LOCK.failed(
            id,
            failing,
            Message.of(
                "validation.lock-unseen",
                "the image locks of other nodes are not seen on {nodes}, so QEMU there would open a disk that is in use",
                failing),
            Message.of(
                "validation.remedy.lock",
                "Mount it with locking: for NFS, use version 4 and neither 'nolock' nor 'local_lock'.")));
    run.report(
        ValidationCheck.IMAGE_LOCK.passed(
            id,
            working,
            Message.of("validation.locks-work", "a lock on one node is seen on the others")));
  }

  private static Message sameStorage() {
    return Message.of(
        "validation.remedy.same-storage",
        "Mount or connect the same storage on all nodes, writable. If it is local, remove 'shared' from its definition.");
  }

  static Message seeStatus() {
    return Message.of(
        "validation.remedy.storage",
        "See 'pvesm status' on that node. If the node should not use the storage, set 'nodes' in its definition.");
  }
}
