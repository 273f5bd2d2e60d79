package org.quorate.ha.fencing.device;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * Queries a switch for its node's power state, and records what the answer shows about the switch.
 */
public final class DeviceChecker {
  /** Corosync drops a dead node after 2.2 token time-outs: token and consensus. */
  private static final int DETECTION_TOKENS = 3;

  /**
   * corosync-qdevice(8), {@code sync_timeout}: a new membership may wait this long for its vote.
   */
  private static final int QDEVICE_SYNC_MS = 30_000;

  /** The time until a new membership reaches this process. */
  private static final Duration NOTIFICATION = Duration.ofSeconds(1);

  /**
   * What one check found.
   *
   * @param record the switch's record afterwards
   */
  public record Outcome(AgentResult answer, FenceStates.Checked record) {}

  private final HaFiles files;
  private final FenceCheckFiles records;
  private final DeviceQueue queue;
  private final Membership membership;
  private final Consumer<String> log;

  DeviceChecker(HaFiles files, DeviceQueue queue, Membership membership, Consumer<String> log) {
    this.files = files;
    this.records = new FenceCheckFiles(files);
    this.queue = queue;
    this.membership = membership;
    this.log = log;
  }

  /**
   * The answer is recorded only if the node was a member throughout. The check ends when the node
   * is lost, so that it never delays fencing.
   */
  public Outcome check(NodeName node, FenceSwitch one) throws IOException, InterruptedException {
    boolean member = membership.isMember(node);
    AgentResult answer =
        queue.run(one, FenceAction.STATUS, () -> member && !membership.isMember(node));
    Optional<DeviceCheck.Result> result =
        member && membership.isMember(node) ? judge(node, answer) : Optional.empty();
    return new Outcome(
        answer,
        result.isPresent()
            ? record(node, one, result.get(), answer.detail())
            : new FenceStates.Checked(node, one, records.read(node, one)));
  }

  /**
   * A node that has just lost power remains a member for a while, and its device is right to report
   * "off". Many servers cannot reach their own BMC, so that failure is inconclusive.
   */
  private Optional<DeviceCheck.Result> judge(NodeName node, AgentResult answer)
      throws IOException, InterruptedException {
    return switch (answer.said()) {
      case ON -> Optional.of(DeviceCheck.Result.ON);
      case OFF -> outlives(node) ? Optional.of(DeviceCheck.Result.OFF) : Optional.empty();
      case UNKNOWN ->
          node.value().equals(membership.self())
              ? Optional.empty()
              : Optional.of(DeviceCheck.Result.NO_ANSWER);
    };
  }

  /**
   * Whether the node is shown to be alive after this moment. Time alone does not show it, since the
   * membership may be stale. A write completes only while Corosync's token passes all members, or
   * after a new membership has been installed.
   */
  private boolean outlives(NodeName node) throws IOException, InterruptedException {
    if (!membership.staysMember(node, detectionTime())) {
      return false;
    }
    records.writeBarrier();
    return membership.staysMember(node, NOTIFICATION);
  }

  /** How long a node without power can stay a member, including the wait for a witness's vote. */
  public Duration detectionTime() throws IOException {
    ConfSettings quorum =
        ConfSettings.of(files.tree().read("corosync.conf").orElse("")).section("quorum");
    int syncMs =
        quorum.sections("device").isEmpty()
            ? 0
            : quorum.section("device").number("sync_timeout", QDEVICE_SYNC_MS);
    return NOTIFICATION.plusMillis(
        DETECTION_TOKENS * new ProfileFiles(files).ring().tokenMs() + syncMs);
  }

  /** Writes the record, and a line in the cluster log if the verdict has changed. */
  FenceStates.Checked record(
      NodeName node, FenceSwitch one, DeviceCheck.Result result, String detail) throws IOException {
    DeviceCheck before = records.read(node, one);
    DeviceCheck after = before.after(result, System.currentTimeMillis(), membership.self(), detail);
    if (node.value().equals(membership.self()) && result == DeviceCheck.Result.ON) {
      // Only other nodes need to reach the device: keep their findings and their next check time.
      after =
          new DeviceCheck(
              after.state(), before.checkedMs(), before.failures(), before.by(), before.detail());
    }
    records.write(node, one, after);
    FenceStates.Checked checked = new FenceStates.Checked(node, one, after);
    if (before.state() != after.state() || (before.failures() == 0) != (after.failures() == 0)) {
      log.accept(
          checked
              .warning()
              .map(Message::text)
              .orElse("fence device '%s' of %s is verified".formatted(one.name(), node)));
    }
    return checked;
  }
}
