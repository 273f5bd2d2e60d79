package org.quorate.corosync.cpg;

import static org.assertj.core.api.Assertions.assertThat;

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
}
