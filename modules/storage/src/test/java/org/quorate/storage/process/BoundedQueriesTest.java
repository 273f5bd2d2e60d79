package org.quorate.storage.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A query that hangs holds up neither its caller nor other groups, and is not repeated. */
class BoundedQueriesTest {
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void aHungGroupGetsOneThreadAndItsLateAnswerCounts() throws Exception {
    BoundedQueries<String, String> queries = new BoundedQueries<>();
    CompletableFuture<String> hang = new CompletableFuture<>();
    assertThat(queries.start("nas", "a", SHORT, hang::join).get()).isEmpty();
    assertThat(queries.start("nas", "a", SHORT, () -> "again").get()).isEmpty();
    assertThat(queries.start("nas", "b", SHORT, () -> "another").get()).isEmpty();
    assertThat(queries.start("local", "c", LONG, () -> "fine").get()).contains("fine");
    BoundedQueries.Pending<String> joined = queries.start("nas", "a", LONG, () -> "again");
    hang.complete("late");
    assertThat(joined.get()).contains("late");
    queries.forget("a");
    assertThat(queries.start("nas", "a", LONG, () -> "again").get()).contains("again");
  }

  @Test
  void aQueryThatNeverReturnsIsAbandoned() throws Exception {
    BoundedQueries<String, String> queries = new BoundedQueries<>(SHORT, 1);
    CompletableFuture<String> never = new CompletableFuture<>();
    CompletableFuture<String> back = new CompletableFuture<>();
    try {
      assertThat(queries.start("nas", "a", SHORT, never::join).get()).isEmpty();
      BoundedQueries.Pending<String> retried = queries.start("nas", "a", LONG, back::join);
      back.complete("back");
      assertThat(retried.get()).contains("back");
      assertThat(queries.start("nas", "b", LONG, () -> "another").get()).contains("another");
    } finally {
      never.complete("");
    }
  }

  @Test
  void noMoreQueriesAreAbandonedThanAllowed() throws Exception {
    var queries = new BoundedQueries<String, String>(Duration.ZERO, 1);
    var hang = new CompletableFuture<String>();
    assertThat(queries.start("lun", "a", Duration.ZERO, hang::join).get()).isEmpty();
    assertThat(queries.start("lun", "a", Duration.ZERO, hang::join).get()).isEmpty();
    var third = queries.start("lun", "a", LONG, () -> "a third thread");
    hang.complete("joined");
    assertThat(third.get()).contains("joined");
  }
}
