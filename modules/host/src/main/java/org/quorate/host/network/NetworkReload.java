package org.quorate.host.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.quorate.host.command.HostCommands;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.TrackedOperation;

/**
 * Applies a node's network changes with ifupdown2. A node that loses contact with the others rolls
 * back, well before a watchdog would fence it.
 */
public final class NetworkReload {
  /** The state is in {@code interfaces.before}, where 0.2.0 keeps it too. */
  public static final OperationKind KIND = OperationKind.persistent("network-reload", "testing");

  private static final String SUBJECT = "interfaces";

  /** The detail of a record whose rollback has begun. */
  private static final String RESTORING = "restoring";

  private static final long POLL_MS = 500;

  /** How ifreload reports a setting that it has skipped, even with exit code 0. */
  private static final Pattern NOT_APPLIED =
      Pattern.compile("error: |warning: .*(invalid|does not appear to be|error while)");

  /** How ifreload reports that it has done nothing. */
  private static final String BUSY = "instance of this program is already running";

  private static final Pattern MESSAGE_START = Pattern.compile("\\s+(?=error: |warning: )");
  private static final Pattern BETWEEN_NAMES = Pattern.compile("[\\s:/'(),]+");

  private final Path root;
  private final NetworkFiles files;
  private final HostCommands host;
  private final Supplier<Set<NodeName>> members;
  private final Duration rejoinLimit;
  private final Reconnection guests;
  private final Journal journal;

  /** Reattaches the interfaces of running guests that a reload has detached. */
  @FunctionalInterface
  public interface Reconnection {
    void run(Progress log) throws IOException, InterruptedException;
  }

  /**
   * @param members the nodes that this one sees, including itself; empty without quorum
   * @param rejoinLimit how long Corosync may take to reconnect
   */
  public NetworkReload(
      Path root,
      NetworkFiles files,
      HostCommands host,
      Supplier<Set<NodeName>> members,
      Duration rejoinLimit,
      Reconnection guests,
      Journal journal) {
    this.journal = journal;
    this.guests = guests;
    this.root = root;
    this.files = files;
    this.host = host;
    this.members = members;
    this.rejoinLimit = rejoinLimit;
  }

  /** Refuses where nothing can apply changes without a restart of the host. */
  public void requireReady() {
    if (!Files.exists(root.resolve("usr/sbin/ifreload"))
        && !Files.exists(root.resolve("sbin/ifreload"))) {
      throw new Refused(
          Message.of(
              "host.network.needs-reboot",
              "cannot apply the changes without a reboot: install ifupdown2, or move /etc/network/interfaces.new over /etc/network/interfaces and reboot the host"));
    }
    if (files.isApplying()) {
      throw new Refused(
          Message.of(
              "host.network.applying",
              "network changes are being applied: wait for that task to finish"));
    }
  }

  /**
   * Applies the staged changes, and rolls them back if one is rejected or the node loses other
   * members.
   *
   * @param redaction masks credentials in the difference that is logged
   */
  public void run(Progress log, UnaryOperator<String> redaction)
      throws IOException, InterruptedException {
    Set<NodeName> seen = members.get();
    new SyntaxCheck(host).require(files.pending(), files.active());
    files.changes(redaction).lines().forEach(log::line);
    files.keepTaps();
    try (TrackedOperation _ = journal.track(KIND.of(SUBJECT))) {
      apply(seen, log);
    }
  }

  private void apply(Set<NodeName> seen, Progress log) throws IOException, InterruptedException {
    Set<String> changed = files.changedInterfaces();
    files.replace();
    try {
      log.line("ifreload --all");
      load(changed, log);
      reconnect(log);
      Set<NodeName> lost = lost(seen);
      if (lost.isEmpty()) {
        files.keep();
        return;
      }
      throw new IOException("after the network change, this node lost contact with " + lost);
    } catch (IOException | InterruptedException failed) {
      rollBack(log);
      Uninterruptible.run(() -> reconnect(log));
      log.line("restored the previous network configuration; the changes are still pending");
      throw failed;
    }
  }

