package org.quorate.validation.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.ha.observed.ValidationResult.ValidationCheck;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.StorageDefinition;
import org.quorate.validation.probe.TestRecords;

/** Starts, migrates, backs up and restores the test VM. */
public final class VmChecks {
  /** Each takes a round of migrations. */
  private static final int CPU_TYPES_MAX = 8;

  private final Run run;
  private final TestVm vm;

  /** The nodes on which the VM has started from each storage; filled by {@link #starts}. */
  private final Map<StorageDefinition, List<NodeName>> working = new LinkedHashMap<>();

  public VmChecks(Run run) {
    this.run = run;
    vm = new TestVm(run.calls(), run.vmid());
  }

  /**
   * @param emulating the nodes without KVM
   */
  public void starts(Set<NodeName> emulating) throws IOException, InterruptedException {
    Set<NodeName> offered = new HashSet<>();
    for (StorageDefinition storage :
        run.storages().stream().filter(StorageDefinition::holdsImages).toList()) {
      String id = storage.id().value();
      List<NodeName> started = new ArrayList<>();
      for (NodeName node : run.nodes()) {
        Run.Offer offer = run.offer(node, storage.id()).orElse(null);
        if (offer == null) {
          continue;
        }
        offered.add(node);
        if (offer.takesVolumes()) {
          start(storage.id(), node)
              .ifPresentOrElse(
                  why ->
                      run.report(
                          ValidationCheck.START.failed(
                              id, List.of(node), why.about(node.value()), seeTasks())),
                  () -> started.add(node));
        } else {
          run.report(
              offer.active() || storage.shared() // whose own check has failed
                  ? ValidationCheck.START.notTested(id, List.of(node), offer.obstacle())
                  : ValidationCheck.START.failed(
                      id,
                      List.of(node),
                      offer.obstacle().about(node.value()),
                      SharedStorageChecks.seeStatus()));
        }
      }
      working.put(storage, started);
      run.report(
          ValidationCheck.START.passed(
              id, started, Message.of("validation.started", "the test VM starts and writes")));
    }
    run.report(
        ValidationCheck.START.notTested(
            "",
            Run.without(run.nodes(), offered),
            Message.of("validation.no-image-storage", "no storage has the content type 'images'")));
    Set<NodeName> started =
        working.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    run.report(
        ValidationCheck.KVM.passed(
            "",
            Run.without(started, emulating),
            Message.of("validation.kvm", "the test VM ran with KVM")));
    run.report(
        ValidationCheck.KVM.notTested(
            "",
            started.stream().filter(emulating::contains).toList(),
            Message.of(
                "validation.emulated",
                "KVM is not available, and the node is set to emulate its guests")));
    run.report(ValidationCheck.KVM.notTested("", Run.without(run.nodes(), started), notStarted()));
  }

  /** Returns why it has failed. */
  private Optional<Message> start(StorageId storage, NodeName node)
      throws IOException, InterruptedException {
    Optional<Message> failure = Optional.empty();
    try {
      vm.create(node, storage);
      var unused = vm.start(node);
    } catch (IOException failed) {
      failure = Optional.of(ErrorText.message(failed));
    }
    vm.destroy();
    return failure;
  }

  /** The storage with which the most nodes can be tested; a shared one if that is as good. */
  private Optional<StorageDefinition> widest() {
    return working.keySet().stream()
        .filter(storage -> !nodes(storage).isEmpty())
        .max(
            Comparator.comparingInt((StorageDefinition storage) -> nodes(storage).size())
                .thenComparing(StorageDefinition::shared));
  }

  private List<NodeName> nodes(StorageDefinition storage) {
    return working.getOrDefault(storage, List.of());
  }

  /** Leaves out a storage that other checks have found faulty. */
  public void avoid(Set<String> storages) {
    working.keySet().removeIf(storage -> storages.contains(storage.id().value()));
  }

