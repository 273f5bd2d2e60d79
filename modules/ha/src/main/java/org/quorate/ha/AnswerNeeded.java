package org.quorate.ha;

/**
 * Unwinds a state machine's round when a required answer is missing. The machine converts it to
 * {@link Step.Ask} and never propagates it. A round has no side effects until it is done, so
 * unwinding is safe at any point.
 */
public final class AnswerNeeded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Question question;

  public AnswerNeeded(Question question) {
    super(null, null, false, false);
    this.question = question;
  }

  public Question question() {
    return question;
  }
}