  private void reconnect(Progress log) throws InterruptedException {
    try {
      guests.run(log);
    } catch (IOException failed) {
      log.warn(
          "cannot check the network interfaces of running guests: " + ErrorText.describe(failed));
    }
  }

  /**
   * ifreload also reports errors for unchanged interfaces, and still sets up all others. So it has
   * failed only if an error names a changed interface, or if it has not run to its end.
   */
  private void load(Set<String> changed, Progress log) throws IOException, InterruptedException {
    List<String> messages;
    try {
      messages = host.runWithErrors(List.of("ifreload", "--all")).lines().toList();
    } catch (IOException complaint) {
      String text = ErrorText.describe(complaint);
      messages = List.of(MESSAGE_START.split(text));
      if (!text.contains("error: ") || text.contains(BUSY)) {
        throw complaint;
      }
    }
    List<String> rejected = new ArrayList<>();
    for (String message : messages) {
      String shown = SyntaxCheck.withoutLines(message);
      if (!NOT_APPLIED.matcher(message).lookingAt()) {
        log.line(shown);
      } else if (!SyntaxCheck.covers(message)
          && BETWEEN_NAMES.splitAsStream(message).anyMatch(changed::contains)) {
        rejected.add(shown);
      } else {
        log.warn(shown);
      }
    }
    if (!rejected.isEmpty()) {
      throw new IOException(
          "the network change was not applied: %s. Correct it, or revert the pending changes"
              .formatted(String.join("; ", rejected)));
    }
  }

  /**
   * The nodes that are missing when the timeout expires. Its first half does not count: a
   * partitioned node still sees the others until Corosync detects the loss.
   */
  private Set<NodeName> lost(Set<NodeName> seen) throws InterruptedException {
    Thread.sleep(rejoinLimit.dividedBy(2));
    Deadline deadline = Deadline.after(rejoinLimit.dividedBy(2));
    while (true) {
      Set<NodeName> lost = new TreeSet<>(Comparator.comparing(NodeName::value));
      lost.addAll(seen);
      lost.removeAll(members.get());
      if (lost.isEmpty() || deadline.hasPassed()) {
        return lost;
      }
      Thread.sleep(POLL_MS);
    }
  }

  private void rollBack(Progress log) throws IOException {
    restoreFile(log);
    var unused = Uninterruptible.get(() -> host.run(List.of("ifreload", "--all")));
    journal.remove(KIND, SUBJECT);
  }

  private void restoreFile(Progress log) throws IOException {
    try {
      journal.write(KIND.of(SUBJECT).with(RESTORING, 1));
    } catch (IOException full) {
      log.warn("cannot record the rollback: " + ErrorText.describe(full));
    }
    // An interrupt would abort the synced writes.
    Uninterruptible.run(files::restore);
  }

  /** Registers the recovery, and reports a reload that an earlier daemon did not finish. */
  public void registerRecovery() {
    journal.register(KIND, this::recover);
    if (files.isApplying()) {
      journal.detected(KIND.of(SUBJECT));
    }
  }

  /** Keeps the new configuration if the node has quorum with it; otherwise rolls back. */
  private Recovery.Outcome recover(Operation operation, Progress log)
      throws IOException, InterruptedException {
    if (operation.details().containsKey(RESTORING) || files.isHalfRestored()) {
      restoreFile(log);
      load(Set.of(), log);
    } else if (files.isApplying()) {
      Thread.sleep(rejoinLimit);
      if (members.get().isEmpty()) {
        log.warn("no quorum after a network change: restoring the previous configuration");
        rollBack(log);
      } else {
        files.keep();
      }
    }
    reconnect(log);
    journal.remove(KIND, SUBJECT); // the journal keeps a record that its recovery has rewritten
    return Recovery.Outcome.DONE;
  }
}
