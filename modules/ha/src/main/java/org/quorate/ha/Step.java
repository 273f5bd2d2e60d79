package org.quorate.ha;

import java.util.List;
import java.util.function.Function;

/**
 * What one call of a machine gives. While it asks, nothing has happened: the caller answers the
 * question and calls again with the same memory and reading and one answer more, until it is done.
 *
 * @param <M> the machine's memory
 * @param <C> its commands, carried out in order
 */
public sealed interface Step<M, C> {
  record Ask<M, C>(Question question) implements Step<M, C> {}

  record Done<M, C>(M memory, List<C> commands) implements Step<M, C> {
    public Done {
      commands = List.copyOf(commands);
    }
  }

  /**
   * The world as a machine asks it.
   *
   * @param <X> ends the round early, with nothing carried out
   */
  interface World<X extends Exception> {
    /** Everything answered so far, and the answer to this question. */
    Answers answer(Answers answers, Question question) throws X;
  }

  /**
   * Asks and answers until the machine is done; its commands are left to the caller.
   *
   * @param machine calls the machine, each time with the same memory and reading
   */
  static <M, C, X extends Exception> Done<M, C> untilDone(
      Function<Answers, Step<M, C>> machine, World<X> world) throws X {
    Answers answers = Answers.none();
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
