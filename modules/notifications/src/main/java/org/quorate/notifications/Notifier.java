package org.quorate.notifications;

/** Accepts events for the cluster log and the notification targets. */
@FunctionalInterface
public interface Notifier {
  /** Queues a notification. It does not wait for delivery and does not fail. */
  void post(Notification notification);
}
