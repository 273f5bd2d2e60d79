package org.quorate.corosync.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The lines are those of Corosync 3.1.7, from syslog and from its standard error. */
class ExitLogTest {
  private static final String START =
      "Dec 17 21:00:33 node5 corosync[9]:   [MAIN  ] Corosync Cluster Engine  starting up";
  private static final String OTHER_VERSION =
      "Dec 17 21:00:34 node5 corosync[9]:   [CMAP  ] Received config version (6) is different than"
          + " my config version (5)! Exiting";
  private static final String NORMALLY =
      "Dec 17 21:00:34 node5 corosync[9]:   [MAIN  ] Corosync Cluster Engine exiting normally";

  @Test
  void anOlderConfigurationIsNamedWithBothVersions() {
    assertThat(ExitLog.of(List.of(START, OTHER_VERSION, NORMALLY)).orElseThrow())
        .startsWith("its corosync.conf is version 5, the cluster's is 6. quorate-api fetches");
    assertThat(ExitLog.of(List.of(START, OTHER_VERSION, NORMALLY, START)))
        .as("the next try has just begun")
        .isPresent();
  }

  @Test
  void anErrorInTheFileIsQuoted() {
    List<String> log =
        List.of(
            "Dec 17 21:00:33.771 notice  [MAIN  ] Corosync Cluster Engine 3.1.7 starting up",
            "Dec 17 21:00:33.771 error   [MAIN  ] parse error in config: No valid name found",
            "Dec 17 21:00:33.771 error   [MAIN  ] Corosync Cluster Engine exiting with status 8 at"
                + " main.c:1445.");
    assertThat(ExitLog.of(log).orElseThrow())
        .startsWith("it exited with 'parse error in config: No valid name found';");
  }

  @Test
  void whatWasStoppedInOrderSaysNothing() {
    assertThat(ExitLog.of(List.of(START, OTHER_VERSION, NORMALLY, START, NORMALLY))).isEmpty();
    assertThat(ExitLog.of(List.of())).isEmpty();
  }
}
