package org.quorate.validation;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.observed.Subject;
import org.quorate.ha.observed.Subjects;
import org.quorate.ha.observed.ValidationFiles;
import org.quorate.ha.observed.ValidationReport;
import org.quorate.ha.observed.ValidationReport.NodeHardware;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.ha.observed.ValidationResult.ValidationCheck;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Sites;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.node.SharedIdentities;
import org.quorate.tree.JsonFile;
import org.quorate.tree.Tree;
import org.quorate.validation.check.FailoverCheck;
import org.quorate.validation.check.NetworkChecks;
import org.quorate.validation.check.Run;
import org.quorate.validation.check.SharedStorageChecks;
import org.quorate.validation.check.VmChecks;
import org.quorate.validation.probe.ProbeRequest;

/** One validation, from the first question to the nodes to its report. */
final class ValidationRun {
  /** For the node of a drill to boot, before the cleanup is left to the periodic job. */
  private static final Duration REBOOT = Duration.ofMinutes(1);

  private final Validation.Parts parts;
  private final VmId vmid;
  private final Progress log;
  private final List<ValidationResult> results = new ArrayList<>();

  /** Replaced before each step that creates more. */
  private RunRecord record;

  ValidationRun(Validation.Parts parts, VmId vmid, RunRecord record, Progress log) {
    this.parts = parts;
    this.vmid = vmid;
    this.record = record;
    this.log = log;
  }

  /** Stores no report unless it gets to the end. */
  void run(Optional<NodeName> failover) throws IOException, InterruptedException {
    Instant began = parts.clock().instant();
    Subjects subjects = subjects();
    List<NodeHardware> hardware;
    try {
      hardware = hardware(subjects);
      check(subjects, hardware, failover);
    } catch (IOException failed) {
      requireOnline(failover);
      throw failed;
    } finally {
      Uninterruptible.run(() -> cleanUp(subjects.nodes(), failover.isPresent()));
    }
    store(began, hardware, failover);
  }

  /**
   * The checks would blame the other nodes for the failure of one.
   *
   * @param spared the node of a drill
   */
  private void requireOnline(Optional<NodeName> spared) throws IOException {
    Collection<NodeName> online = subjects().online();
    for (String name : record.storages().keySet()) {
      NodeName node = new NodeName(name);
      if (!online.contains(node) && !spared.equals(Optional.of(node))) {
        throw new ExplainedIOException(
            Message.of(
                "validation.node-lost",
                "{node} has left the cluster during the validation, so no result is kept: run it again",
                node));
      }
    }
  }

  private Subjects subjects() throws IOException {
    return Subjects.read(parts.files(), parts.cluster());
  }

  private Tree tree() {
    return parts.files().tree();
  }

  /** Of the nodes that can take part. */
  private List<NodeHardware> hardware(Subjects subjects) {
    List<NodeHardware> answers = new ArrayList<>();
    for (NodeName node : subjects.nodes()) {
      try {
        if (!subjects.online().contains(node)) {
          throw new ExplainedIOException(Message.of("validation.offline", "the node is offline"));
        }
        answers.add(parts.calls().probe(node, vmid, new ProbeRequest.Models()));
      } catch (IOException silent) {
        add(
            ValidationCheck.START.notTested(
                "",
                List.of(node),
                Message.of(
                    "validation.node-left-out",
                    "{node} is left out of all checks: {cause}",
                    node,
                    ErrorText.message(silent))));
      }
    }
    return answers;
  }

  private void check(Subjects subjects, List<NodeHardware> hardware, Optional<NodeName> failover)
      throws IOException, InterruptedException {
    List<NodeName> nodes = hardware.stream().map(NodeHardware::node).toList();
    Map<NodeName, List<Run.Offer>> offers = new HashMap<>();
    Map<String, List<StorageId>> used = new TreeMap<>();
    for (NodeName node : nodes) {
      List<Run.Offer> own = offers(node);
      offers.put(node, own);
      used.put(
          node.value(),
          own.stream().filter(Run.Offer::takesVolumes).map(offer -> offer.storage().id()).toList());
    }
    update(new RunRecord(record.node(), false, used, Optional.empty()));
    Run run = new Run(vmid, nodes, offers, parts.calls(), this::add);

    log.line("Testing the networks");
    NetworkChecks networks =
        new NetworkChecks(run, subjects, Sites.parse(tree().read(Sites.PATH).orElse("")));
    networks.hostNetworks();
    networks.guestNetworks();
    log.line("Testing the shared storages");
    new SharedStorageChecks(
            run,
            new SharedIdentities(parts.storages()),
            () -> NodeObservation.of(subjects.nodes(), parts.cluster()::published))
        .all();

    log.line("Starting the test VM, " + vmid + ", on each node and storage");
    VmChecks vm = new VmChecks(run);
    vm.starts(
        hardware.stream()
            .filter(one -> !one.kvm())
            .map(NodeHardware::node)
            .collect(Collectors.toSet()));
    vm.avoid(
        results.stream()
            .filter(one ->
                one.hasFailed()
                    && (one.check() == ValidationCheck.SAME_STORAGE
                        || one.check() == ValidationCheck.SHARED_WRITE))
            .map(ValidationResult::subject)
            .collect(Collectors.toSet()));
    log.line("Migrating it");
    vm.migrations(cpuTypes());
    log.line("Backing it up and restoring it");
    Optional<VmChecks.Place> place = vm.backupPlace();
    update(new RunRecord(record.node(), false, used, place));
    vm.backup(place);
    requireOnline(Optional.empty());
    if (failover.isPresent()) {
      log.line("Running the fencing drill on " + failover.get() + ", with the test VM under HA");
      new FailoverCheck(run, failover.get()).run(vm.sharedWith(failover.get()));
    }
  }

