package org.quorate.validation.check;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.ha.observed.ValidationResult.ValidationCheck;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.validation.probe.TestRecords;
import tools.jackson.databind.JsonNode;

/** Runs the fencing drill on a node that has the test VM under HA, and measures the failover. */
public record FailoverCheck(Run run, NodeName node) {
  private static final Duration POLL = Duration.ofMillis(500);

  /** For HA to take the VM over, and for the forecast to know that it runs. */
  private static final Duration MANAGED = Duration.ofSeconds(90);

  /** Beyond the forecast. */
  private static final Duration MARGIN = Duration.ofMinutes(3);

  /**
   * The two seconds in which an instance that has survived would overwrite the new one's records.
   */
  private static final int RECORDS_AFTERWARDS = 18;

  /** Something that may not be the case yet. */
  private interface Poll<T> {
    Optional<T> get() throws IOException;
  }

  /** Refuses a node that runs guests. The drill checks that again. */
  public static void requireIdle(ClusterCalls calls, NodeName node) throws IOException {
    List<String> running = new ArrayList<>();
    for (GuestType type : GuestType.values()) {
      calls
          .get("/nodes/" + node + "/" + type.apiName(), Map.of())
          .valueStream()
          .filter(guest -> !guest.path("status").asString("").equals("stopped"))
          .forEach(guest -> running.add(guest.path("vmid").asString("")));
    }
    if (!running.isEmpty()) {
      throw new Refused(
          Message.of(
              "validation.node-busy",
              "cannot test a failover from {node}: it runs guests ({guests}). Migrate or stop them first",
              node,
              running.stream().sorted().toList()));
    }
  }

  /**
   * @param storage shared with another node; empty if there is none
   */
  public void run(Optional<StorageId> storage) throws IOException, InterruptedException {
    List<NodeName> nodes = List.of(node);
    if (storage.isEmpty()) {
      run.report(
          ValidationCheck.FAILOVER.notTested(
              "",
              nodes,
              Message.of(
                  "validation.no-shared-storage", "it has no working shared storage for VMs")));
      return;
    }
    TestVm vm = new TestVm(run.calls(), run.vmid());
    try {
      vm.create(node, storage.get());
      var unused = vm.start(node);
      var added =
          run.calls()
              .post(
                  "/cluster/ha/resources",
                  Map.of("sid", vm.sid(), "state", "started", "failback", "0"));
      run.report(failOver(vm));
    } catch (IOException failed) {
      run.report(
          ValidationCheck.FAILOVER.failed(
              "",
              nodes,
              ErrorText.message(failed).about(node.value()),
              Message.of(
                  "validation.remedy.failover",
                  "See 'quorate incidents', 'quorate fence list' and 'ha-manager forecast'.")));
    }
  }

  private ValidationResult failOver(TestVm vm) throws IOException, InterruptedException {
    double forecast =
        await(MANAGED, () -> forecast(vm))
            .orElseThrow(() ->
                new ExplainedIOException(
                    Message.of(
                        "validation.no-forecast",
                        "HA does not expect to recover the test VM, so the node was left running")));
    int before = vm.records(node, true).last();
    var drilled = run.calls().post("/cluster/ha/quorate/fencing/" + node + "/drill", Map.of());
    Duration limit = MARGIN.plusSeconds(Math.round(forecast));
    NodeName target =
        await(limit, () -> recovered(vm))
            .orElseThrow(() ->
                new ExplainedIOException(
                    Message.of(
                        "validation.not-recovered",
                        "the test VM has not written again within {seconds} s",
                        limit.toSeconds())));
    vm.unmanage();
    vm.stop(target);
    TestRecords records = vm.records(target, false);
    if (target.equals(node) && !records.foreign() && records.damaged() == 0) {
      return ValidationCheck.FAILOVER.notTested(
          "",
          List.of(node),
          Message.of(
              "validation.returned-first",
              "the node was back before another could take over, and the test VM wrote again there after {measured} s",
              records.pause()));
    }
    return VmChecks.verdict(
        ValidationCheck.FAILOVER,
        "",
        List.of(node),
        records,
        records.last() - records.sinceBoot() >= before,
        Message.of(
            "validation.failed-over",
            "the test VM wrote again on {target} after {measured} s; the forecast was {forecast} s. No write was lost or foreign",
            target,
            records.pause(),
            Math.round(forecast)));
  }

  /** In seconds; empty until HA runs the VM on the node, and would recover it. */
  private Optional<Double> forecast(TestVm vm) throws IOException {
    JsonNode status = run.calls().get("/cluster/ha/status/current", Map.of());
    boolean managed =
        status
            .valueStream()
            .anyMatch(row ->
                row.path("sid").asString("").equals(vm.sid())
                    && row.path("state").asString("").equals("started"));
    boolean guarded =
        status
            .valueStream()
            .anyMatch(row ->
                row.path("id").asString("").equals("lrm:" + node)
                    && row.path("status").asString("").contains("(active"));
    return run.calls()
        .get("/cluster/ha/quorate/forecast", Map.of("lose", node.value()))
        .path(0)
        .path("restarts")
        .valueStream()
        .filter(restart -> managed && guarded && restart.path("sid").asString("").equals(vm.sid()))
        .map(restart -> restart.path("runs-seconds").asDouble(0))
        .findFirst();
  }

  private Optional<NodeName> recovered(TestVm vm) throws IOException {
    Optional<NodeName> target = vm.node();
    if (target.isEmpty()) {
      return target;
    }
    TestRecords records = vm.records(target.get(), true);
    return target.filter(_ ->
        records.foreign() || (records.boots() > 1 && records.sinceBoot() >= RECORDS_AFTERWARDS));
  }

  private static <T> Optional<T> await(Duration limit, Poll<T> poll) throws InterruptedException {
    long began = System.nanoTime();
    while (System.nanoTime() - began < limit.toNanos()) {
      try {
        Optional<T> found = poll.get();
        if (found.isPresent()) {
          return found;
        }
      } catch (IOException nodeIsAway) {
        // Which is what the drill is about.
      }
      Thread.sleep(POLL);
    }
    return Optional.empty();
  }
}
