package org.quorate.ha;

import java.util.List;
import java.util.function.Function;

/**
 * The result of one call of a state machine. A question has no side effects: the caller answers it
 * and calls again with the same memory and reading plus the new answer, until the machine is done.
 *
 * @param <M> the machine's memory
 * @param <C> its commands, executed in order
 */
public sealed interface Step<M, C> {
  record Ask<M, C>(Question question) implements Step<M, C> {}

  record Done<M, C>(M memory, List<C> commands) implements Step<M, C> {
    public Done {
      commands = List.copyOf(commands);
    }
  }

  /**
   * The environment that answers a state machine's questions.
   *
   * @param <X> aborts the round before any command is executed
   */
  interface World<X extends Exception> {
    /** Returns the previous answers plus the answer to this question. */
    Answers answer(Answers answers, Question question) throws X;
  }

  /**
   * Answers questions until the machine is done; the caller executes the resulting commands.
   *
   * @param machine calls the machine, each time with the same memory and reading
   */
  static <M, C, X extends Exception> Done<M, C> untilDone(
      Function<Answers, Step<M, C>> machine, World<X> world) throws X {
    return untilDone(Answers.none(), machine, world);
  }

  /** The same with answers that are known beforehand. */
  static <M, C, X extends Exception> Done<M, C> untilDone(
      Answers known, Function<Answers, Step<M, C>> machine, World<X> world) throws X {
    Answers answers = known;
    while (true) {
      switch (machine.apply(answers)) {
        case Ask<M, C>(Question question) -> answers = world.answer(answers, question);
        case Done<M, C> done -> {
          return done;
        }
      }
    }
  }
}
