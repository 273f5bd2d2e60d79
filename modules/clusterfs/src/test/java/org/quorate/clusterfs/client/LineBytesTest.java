package org.quorate.clusterfs.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class LineBytesTest {
  @Test
  void everyLineEqualsThatOfJackson() {
    assertSame(Lines.object());
    assertSame(Lines.object().put("a", true).put("b", Long.MIN_VALUE).put("c", 7).put("", ""));
    assertSame(Lines.object().put("a", 1).putNull("b"));
    assertSame(Lines.object().put("a", 1).set("b", Lines.object().put("c", 0.5)));
    for (char letter = 0; letter < 300; letter++) {
      assertSame(Lines.object().put("a", "x" + letter));
      assertSame(Lines.object().put("x" + letter, false));
    }
  }

  private static void assertSame(ObjectNode object) {
    assertThat(new String(Lines.bytes(object), UTF_8)).isEqualTo(object + "\n");
  }
}
