package org.quorate.notifications.queue;

import java.util.Comparator;
import java.util.Optional;
import org.quorate.model.json.StoredJson;
import org.quorate.notifications.Notification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** The stored form of a {@link Delivery}. Fields of later releases are ignored. */
final class DeliveryJson {
  private static final Logger LOG = LoggerFactory.getLogger(DeliveryJson.class);

  static final Comparator<Delivery> OLDEST_FIRST =
      Comparator.comparing(
          Delivery::notification,
          Comparator.comparingLong(Notification::time).thenComparingInt(Notification::sequence));

  private DeliveryJson() {}

  static String text(Delivery delivery) {
    return StoredJson.text(delivery);
  }

  /** Empty if the text is damaged. */
  static Optional<Delivery> parse(String file, String text) {
    try {

      return Optional.ofNullable(StoredJson.read(text, Delivery.class));
    } catch (JacksonException damaged) {
      LOG.warn("dropping the damaged notification {}", file);
      return Optional.empty();
    }
  }
}
