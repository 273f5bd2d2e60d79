package org.quorate.corosync.cpg;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.corosync.ffm.CsResult;

class SendOutcomeTest {
  @Test
  void aMessageThatAMembershipChangeInterruptedIsSurelyNotSent() {
    assertThat(Cpg.outcome(CsResult.OK)).isEqualTo(SendOutcome.SENT);
    assertThat(Cpg.outcome(CsResult.TRY_AGAIN)).isEqualTo(SendOutcome.BUSY);
    assertThat(Cpg.outcome(CsResult.INTERRUPT)).isEqualTo(SendOutcome.BUSY);
    assertThat(Cpg.outcome(CsResult.LIBRARY)).isEqualTo(SendOutcome.LOST);
  }

  @Test
  void anInterruptedMessageIsSentAgain() {
    var answers = List.of(CsResult.INTERRUPT, CsResult.TRY_AGAIN, CsResult.OK).iterator();
    assertThat(Cpg.send(answers::next, Duration.ZERO)).isEqualTo(SendOutcome.SENT);
  }
}
