package org.quorate.api.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests concurrent reads and the result that each caller gets. */
class CoalescedReadTest {
  @Test
  void whoAsksDuringALookIsToldWhatTheNextOneSees() {
    AtomicInteger world = new AtomicInteger(1);
    AtomicInteger looks = new AtomicInteger();
    CountDownLatch begun = new CountDownLatch(1);
    Semaphore goOn = new Semaphore(0);
    CoalescedRead<Integer> shared =
        new CoalescedRead<>(() -> {
          int seen = world.get();
          looks.incrementAndGet();
          begun.countDown();
          goOn.acquireUninterruptibly();
          return seen;
        });
    CompletableFuture<Integer> first = asking(shared);
    await(begun);

    world.set(2);
    List<CompletableFuture<Integer>> later = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      later.add(asking(shared));
    }
    goOn.release(9);
    assertThat(first.join()).isEqualTo(1);
    assertThat(later).allSatisfy(answer -> assertThat(answer.join()).isEqualTo(2));
    assertThat(looks.get()).isBetween(2, 9);
  }

  @Test
  void aLookThatFailsIsNotTheLast() {
    AtomicInteger looks = new AtomicInteger();
    CoalescedRead<Integer> shared =
        new CoalescedRead<>(() -> {
          if (looks.incrementAndGet() == 1) {
            throw new IllegalStateException("away");
          }
          return looks.get();
        });
    assertThatThrownBy(shared::get).hasMessageContaining("away");
    assertThat(shared.get()).isEqualTo(2);
  }

  private static CompletableFuture<Integer> asking(CoalescedRead<Integer> shared) {
    return CompletableFuture.supplyAsync(shared::get, command -> Thread.ofVirtual().start(command));
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException stopped) {
      throw new AssertionError(stopped);
    }
  }
}
