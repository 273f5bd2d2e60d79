package org.quorate.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.model.Message;
import tools.jackson.databind.json.JsonMapper;

class StoredJsonTest {
  private record Current(boolean hasEnded, Optional<Message> reason, List<Message> notes) {}

  private record Released(boolean hasEnded, Optional<String> reason, List<String> notes) {}

  @Test
  void codesSurviveAndAnEarlierReleaseReadsTheTexts() {
    Message full = Message.of("disk.full", "{percent} % full", 97);
    Current value = new Current(true, Optional.of(full), List.of(Message.verbatim("x"), full));
    String json = StoredJson.text(value);
    assertThat(StoredJson.read(json, Current.class)).isEqualTo(value);
    Released released = JsonMapper.shared().readValue(json, Released.class);
    assertThat(released)
        .isEqualTo(new Released(true, Optional.of("97 % full"), List.of("x", "97 % full")));
    assertThat(StoredJson.read(StoredJson.text(released), Current.class).reason())
        .hasValue(Message.verbatim("97 % full"));
  }

  @Test
  void codesNeverMakeAFileTooLarge() {
    Message large = Message.of("disk.named", "{name}", "x".repeat(400_000));
    assertThat(StoredJson.text(new Current(true, Optional.of(large), List.of())).length())
        .isLessThan(401_000);
  }

  private record Errors(Map<String, Message> errors) {}

  private record ReleasedErrors(Map<String, String> errors) {}

  @Test
  void aMapOfMessagesHasOnlyTextsForAnEarlierRelease() {
    Errors value =
        new Errors(
            Map.of(
                "a", Message.of("disk.full", "{percent} % full", 97), "b", Message.verbatim("x")));
    String json = StoredJson.text(value);
    assertThat(StoredJson.read(json, Errors.class)).isEqualTo(value);
    assertThat(JsonMapper.shared().readValue(json, ReleasedErrors.class).errors())
        .isEqualTo(Map.of("a", "97 % full", "b", "x"));
  }
}
