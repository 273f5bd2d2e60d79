package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.lab.access.Canaries.Canary;
import org.quorate.lab.access.Canaries.Kind;

/** The search finds a canary in each encoding that an answer may use, and nothing else. */
class CanariesTest {
  private static final String HASH = "$5$L/N168Te$JWj9an/1vS?>~UWrdfVVG";

  private final Canaries canaries = new Canaries();

  @BeforeEach
  void plant() {
    canaries.add("hash", Kind.SECRET, HASH);
    canaries.add("other", Kind.SECRET, "another secret value");
  }

  @Test
  void findsEachEncoding() {
    List<String> texts = new ArrayList<>();
    texts.add(HASH);
    texts.add("\0\0\0" + HASH + "\0\0");
    texts.add(Request.encode("password: " + HASH));
    texts.add(HASH.replace("/", "\\/").replace(">", "\\u003e"));
    texts.add(HexFormat.of().formatHex(HASH.getBytes(UTF_8)));
    for (String before : List.of("", "a", "ab")) {
      byte[] bytes = (before + HASH + " and more").getBytes(UTF_8);
      texts.add(Base64.getEncoder().encodeToString(bytes));
      texts.add(Base64.getUrlEncoder().encodeToString(bytes));
      texts.add(Request.encode(Base64.getEncoder().encodeToString(bytes)));
      String wrapped = Base64.getMimeEncoder(16, "\n".getBytes(UTF_8)).encodeToString(bytes);
      texts.add(wrapped);
      texts.add(wrapped.replace("\n", "\\n"));
    }
    assertThat(texts)
        .allSatisfy(text ->
            assertThat(canaries.foundIn(text)).extracting(Canary::label).containsExactly("hash"));
  }

  @Test
  void ignoresASimilarText() {
    assertThat(canaries.foundIn(HASH.replace("UWr", "xxx") + " 100% %zz")).isEmpty();
  }
}
