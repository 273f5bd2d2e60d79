package org.quorate.corosync.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.corosync.CorosyncUnavailable;

/** One connection serves many queries, and is replaced after Corosync restarts. */
class PersistentConnectionTest {
  private final List<String> story = new ArrayList<>();

  /** Which run of Corosync answers; 0 while it is down. */
  private int life = 1;

  /** A connection to one run of Corosync. */
  private final class Line implements AutoCloseable {
    private final int of = life;

    int answer() throws CorosyncUnavailable {
      if (of != life) {
        throw new CorosyncUnavailable("gone", true);
      }
      return of;
    }

    @Override
    public void close() {
      story.add("closed " + of);
    }
  }

  private Line open() throws CorosyncUnavailable {
    if (life == 0) {
      throw new CorosyncUnavailable("not running", true);
    }
    story.add("opened " + life);
    return new Line();
  }

  @Test
  void itIsOpenedOnceAndAgainAfterARestart() throws Exception {
    try (PersistentConnection<Line> kept = new PersistentConnection<>(this::open)) {
      assertThat(kept.ask(Line::answer)).isEqualTo(1);
      assertThat(kept.ask(Line::answer)).isEqualTo(1);
      life = 2;
      assertThat(kept.ask(Line::answer)).isEqualTo(2);
    }
    assertThat(story).containsExactly("opened 1", "closed 1", "opened 2", "closed 2");
  }

  @Test
  void whoAsksIsToldThatCorosyncDoesNotRunAndAsksAgainLater() throws Exception {
    try (PersistentConnection<Line> kept = new PersistentConnection<>(this::open)) {
      assertThat(kept.ask(Line::answer)).isEqualTo(1);
      life = 0;
      assertThatThrownBy(() -> kept.ask(Line::answer)).hasMessage("not running");
      life = 3;
      assertThat(kept.ask(Line::answer)).isEqualTo(3);
    }
    assertThat(story).containsExactly("opened 1", "closed 1", "opened 3", "closed 3");
  }

  @Test
  void aNewConnectionThatFailsTooIsNotKept() {
    try (PersistentConnection<Line> kept = new PersistentConnection<>(this::open)) {
      assertThatThrownBy(() ->
              kept.ask(line -> {
                throw new CorosyncUnavailable("busy");
              }))
          .hasMessage("busy");
    }
    assertThat(story).containsExactly("opened 1", "closed 1");
  }
}
