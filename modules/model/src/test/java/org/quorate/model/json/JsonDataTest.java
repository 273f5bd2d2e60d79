package org.quorate.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class JsonDataTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Message FULL =
      Message.of(
          "test.full",
          "{n} {n|disk|disks} of {nodes}: {why}",
          2,
          List.of("a", "{b}"),
          Message.decimal(1.25, 1));

  private enum State {
    NOT_RUNNING
  }

  private record Row(
      VmId vmid,
      NodeName homeNode,
      boolean shared,
      Boolean known,
      State state,
      @JsonProperty("max_restart") long restarts,
      Optional<String> lock) {
    public boolean isLocked() {
      return lock.isPresent();
    }
  }

  private record Notice(Message title, List<Message> effects) {}

  private record Title(String title) {}

  private record Wide(
      @JsonUnwrapped Title title,
      @JsonFormat(shape = JsonFormat.Shape.BOOLEAN) boolean real,
      @JsonAnyGetter @JsonAnySetter Map<String, String> options) {}

  @Test
  void aRecordFollowsTheConventionsOfTheApi() {
    assertThat(
            roundTrip(
                new Row(
                    new VmId(100),
                    new NodeName("node1"),
                    true,
                    null,
                    State.NOT_RUNNING,
                    1,
                    Optional.empty())))
        .isEqualTo(
            "{'vmid':100,'home-node':'node1','shared':1,'state':'not-running','max_restart':1}");
  }

  @Test
  void annotationsMakeExceptions() {
    assertThat(text(new Wide(new Title("a"), true, Map.of("net0", "b"))))
        .isEqualTo("{'title':'a','real':true,'net0':'b'}");
  }

  private record Section(
      String id,
      JsonNode raw,
      @JsonInclude(JsonInclude.Include.ALWAYS) String parent,
      @JsonAnyGetter @JsonAnySetter Map<String, OptionValue> options) {}

  private record Outer(int size, @JsonUnwrapped Notice notice) {}

  @Test
  void optionsAndForeignJsonAreWrittenAsTheyAre() {
    Map<String, Object> options =
        new TreeMap<>(Map.of("a", "1", "b", 2, "c", List.of(2.0), "d", Map.of("e", 1L)));
    JsonNode raw = JSON.readTree("{\"up\":true,\"why\":null,\"load\":1.0}");
    assertThat(roundTrip(new Section("x", raw, null, OptionValue.ofAll(options))))
        .isEqualTo(
            "{'id':'x','raw':{'up':true,'why':null,'load':1.0},'parent':null,"
                + "'a':'1','b':2,'c':[2.0],'d':{'e':1}}");
  }

  @Test
  void anUnwrappedRecordIsReadBack() {
    assertThat(roundTrip(new Outer(1, new Notice(FULL, List.of())))).contains("'size':1,'title':");
  }

  @Test
  void aMessageKeepsItsTextUnderItsKey() {
    assertThat(roundTrip(new Notice(FULL, List.of(Message.verbatim("x"), FULL.then("; ", FULL)))))
        .startsWith(
            "{'title':'2 disks of a, {b}: 1.3','title-coded':{'args':{'n':2,'nodes':['a','{b}'],")
        .contains("'effects':['x','2 disks");
    assertThat(JsonData.read(JsonData.of(new Notice(FULL, List.of())), Title.class).title())
        .isEqualTo(FULL.text());
  }

  @Test
  void otherMappersAndOlderReleasesHaveOnlyTheText() {
    Notice plain = new Notice(Message.verbatim(FULL.text()), List.of());
    String json = JSON.writeValueAsString(new Notice(FULL, List.of()));
    assertThat(JSON.readValue(json, Notice.class)).isEqualTo(plain);
    assertThat(JsonData.read(JSON.readValue(json, Object.class), Notice.class)).isEqualTo(plain);
  }

  @Test
  void aNameThatEndsLikeACodedKeyIsKept() {
    Map<String, String> names = Map.of("hard", "a", "hard-coded", "b");
    assertThat(JsonData.read(names, Object.class)).isEqualTo(names);
  }

  private static String roundTrip(Object value) {
    Object received = JSON.readValue(JSON.writeValueAsString(JsonData.of(value)), Object.class);
    assertThat(JsonData.read(received, value.getClass())).isEqualTo(value);
    return text(value);
  }

  private static String text(Object value) {
    return JSON.writeValueAsString(JsonData.of(value)).replace('"', '\'');
  }
}
