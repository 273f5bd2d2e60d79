package org.quorate.api.storagemodel;

import java.io.IOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.quorate.api.ApiException;

/** A command made concrete: what to run, what it must change, and whether it may be refused. */
final class Plan {
  enum Expectation {
    SUCCESS,
    REFUSAL,
    /** A refusal is legal if it changes nothing. */
    EITHER
  }

  /** Throws {@link ApiException} if the product refuses or fails. */
  interface Action {
    void run() throws IOException, InterruptedException;
  }

  /** The node on which it runs. */
  final String node;

  /** As an administrator would type it. */
  final String text;

  final Action action;

  /** Applied to the model if the action succeeds. */
  Consumer<Model> effect = model -> {};

  /** Applied to the model whether or not it succeeds. */
  Consumer<Model> attempt = model -> {};

  /** Whether it can succeed in that state, which a concurrent command may have brought about. */
  Predicate<Model> precondition = model -> true;

  Expectation expectation = Expectation.EITHER;

  /** Counted separately in the statistics, such as {@code live}. */
  String variant = "";

  final Set<Fault> faults = EnumSet.noneOf(Fault.class);

  /** Where storage faults strike. */
  Optional<Space> destination = Optional.empty();

  /** Whether the documented recovery from an interruption is to give the command again. */
  Predicate<Observation> needsRepeat = seen -> false;

  /** What an interruption may leave in addition to the state before or after the command. */
  Optional<Consumer<Model>> interruption = Optional.empty();

  /** Whether {@link #loss} is legal, given whether a fault struck; asked after the action. */
  Predicate<Boolean> allowsLoss = faulty -> false;

  /** A loss of data that may follow the effect. */
  Consumer<Model> loss = model -> {};

  /** What {@link Fault#CONCURRENT_COLLECTION} runs. */
  Action collection = () -> {};

  /** Checks what holds only directly after the command, if no fault has struck. */
  BiConsumer<Observation, Statistics> postcondition = (_, _) -> {};

  /** Disks whose first write follows, so that no two disks are alike. */
  List<String> newDisks = List.of();

  Plan(String node, String text, Action action) {
    this.node = node;
    this.text = text;
    this.action = action;
  }

  Plan effect(Consumer<Model> change) {
    effect = effect.andThen(change);
    return this;
  }

  Plan onAttempt(Consumer<Model> change) {
    attempt = attempt.andThen(change);
    return this;
  }

  Plan requires(Predicate<Model> condition) {
    precondition = precondition.and(condition);
    return this;
  }

  Plan mustSucceedIf(boolean condition) {
    if (condition && expectation == Expectation.EITHER) {
      expectation = Expectation.SUCCESS;
    }
    return this;
  }

  Plan mustBeRefusedIf(boolean condition) {
    if (condition) {
      expectation = Expectation.REFUSAL;
    }
    return this;
  }

  Plan variant(String name) {
    variant = name;
    return this;
  }

  Plan under(Fault... possible) {
    faults.addAll(List.of(possible));
    return this;
  }

  Plan writesTo(Space space) {
    destination = Optional.of(space);
    return under(Fault.FULL_STORAGE, Fault.WRITE_ERRORS);
  }

  Plan underCollection(Action concurrent) {
    collection = concurrent;
    return under(Fault.CONCURRENT_COLLECTION);
  }

  Plan ensures(BiConsumer<Observation, Statistics> check) {
    postcondition = check;
    return this;
  }

  Plan repeatIf(Predicate<Observation> needed) {
    needsRepeat = needed;
    return this;
  }

  Plan interruptionMay(Consumer<Model> change) {
    interruption = Optional.of(change);
    return this;
  }

  Plan mayLose(Predicate<Boolean> allowed, Consumer<Model> change) {
    allowsLoss = allowed;
    loss = change;
    return this;
  }

  Plan creates(Collection<String> disks) {
    newDisks = List.copyOf(disks);
    return this;
  }

  Optional<Plan> planned() {
    return Optional.of(this);
  }
}