  /** A shared storage from which the VM has started on that node and on another. */
  public Optional<StorageId> sharedWith(NodeName node) {
    return working.keySet().stream()
        .filter(storage ->
            storage.shared() && nodes(storage).contains(node) && nodes(storage).size() > 1)
        .max(Comparator.comparingInt(storage -> nodes(storage).size()))
        .map(StorageDefinition::id);
  }

  /**
   * @param cpus the values of the option {@code cpu} that VMs have, the most common first; empty
   *     text for the default
   */
  public void migrations(List<String> cpus) throws IOException, InterruptedException {
    List<NodeName> ring =
        widest().map(this::nodes).filter(nodes -> nodes.size() > 1).orElse(List.of());
    run.report(
        ValidationCheck.MIGRATION.notTested(
            "",
            Run.without(run.nodes(), ring),
            run.nodes().size() < 2
                ? NetworkChecks.alone()
                : Message.of(
                    "validation.no-common-storage",
                    "it has no working storage for VMs in common with the other nodes")));
    List<String> types = cpus.isEmpty() ? List.of("") : cpus;
    for (int index = 0; index < types.size() && !ring.isEmpty(); index++) {
      String cpu = types.get(index);
      String subject = cpu.isEmpty() ? "default CPU" : cpu;
      if (index < CPU_TYPES_MAX) {
        migrate(widest().orElseThrow(), ring, cpu, subject);
        vm.destroy();
      } else {
        run.report(
            ValidationCheck.MIGRATION.notTested(
                subject,
                ring,
                Message.of(
                    "validation.many-cpus",
                    "only the {count} most common CPU types are tested",
                    CPU_TYPES_MAX)));
      }
    }
  }

  private void migrate(StorageDefinition storage, List<NodeName> ring, String cpu, String subject)
      throws IOException, InterruptedException {
    Set<NodeName> failed = new HashSet<>();
    BiConsumer<NodeName, Message> fail =
        (node, why) -> {
          failed.add(node);
          run.report(
              ValidationCheck.MIGRATION.failed(
                  subject,
                  List.of(node),
                  why,
                  Message.of(
                      "validation.remedy.migration",
                      "See the task's log. 'quorate cpu-baseline' names a CPU type that all nodes have.")));
        };
    NodeName first = null;
    for (NodeName node : ring) {
      try {
        if (first == null) {
          vm.create(node, storage.id(), cpu);
          var unused = vm.start(node);
          first = node;
        }
      } catch (IOException refused) {
        fail.accept(node, ErrorText.message(refused).about(node.value()));
        vm.destroy();
      }
    }
    if (first == null) {
      return;
    }
    List<NodeName> targets = new ArrayList<>(ring.subList(ring.indexOf(first) + 1, ring.size()));
    targets.add(first);
    Set<NodeName> visited = new HashSet<>();
    NodeName at = first;
    for (NodeName target : targets) {
      try {
        if (!target.equals(at)) {
          vm.migrate(at, target, !storage.shared());
          var unused = vm.awaitWrites(target, vm.records(target, true).last());
          visited.addAll(List.of(at, target));
        }
      } catch (IOException refused) {
        fail.accept(
            target,
            Message.of(
                "validation.migration-failed",
                "from {source} to {target}: {cause}",
                at,
                target,
                ErrorText.message(refused)));
      }
      at = vm.node().orElse(at);
    }
    vm.stop(at);
    TestRecords records = vm.records(at, false);
    List<NodeName> passed = Run.without(visited, failed);
    run.report(
        verdict(
            ValidationCheck.MIGRATION,
            subject,
            passed,
            records,
            records.boots() == 1,
            Message.of(
                "validation.migrated",
                "it migrates live while it writes, and all {count} records are there",
                records.last())));
    run.report(
        ValidationCheck.MIGRATION.notTested(
            subject, Run.without(Run.without(ring, failed), visited), NetworkChecks.alone()));
  }

