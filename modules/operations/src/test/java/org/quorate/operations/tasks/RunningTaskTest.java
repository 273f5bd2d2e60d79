package org.quorate.operations.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.quorate.model.Message;
import org.quorate.model.Upid;

class RunningTaskTest {
  @Test
  void anErrorEndsTheTaskAndItsLog() {
    StringWriter log = new StringWriter();
    Upid upid = Upid.parse("UPID:node1:00000001:00000001:00000001:qmstart:100:root@pam:");

    TaskEnd end =
        new RunningTask(upid, log)
            .run(_ -> {
              throw new NoClassDefFoundError("Gone\n  for good");
            });

    assertThat(end)
        .isEqualTo(
            new TaskEnd.Failed(Message.verbatim("java.lang.NoClassDefFoundError: Gone for good")));
    assertThat(log).hasToString(end.lastLine() + "\n");
  }
}