  private void update(RunRecord next) throws IOException {
    record = next;
    next.write(tree(), vmid);
  }

  private List<Run.Offer> offers(NodeName node) throws IOException {
    StorageConfig config = parts.storages().config();
    return parts
        .calls()
        .get("/nodes/" + node + "/storage", Map.of("enabled", "1"))
        .valueStream()
        .flatMap(row ->
            config
                .storage(new StorageId(row.path("storage").asString("")))
                .filter(StorageDefinition::isSupported)
                .map(storage -> Run.Offer.of(storage, row))
                .stream())
        .toList();
  }

  private List<String> cpuTypes() throws IOException {
    Map<String, Long> counts =
        tree().guests().all().stream()
            .filter(guest -> guest.type() == GuestType.VM && !guest.config().isTemplate())
            .collect(
                Collectors.groupingBy(
                    guest -> guest.config().get("cpu", "").replaceFirst("^cputype=", ""),
                    TreeMap::new,
                    Collectors.counting()));
    return counts.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Results that differ only in their nodes become one. */
  private void add(ValidationResult result) {
    String nodes = result.nodes().stream().map(NodeName::value).collect(Collectors.joining(", "));
    String line = result.line().text() + " [" + nodes + "]";
    switch (result.outcome()) {
      case PASSED -> log.line("  passed      " + line);
      case NOT_TESTED -> log.line("  not tested  " + line);
      case FAILED -> log.warn("FAILED " + line);
    }
    Function<ValidationResult, List<Object>> content =
        one -> List.of(one.check(), one.subject(), one.outcome(), one.detail().text());
    List<NodeName> all = new ArrayList<>(result.nodes());
    results.stream()
        .filter(one -> content.apply(one).equals(content.apply(result)))
        .forEach(one -> all.addAll(one.nodes()));
    results.removeIf(one -> content.apply(one).equals(content.apply(result)));
    results.add(
        new ValidationResult(
            result.check(),
            result.subject(),
            all,
            result.outcome(),
            result.detail(),
            result.remedy()));
  }

  private void cleanUp(List<NodeName> nodes, boolean afterDrill) throws InterruptedException {
    long began = System.nanoTime();
    Optional<Message> obstacle;
    do {
      try {
        obstacle = new Cleanup(tree(), parts.calls()).of(vmid, record, nodes);
      } catch (IOException | Refused unwritable) {
        obstacle = Optional.of(ErrorText.message(unwritable));
      }
      if (obstacle.isEmpty()) {
        return;
      }
      Thread.sleep(Duration.ofSeconds(afterDrill ? 2 : 0));
    } while (afterDrill && System.nanoTime() - began < REBOOT.toNanos());
    log.line(
        "What remains of test VM "
            + vmid
            + " will be removed as soon as possible: "
            + obstacle.get());
  }

  private void store(Instant began, List<NodeHardware> hardware, Optional<NodeName> failover)
      throws IOException {
    JsonFile<ValidationReport> file = ValidationFiles.report(tree());
    Map<String, Map<String, String>> fingerprints = new TreeMap<>();
    subjects()
        .fingerprints()
        .forEach((subject, nodes) ->
            nodes.forEach((node, digest) ->
                fingerprints
                    .computeIfAbsent(subject.key(), _ -> new TreeMap<>())
                    .put(node.value(), digest)));
    ValidationReport last = file.read();
    // A drill is too costly to forget.
    for (ValidationResult earlier : last.results()) {
      String node = earlier.nodes().getFirst().value();
      if (earlier.check() == ValidationCheck.FAILOVER
          && !failover.equals(Optional.of(earlier.nodes().getFirst()))
          && Objects.equals(
              fingerprints.getOrDefault(Subject.NODES.key(), Map.of()).get(node),
              last.fingerprints().getOrDefault(Subject.NODES.key(), Map.of()).get(node))) {
        results.add(earlier);
      }
    }
    results.sort(
        Comparator.comparing(ValidationResult::check).thenComparing(ValidationResult::subject));
    file.write(
        new ValidationReport(
            began.getEpochSecond(),
            Duration.between(began, parts.clock().instant()).toSeconds(),
            results,
            hardware,
            fingerprints));
  }
}
