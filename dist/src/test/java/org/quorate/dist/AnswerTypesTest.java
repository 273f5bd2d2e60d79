package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.api.Answering;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.json.OptionValue;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** From a record, through its OpenAPI schema, to its TypeScript type. */
class AnswerTypesTest {
  enum State {
    RUNNING,
    SHUT_DOWN
  }

  record Place(NodeName node) {}

  record Row(
      VmId vmid,
      boolean onBoot,
      @JsonFormat(shape = JsonFormat.Shape.BOOLEAN) boolean real,
      @JsonProperty("max_load") @Nullable Double maxLoad,
      OptionalLong since,
      List<State> states,
      Optional<Message> reason,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Message> notes,
      @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Row parent,
      @JsonUnwrapped @Nullable Place place,
      Map<String, Long> sizes,
      JsonNode raw,
      @JsonAnyGetter Map<String, OptionValue> options) {}

  record Clash(AnswerTypesTest.Place one, Clash.Place other) {
    record Place(String site) {}
  }

  @Test
  void theTypeFollowsTheJsonForm() {
    assertThat(types(Row.class))
        .contains(
            "'GET /rows': Row[];",
            """
            export type Row = {
              vmid: number;
              'on-boot': 0 | 1;
              real: boolean;
              max_load?: number;
              since?: number;
              states: ('running' | 'shut-down')[];
              reason?: string;
              'reason-coded'?: CodedMessage;
              notes?: string[];
              'notes-coded'?: CodedMessage[];
              parent: Row | null;
              node?: string;
              sizes: { [key: string]: number };
              raw: unknown;
            } & { [key: string]: OptionValue };
            """);
  }

  @Test
  void twoRecordsCannotShareAName() {
    assertThatThrownBy(() -> types(Clash.class)).hasMessageContaining("name the same schema");
  }

  record Loose(List<Map<String, Object>> rows) {}

  @Test
  void anObjectInsideATypeIsFound() {
    assertThat(AnswerTypes.untyped(methods(Row.class))).isEmpty();
    assertThat(AnswerTypes.untyped(methods(Loose.class)))
        .containsExactly("components schemas Loose properties rows items additionalProperties");
  }

  private static String types(Class<?> row) {
    return AnswerTypes.of(methods(row));
  }

  private static List<Method> methods(Class<?> row) {
    return List.of(
        new Method(
            Verb.GET,
            "/rows",
            "Rows.",
            Parameters.none(),
            Permission.anyUser(),
            Answering.withRowsOf(row, _ -> List.of())));
  }

  @Test
  void aForwardedAnswerIsNotChanged() throws Exception {
    Object received =
        JsonMapper.shared().readValue("{\"real\":true,\"parent\":null}", Object.class);
    assertThat(Answering.withAnswerOf(Row.class, _ -> received).answer(null)).isEqualTo(received);
    assertThat(Answering.withRowsOf(Row.class, _ -> List.of(received)).answer(null))
        .isEqualTo(List.of(received));
  }
}