  /**
   * The storage for the backup: one that keeps no chunks behind, and that all nodes have if
   * possible.
   */
  public Optional<Place> backupPlace() {
    return widest().map(this::nodes).orElse(List.of()).stream()
        .flatMap(node ->
            run.offers(node).stream()
                .filter(offer ->
                    offer.obstacle().isEmpty() && offer.storage().content().contains("backup"))
                .map(offer -> Map.entry(node, offer.storage())))
        .min(
            Comparator.comparing((Map.Entry<NodeName, StorageDefinition> one) ->
                    one.getValue().has(StorageTrait.DEDUPLICATED))
                .thenComparing(one -> !one.getValue().shared()))
        .map(one -> new Place(one.getKey(), one.getValue().id()));
  }

  /** A storage on a node. */
  public record Place(NodeName node, StorageId storage) {}

  public void backup(Optional<Place> place) throws IOException, InterruptedException {
    if (place.isEmpty()) {
      run.report(
          ValidationCheck.BACKUP.notTested(
              "",
              run.nodes(),
              widest().isEmpty()
                  ? notStarted()
                  : Message.of(
                      "validation.no-backup-storage",
                      "no storage with free space has the content type 'backup'")));
      return;
    }
    NodeName node = place.get().node();
    StorageId target = place.get().storage();
    StorageId disks = widest().orElseThrow().id();
    try {
      vm.create(node, disks);
      int before = vm.start(node).last();
      // The hook script of vzdump.conf is meant for real backups.
      vm.task(
          false,
          node,
          "/vzdump",
          Map.of(
              "vmid",
              run.vmid().toString(),
              "storage",
              target.value(),
              "mode",
              "snapshot",
              "remove",
              "0",
              "protected",
              "0",
              "script",
              "/bin/true"));
      vm.destroy();
      String archive =
          vm.backups(node, target).stream()
              .findFirst()
              .orElseThrow(() ->
                  new ExplainedIOException(
                      Message.of(
                          "validation.backup-absent", "the storage does not list the backup")));
      vm.task(
          false,
          node,
          "/qemu",
          Map.of("vmid", run.vmid().toString(), "archive", archive, "storage", disks.value()));
      TestRecords records = vm.records(node, false);
      run.report(
          verdict(
              ValidationCheck.BACKUP,
              target.value(),
              List.of(node),
              records,
              records.last() >= before,
              Message.of(
                  "validation.restored",
                  "it is backed up while it writes, and all {count} records are restored",
                  records.last())));
    } catch (IOException failed) {
      run.report(
          ValidationCheck.BACKUP.failed(
              target.value(),
              List.of(node),
              ErrorText.message(failed).about(node.value()),
              seeTasks()));
    }
    vm.destroy();
  }

  /**
   * @param complete whether the records end as they should
   */
  static ValidationResult verdict(
      ValidationCheck check,
      String subject,
      List<NodeName> nodes,
      TestRecords records,
      boolean complete,
      Message success) {
    if (complete && records.damaged() == 0 && !records.foreign()) {
      return check.passed(subject, nodes, success);
    }
    return check.failed(
        subject,
        nodes,
        records.foreign()
            ? Message.of(
                "validation.foreign-write",
                "two instances of the test VM have written to its disk at the same time")
            : records.damaged() > 0
                ? Message.of(
                    "validation.records-lost",
                    "{damaged} of the {count} records that the test VM has written are missing or damaged",
                    records.damaged(),
                    records.last())
                : Message.of(
                    "validation.records-incomplete",
                    "the test VM has lost its memory or its last records"),
        Message.of(
            "validation.remedy.records",
            "Do not entrust guests to this storage and these nodes until the cause is found: check the storage's caches and the fencing, and report it with 'quorate validate report'."));
  }

  static Message seeTasks() {
    return Message.of(
        "validation.remedy.task",
        "See the log of the failed task on that node: 'pvenode task list --errors 1'.");
  }

  private static Message notStarted() {
    return Message.of("validation.not-started", "the test VM has not started");
  }
}
