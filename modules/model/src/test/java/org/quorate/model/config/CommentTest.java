package org.quorate.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.InvalidInput;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Comments in section files and mappings are percent-encoded. */
class CommentTest {
  private static Section job(String comment) {
    return SectionConfig.parse("vzdump: a\n\tcomment " + comment + "\n").sections().getFirst();
  }

  @Test
  void anEncodedCommentIsDecodedAndWrittenSoAgain() {
    String stored = "Z%C3%BCrich%3A 100%25%0Anightly";
    String text = "Zürich: 100%\nnightly";
    assertThat(job(stored).properties()).containsEntry("comment", text);
    assertThat(Section.of("vzdump", "a").with("comment", text)).hasToString(job(stored).toString());

    String mappings = "gpu\n\tdescription " + stored + "\n\n";
    MappingFile file = MappingFile.parse(mappings);
    assertThat(file.find("gpu").orElseThrow().properties()).containsEntry("description", text);
    assertThat(file.text()).isEqualTo(mappings);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "100%",
        "50% off",
        "10%de plus",
        "5%AB",
        "a%20b",
        "a+b $1 \\n",
        "https://wiki/Z%C3%BCrich",
        "Zürich 5%25",
        "%1B[0m",
        "%C2%9B"
      })
  void textThatWasStoredWithoutEncodingKeepsItsMeaning(String stored) {
    assertThat(job(stored).get("comment")).contains(stored);
    assertThat(job(stored).with("enabled", true).toString()).contains(stored);
  }

  @Test
  void otherPropertiesAreNotEncodedAndAnEmptyCommentIsNone() {
    assertThat(job("").with("path", "/a%3A:b").properties())
        .containsOnlyKeys("path")
        .containsValue("/a%3A:b");
    assertThat(job("").get("comment")).isEmpty();
    assertThatThrownBy(() -> job("").with("comment", "a\0b")).isInstanceOf(InvalidInput.class);
  }

  @Property
  void anyCommentComesBack(@ForAll String any) {
    String text = "a" + any.replaceAll("[\\p{Cc}&&[^\\t\\n\\r]]|\\p{Cs}", "") + "z";
    String file = SectionConfig.empty().with(job("").with("comment", text)).text();
    assertThat(SectionConfig.parse(file).sections().getFirst().get("comment")).contains(text);
    assertThat(PercentText.decode(PercentText.encode(text))).isEqualTo(text);
  }

  @Property
  void decodingNeverYieldsANewControlCharacter(@ForAll byte[] bytes) {
    String stored = HexFormat.of().withUpperCase().withPrefix("%").formatHex(bytes);
    assertThat(PercentText.decodeComment(stored)).doesNotContainPattern("[\\p{Cc}&&[^\\t\\n\\r]]");
  }
}
