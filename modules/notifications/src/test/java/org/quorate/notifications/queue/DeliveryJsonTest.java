package org.quorate.notifications.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.model.Message;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import tools.jackson.databind.json.JsonMapper;

class DeliveryJsonTest {
  /** As release 0.3.0 reads them. */
  private record ReleasedErrors(Map<String, String> errors) {}

  @Test
  void errorsKeepTheirCodesAndTheReleasedForm() {
    Delivery failed =
        Delivery.of(
                new Notification(
                    "key",
                    1,
                    Severity.ERROR,
                    Map.of(),
                    "title",
                    "text",
                    Map.of(),
                    Optional.empty()))
            .failed(
                Map.of("pager", Message.of("test.timeout", "timed out after {seconds} s", 5)), 2);

    String text = DeliveryJson.text(failed);

    assertThat(DeliveryJson.parse("file", text)).contains(failed);
    assertThat(JsonMapper.shared().readValue(text, ReleasedErrors.class).errors())
        .isEqualTo(Map.of("pager", "timed out after 5 s"));
  }
}
