package org.quorate.guest.bulk.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.Progress;

class BulkOutcomeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing to do                                   | ''                                | false
          VM 100: starting                                | VM 100: no such bridge            | true
          1 VM remains on this node                       | VM 100 was not migrated: locked   | true
          following guests                                | node2: VM 103 is not on this node | true
          VM 100: started                                 | VM 101 is not on this node        | false
          node1: CT 200: migrated to node 'node2'         | VM 101 is not on this node        | false
          node1: VM 100: migration finished successfully  | VM 101 is not on this node        | false
          VM 100 is not running on this node              | VM 101 is not on this node        | false
          VM 100: shutting down                           | VM 100 did not shut down in time  | false
          """)
  void aTaskFailsIfItWarnsAndSucceedsForNoGuest(String line, String warning, boolean fails) {
    Throwable failure =
        catchThrowable(() ->
            BulkOutcome.judged(
                    log -> {
                      log.line(line);
                      if (!warning.isEmpty()) {
                        log.warn(warning);
                      }
                    })
                .run(Progress.SILENT));
    assertThat(failure != null).isEqualTo(fails);
  }
}
