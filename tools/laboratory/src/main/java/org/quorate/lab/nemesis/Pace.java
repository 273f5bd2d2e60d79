package org.quorate.lab.nemesis;

import java.util.Random;

/** Controls the rate of all clients, and pauses or stops them. */
final class Pace {
  private final int restMillisMax;
  private boolean resting;
  private boolean ended;
  private int active;

  /**
   * @param restMillisMax the longest pause between two operations of a client
   */
  Pace(int restMillisMax) {
    this.restMillisMax = restMillisMax;
  }

  /** Returns when the next operation may begin; false when the client is to stop. */
  boolean next(Random random) throws InterruptedException {
    if (restMillisMax > 0) {
      Thread.sleep(random.nextInt(restMillisMax));
    }
    synchronized (this) {
      while (resting && !ended) {
        active--;
        notifyAll();
        while (resting && !ended) {
          wait();
        }
        active++;
      }
      return !ended;
    }
  }

  synchronized void started() {
    active++;
  }

  /** Pauses the clients, and returns when no operation is in progress. */
  synchronized void rest() throws InterruptedException {
    resting = true;
    while (active > 0) {
      wait();
    }
  }

  synchronized void goOn() {
    resting = false;
    notifyAll();
  }

  synchronized void end() {
    ended = true;
    notifyAll();
  }
}
