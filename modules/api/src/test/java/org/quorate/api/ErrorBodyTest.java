package org.quorate.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.model.Message;

class ErrorBodyTest {
  private static final Message FAILED = Message.of("test.failed", "failed: {output}", "full\n");

  private final Map<String, Object> body =
      new HashMap<>(ErrorBody.write(ApiException.failed(FAILED)));

  @Test
  void aMessageThatEndsWithALineBreakKeepsItsCode() {
    assertThat(ErrorBody.read(500, body).message().code()).isEqualTo(FAILED.code());
  }

  @Test
  void theCodedFormOfAnotherTextIsIgnored() {
    body.put("message", "other\n");
    assertThat(ErrorBody.read(500, body).message()).isEqualTo(Message.verbatim("other"));
  }
}
