package org.quorate.dist.answers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The comparison of answers notices what breaks a script, and nothing else. */
class ShapeTest {
  private static final String RECORDED =
      "{'status':200,'data':[{'type':'qemu','id':1,'cpu':0.5},{'type':'lxc','id':2}],'total':2}";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          'status':200; 'status':500;              status was 200, is 500
          ,'total':2;   "";                        total is gone
          ,'id':2;      "";                        data[lxc].id is gone
          'id':1;       'id':'1';                  data[qemu].id was integer, is string
          'id':1;       'id':1.5;                  data[qemu].id was integer, is number
          'id':1;       'id':null;                 data[qemu].id was integer, is null
          'id':2;       'id':2},{'type':'lxc','id':true; data[lxc].id was integer, is boolean|integer
          """)
  void aChangedAnswerIsADifference(String part, String replacement, String difference) {
    assertThat(Shape.differences(json(RECORDED), json(RECORDED.replace(part, replacement))))
        .containsExactly(difference);
  }

  @Test
  void newKeysRowsAndValuesAreNoDifference() {
    String now = RECORDED.replace("'cpu':0.5}", "'cpu':1,'name':'a'},{'type':'node','id':'a'}");

    assertThat(Shape.differences(json(RECORDED), json(now))).isEmpty();
  }

  @Test
  void aRenamedOrMovedHeadingIsADifferenceAndANewLastOneIsNone() {
    List<String> recorded = Shape.ofTable("  VMID NAME\n   100 a\n");

    assertThat(Shape.differences(recorded, Shape.ofTable("ID NAME\n")))
        .containsExactly("column 1 was VMID, is ID");
    assertThat(Shape.differences(recorded, Shape.ofTable("VMID TYPE NAME\n")))
        .containsExactly("column 2 was NAME, is TYPE");
    assertThat(Shape.differences(recorded, Shape.ofTable("VMID NAME TYPE\n"))).isEmpty();
    assertThat(Shape.ofTable("┌───┬─────┐\n│ a │ b c │\n"))
        .containsExactly("column 1 = a", "column 2 = b c");
  }

  @Test
  void aRenamedLabelOrAChangedLineIsADifference() {
    assertThat(
            Shape.differences(
                Shape.ofLabels("pid: 1\nOn disk after   1 ms\n"),
                Shape.ofLabels("pid: 2\nCommit latency  1 ms\n")))
        .containsExactly("label On disk after is gone");
    assertThat(Shape.differences(Shape.ofLines("tags: a,b\n"), Shape.ofLines("tags: a;b\n")))
        .containsExactly("line tags: a,b is gone");
  }

  private static List<String> json(String text) {
    return Shape.ofJson(JsonMapper.shared().readTree(text.replace('\'', '"')));
  }
}
