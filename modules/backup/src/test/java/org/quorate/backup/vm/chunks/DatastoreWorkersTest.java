package org.quorate.backup.vm.chunks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.quorate.datastore.StallGuard;
import org.quorate.model.StorageId;

class DatastoreWorkersTest {
  @Test
  void aStoppedTaskLeavesAHungAccessWhoseBuffersAreFreedOnlyAfterIt() throws Exception {
    Semaphore responds = new Semaphore(0);
    CountDownLatch freed = new CountDownLatch(1);
    Thread task = Thread.currentThread();
    try (DatastoreWorkers workers = new DatastoreWorkers(new StorageId("ds"))) {
      StallGuard guard = workers.guard();
      assertThatThrownBy(() ->
              guard.run(() -> {
                task.interrupt();
                responds.acquireUninterruptibly();
              }))
          .isInstanceOf(InterruptedIOException.class);
      assertThat(Thread.interrupted()).isTrue();

      guard.release(freed::countDown);

      assertThat(freed.getCount()).isOne();
      responds.release();
    }
    freed.await();
  }
}
