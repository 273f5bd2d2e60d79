package org.quorate.clusterfs.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Patience;

/** The loop never ticks again here, so a lost wake-up leaves an item behind. */
class SharedLoopTest implements SharedLoop.Work<Runnable> {
  private final SharedLoop<Runnable> loop = new SharedLoop<>(128, Duration.ofDays(1)::toMillis);
  private final List<String> happened = new CopyOnWriteArrayList<>();
  private final AtomicInteger inside = new AtomicInteger();
  private final AtomicReference<Thread> own = new AtomicReference<>();

  @Override
  public void pass(Supplier<Runnable> next, boolean tick) {
    assertThat(inside.incrementAndGet()).isOne();
    own.compareAndSet(null, Thread.currentThread());
    Runnable item = next.get();
    if (item != null) {
      item.run();
    }
    inside.decrementAndGet();
  }

  @Override
  public void failed(Throwable bug) {
    happened.add("failed: " + bug.getMessage());
  }

  @Override
  public void ended() {
    happened.add("ended");
  }

  @BeforeEach
  void start() {
    loop.start("loop", this);
    await().until(() -> own.get() != null && own.get().getState() == Thread.State.TIMED_WAITING);
  }

  @AfterEach
  void stop() {
    loop.stop();
  }

  @Test
  void aVisitorProcessesItsOwnItem() {
    loop.add(() -> happened.add(Thread.currentThread().getName()));
    loop.visit();
    assertThat(happened).containsExactly(Thread.currentThread().getName());
  }

  @Test
  void concurrentVisitorsLoseNoItemAndKeepTheirOrder() {
    List<List<Integer>> seen =
        IntStream.range(0, 4).<List<Integer>>mapToObj(_ -> new ArrayList<>()).toList();
    AtomicInteger done = new AtomicInteger();
    for (List<Integer> list : seen) {
      Thread.ofPlatform()
          .start(() ->
              IntStream.range(0, 5000)
                  .forEach(i -> {
                    loop.add(() -> {
                      list.add(i);
                      done.incrementAndGet();
                    });
                    loop.visit();
                  }));
    }
    await().until(() -> done.get() == 20_000);
    assertThat(seen).containsOnly(IntStream.range(0, 5000).boxed().toList());
    assertThat(happened).isEmpty();
  }

  @Test
  void aBugInAVisitorsPassEndsTheLoop() {
    loop.add(() -> {
      throw new IllegalStateException("bug");
    });
    loop.add(() -> happened.add("later"));
    loop.visit();
    await().until(() -> happened.size() == 2);
    assertThat(happened).containsExactlyInAnyOrder("failed: bug", "ended");
  }

  @Test
  void acknowledgementsRestOnlyUntilTheyAreNeeded() throws InterruptedException {
    AtomicBoolean needed = new AtomicBoolean();
    AckPacing pacing = new AckPacing(needed::get, Duration.ofDays(1));
    assertThat(Thread.ofPlatform().daemon().start(pacing::rest).join(Patience.LIMIT))
        .as("no rest without an acknowledgement")
        .isTrue();
    pacing.received();
    Thread receiver = Thread.ofPlatform().daemon().start(pacing::rest);
    await().until(() -> receiver.getState() == Thread.State.TIMED_WAITING);
    needed.set(true);
    pacing.check();
    assertThat(receiver.join(Patience.LIMIT)).isTrue();
    pacing.received();
    assertThat(Thread.ofPlatform().daemon().start(pacing::rest).join(Patience.LIMIT)).isTrue();
  }

  @Test
  void anAlarmReplacesTheOneBefore() {
    loop.setAlarm(() -> happened.add("first"), Duration.ofHours(1).toMillis());
    loop.setAlarm(() -> happened.add("second"), 5);
    await().until(() -> !happened.isEmpty());
    assertThat(happened).containsExactly("second");
  }
}
