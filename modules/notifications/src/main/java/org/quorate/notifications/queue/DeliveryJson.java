package org.quorate.notifications.queue;

import java.util.Comparator;
import java.util.Optional;
import org.quorate.model.json.StoredJson;
import org.quorate.notifications.Notification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The stored form of a {@link Delivery}. Fields of later releases are ignored. */
final class DeliveryJson {
  private static final Logger LOG = LoggerFactory.getLogger(DeliveryJson.class);
  private static final JsonMapper JSON = JsonMapper.shared();

  /** Only texts: 0.3.0 deletes a file with anything else here as damaged. */
  private static final String ERRORS = "errors";

  /** The same with the codes. 0.3.0 drops this key when it writes. */
  private static final String CODED_ERRORS = "codedErrors";

  static final Comparator<Delivery> OLDEST_FIRST =
      Comparator.comparing(
          Delivery::notification,
          Comparator.comparingLong(Notification::time).thenComparingInt(Notification::sequence));

  private DeliveryJson() {}

  static String text(Delivery delivery) {
    ObjectNode json = JSON.readValue(StoredJson.text(delivery), ObjectNode.class);
    json.set(CODED_ERRORS, json.replace(ERRORS, JSON.valueToTree(delivery.errors())));
    return json.toString();
  }

  /** Empty if the text is damaged. */
  static Optional<Delivery> parse(String file, String text) {
    try {
      JsonNode json = JSON.readTree(text);
      if (json instanceof ObjectNode fields && fields.has(CODED_ERRORS)) {
        fields.set(ERRORS, fields.remove(CODED_ERRORS));
      }
      return Optional.ofNullable(StoredJson.read(json.toString(), Delivery.class));
    } catch (JacksonException damaged) {
      LOG.warn("dropping the damaged notification {}", file);
      return Optional.empty();
    }
  }
}
