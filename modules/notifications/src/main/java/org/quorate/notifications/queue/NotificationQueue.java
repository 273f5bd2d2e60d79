package org.quorate.notifications.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Notifier;
import org.quorate.notifications.Severity;
import org.quorate.notifications.config.NotificationConfig;
import org.quorate.notifications.send.TargetSender;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.FileLock;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers notifications at least once to each target. A node hands its notifications to the queue
 * in {@code /etc/pve}, from which one node at a time sends them. While it cannot write there, it
 * sends them itself. Correlated notifications reach each target in their order.
 */
public final class NotificationQueue implements Notifier {
  /** A target may reject one message only, which must not hold back the error that follows it. */
  private static final int ATTEMPTS_BEFORE_AN_ERROR = 3;

  private static final Logger LOG = LoggerFactory.getLogger(NotificationQueue.class);
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  /** What the queue needs from the cluster. */
  public interface Membership {
    /** The nodes that can send, in the same order on every node; empty without quorum. */
    List<NodeName> senders();

    /** Adds a line to the cluster log, if possible. */
    void log(Severity severity, String line);

    /** Whether this node's clock may decide that a notification is too old to keep. */
    boolean clockAgrees();
  }

  private final NodeName node;
  private final Tree tree;
  private final Membership cluster;
  private final TargetSender sender;
  private final InstantSource clock;
  private final LocalQueue local;
  private final SharedQueue shared;

  /** Set once by {@link #schedule}. */
  private volatile Runnable wake = () -> {};

  /**
   * @param directory for this node's own queue
   */
  public NotificationQueue(
      NodeName node,
      Tree tree,
      FileLock lock,
      Path directory,
      Membership cluster,
      TargetSender sender,
      InstantSource clock) {
    this.node = node;
    this.tree = tree;
    this.cluster = cluster;
    this.sender = sender;
    this.clock = clock;
    this.local = new LocalQueue(directory);
    this.shared = new SharedQueue(tree, lock);
  }

  /** Two jobs, so that a target that hangs does not delay the handover to the cluster. */
  public void schedule(Scheduler scheduler) {
    Job delivery = scheduler.after("notification-delivery", INTERVAL, INTERVAL, this::deliver);
    Job handOver =
        scheduler.after(
            "notification-queue",
            INTERVAL,
            INTERVAL,
            () -> {
              if (handOver()) {
                delivery.wake();
              }
            });
    wake = handOver::wake;
  }

  @Override
  public void post(Notification notification) {
    local.add(notification);
    wake.run();
  }

  /**
   * Queues a notification in {@code /etc/pve} before it returns, for a caller that then records
   * there that it was sent.
   *
   * @throws Refused if that is not possible
   */
  public void postShared(Notification notification) {
    if (shared.add(notification)) {
      log(notification);
    }
  }

  private void log(Notification notification) {
    LOG.info("{}: {}", notification.severity().word(), notification.title());
    cluster.log(notification.severity(), notification.title());
  }

  /** Moves this node's new notifications to the shared queue, and returns whether it had any. */
  public boolean handOver() throws IOException, InterruptedException {
    List<Delivery> own = local.all();
    for (Delivery delivery : own) {
      if (delivery.attempts() == 0) {
        // In the shared queue, it would overtake a message that this node is still retrying.
        if (predecessors(delivery, local.all()).isEmpty() && share(delivery.notification())) {
          local.finish(delivery.notification());
        } else {
          log(delivery.notification());
        }
      }
    }
    deliver(local, List.of(node), own::contains);
    return !own.isEmpty();
  }

  private boolean share(Notification notification) {
    try {
      if (!cluster.senders().isEmpty()) {
        postShared(notification);
        return true;
      }
    } catch (Refused unwritable) {
      LOG.info("sending a notification from this node: {}", ErrorText.describe(unwritable));
    }
    return false;
  }

  /** Makes the attempts of the shared queue that are this node's turn. */
  public void deliver() throws IOException, InterruptedException {
    if (shared.isEmpty()) {
      return;
    }
    List<NodeName> senders = cluster.senders();
    if (!senders.isEmpty()) {
      deliver(shared, senders, _ -> true);
    }
  }

  private void deliver(DeliveryStore store, List<NodeName> senders, Predicate<Delivery> chosen)
      throws IOException, InterruptedException {
    // A target that has failed is not tried again in this pass: each try may take a full timeout.
    Map<String, Message> failing = new HashMap<>();
    List<Delivery> all = store.all();
    for (Delivery delivery : all) {
      if (chosen.test(delivery) && delivery.isDue(node, senders, clock.millis())) {
        attempt(store, delivery, predecessors(delivery, all), failing);
      }
    }
  }

