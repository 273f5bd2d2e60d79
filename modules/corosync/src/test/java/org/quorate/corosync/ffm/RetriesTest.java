package org.quorate.corosync.ffm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetriesTest {
  @Test
  void aConnectionRefusedOnceIsMadeAtOnce() {
    Deque<CsResult> answers =
        new ArrayDeque<>(List.of(CsResult.LIBRARY, CsResult.TRY_AGAIN, CsResult.OK));
    assertThat(Retries.connecting(answers::remove)).isEqualTo(CsResult.OK);
  }

  @Test
  void aCorosyncThatIsNotThereIsFoundOut() {
    Deque<CsResult> answers =
        new ArrayDeque<>(Collections.nCopies(Retries.CONNECT_TRIES, CsResult.LIBRARY));
    assertThat(Retries.connecting(answers::remove)).isEqualTo(CsResult.LIBRARY);
    assertThat(answers).isEmpty();
  }
}
