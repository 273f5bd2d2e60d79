package org.quorate.guest.migration;

/**
 * What the target's daemon knows of the source of one migration. A source whose word was accepted
 * may give its guest away on the strength of it; so none is accepted any more once its silence has
 * been acted on, in whatever order threads come.
 */
public final class SourceLiveness {
  private final boolean remembers;
  private long heardMs;
  private long givenMs = -1;
  private boolean over;

  /**
   * @param remembers whether this daemon was there from the beginning
   * @param nowMs of the monotonic clock, here and below; it counts as heard at this moment
   */
  public SourceLiveness(boolean remembers, long nowMs) {
    this.remembers = remembers;
    this.heardMs = nowMs;
  }

  /**
   * The source speaks.
   *
   * @return false when it was silent for too long: its QEMU here is being ended
   */
  public synchronized boolean hears(long nowMs) {
    if (!over) {
      heardMs = nowMs;
    }
    return !over;
  }

  /**
   * What to do at this moment.
   *
   * @param file where the guest's configuration is
   */
  public synchronized IncomingState.Decision decide(
      IncomingState.Qemu qemu, IncomingState.File file, boolean quorate, long nowMs) {
    givenMs = !file.isHere() ? -1 : givenMs < 0 ? nowMs : givenMs;
    boolean brought = file == IncomingState.File.BROUGHT;
    IncomingState.Decision decision =
        file == IncomingState.File.RELEASED && quorate
            ? IncomingState.released(qemu)
            : IncomingState.decide(
                new IncomingState.Observation(qemu, heardMs, givenMs, brought, quorate, remembers),
                nowMs);
    over |= decision == IncomingState.Decision.KILL;
    return decision;
  }
}
