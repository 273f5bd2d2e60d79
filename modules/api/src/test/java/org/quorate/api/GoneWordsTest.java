package org.quorate.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.model.Message;

class GoneWordsTest {
  @Test
  void aRewordedErrorKeepsItsCodeAndHasTheWordsNowhere() {
    Message cause = Message.of("a.inner", "it does not exist ({why})", "No such file or directory");
    ApiException error =
        GoneWords.checked(
            Verb.GET, ApiException.failed(Message.of("a.outer", "failed: {cause}", cause)));
    assertThat(ErrorBody.write(error).toString())
        .contains("a.outer", "a.inner")
        .doesNotContain("does not exist", "No such file");
  }
}