  private static List<Notification> predecessors(Delivery delivery, List<Delivery> all) {
    boolean urgent = delivery.notification().severity() == Severity.ERROR;
    return all.stream()
        .filter(earlier -> !urgent || earlier.attempts() < ATTEMPTS_BEFORE_AN_ERROR)
        .map(Delivery::notification)
        .filter(delivery.notification()::follows)
        .toList();
  }

  /** The targets that have yet to get one of these notifications. */
  private Set<String> awaiting(DeliveryStore store, List<Notification> notifications)
      throws IOException {
    Set<String> targets = new HashSet<>();
    for (Notification notification : notifications) {
      Optional<Delivery> pending = store.find(notification);
      if (pending.isPresent()) {
        sender.targets(notification).stream()
            .map(Section::id)
            .filter(target -> !pending.get().delivered().contains(target))
            .forEach(targets::add);
      }
    }
    return targets;
  }

  private void attempt(
      DeliveryStore store,
      Delivery queued,
      List<Notification> predecessors,
      Map<String, Message> failing)
      throws IOException, InterruptedException {
    Notification notification = queued.notification();
    if (notification.mailto().isEmpty() && !isConfigurationReadable()) {
      Delivery waiting = queued.begun(node, clock.millis());
      if (store.replace(queued, waiting)) {
        end(
            store,
            waiting,
            Map.of("(all)", Message.of("notification.send.unmounted", "/etc/pve is not mounted")));
      }
      return;
    }
    List<Section> targets =
        sender.targets(notification).stream()
            .filter(target -> !queued.delivered().contains(target.id()))
            .toList();
    Set<String> behind = awaiting(store, predecessors);
    List<Section> ready = targets.stream().filter(target -> !behind.contains(target.id())).toList();
    if (queued.attempts() > 0
        && (ready.isEmpty() || !queued.isOld(clock.millis()))
        && !targets.isEmpty()
        && ready.stream().allMatch(target -> failing.containsKey(target.id()))) {
      // It stays due, so that it is tried while a message that the target keeps refusing waits.
      return;
    }
    Delivery delivery = queued.begun(node, clock.millis());
    if (!targets.isEmpty() && !store.replace(queued, delivery)) {
      return;
    }
    Map<String, Message> errors = new TreeMap<>();
    for (Section target : ready) {
      Optional<Message> error = Optional.ofNullable(failing.get(target.id()));
      if (error.isEmpty()) {
        error = send(target, notification);
      }
      if (error.isPresent()) {
        errors.put(target.id(), error.get());
        continue;
      }
      Delivery next = delivery.deliveredTo(target.id());
      if (!store.replace(delivery, next)) {
        return;
      }
      delivery = next;
    }
    failing.putAll(errors);
    failing.remove(TargetSender.DIRECT_MAIL); // each such mail has its own recipients
    if (ready.size() == targets.size()) {
      end(store, delivery, errors);
    } else {
      var recorded = store.replace(delivery, delivery.failed(errors, clock.millis()));
    }
  }

  /** An unmounted /etc/pve shows no targets, which must not be taken as fact. */
  private boolean isConfigurationReadable() throws IOException {
    return !cluster.senders().isEmpty()
        || Mount.isAt(tree.root())
        || Files.exists(tree.root().resolve(NotificationConfig.FILE));
  }

  private Optional<Message> send(Section target, Notification notification)
      throws InterruptedException {
    try {
      sender.send(target, notification);
      return Optional.empty();
    } catch (IOException failed) {
      LOG.warn(
          "cannot send a notification to target '{}': {}", target.id(), ErrorText.describe(failed));
      return Optional.of(ErrorText.message(failed));
    } catch (RuntimeException unexpected) {
      // It must not stop the other targets. A library's message may contain a secret.
      Message reason =
          Message.of(
              "notification.send.unexpected",
              "unexpected {exception}",
              unexpected.getClass().getName());
      LOG.warn("cannot send a notification to target '{}': {}", target.id(), reason);
      return Optional.of(reason);
    }
  }

  private void end(DeliveryStore store, Delivery delivery, Map<String, Message> errors)
      throws IOException {
    if (errors.isEmpty()) {
      store.finish(delivery.notification());
    } else if (delivery.hasExpired(clock.millis()) && cluster.clockAgrees()) {
      store.finish(delivery.notification());
      cluster.log(
          Severity.ERROR,
          "notification '%s' could not be sent to %s within a day and was dropped"
              .formatted(delivery.notification().title(), String.join(", ", errors.keySet())));
    } else {
      var recorded = store.replace(delivery, delivery.failed(errors, clock.millis()));
    }
  }

  /** The notifications that still wait for a target, in the cluster and on this node. */
  public List<Delivery> pending() throws IOException {
    return Stream.concat(shared.all().stream(), local.all().stream()).toList();
  }
}
