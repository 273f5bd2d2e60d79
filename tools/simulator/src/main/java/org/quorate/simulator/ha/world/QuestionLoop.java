package org.quorate.simulator.ha.world;

import java.util.HashMap;
import java.util.Map;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.model.NodeName;

/** Asks nodes whether they fence themselves, modelled on {@code ha.daemon.SelfFencingRounds}. */
final class QuestionLoop {
  /**
   * @param askedMs before the question was sent
   */
  record Answer(SelfFencing state, long askedMs) {}

  private final HaProcess process;
  private final World world;
  private final SimNode self;

  /** Each node's answer to the latest question that it has answered; removed when it expires. */
  private final Map<NodeName, Answer> answers = new HashMap<>();

  QuestionLoop(HaProcess process) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
  }

  /** The answers that have not expired. */
  Map<NodeName, Answer> valid() {
    Map<NodeName, Answer> valid = new HashMap<>(answers);
    valid.values().removeIf(this::hasExpired);
    return valid;
  }

  private boolean hasExpired(Answer answer) {
    return self.clock.monotonicMs() - answer.askedMs() >= SelfFencing.VALID_MS;
  }

  void round() {
    if (process.profile != Profile.FAST || !self.quorate()) {
      return;
    }
    for (SimNode other : world.nodes()) {
      boolean doubtful =
          self.members().contains(other.name)
              ? !world.cluster.isLinked(self, other)
              : process.fencing.needsProof(other.name);
      if (other != self && doubtful) {
        ask(other);
      }
    }
    if (answers.values().removeIf(this::hasExpired)) {
      process.later(0, process.fencing::observe);
    }
  }

  private void ask(SimNode other) {
    long askedMs = self.clock.monotonicMs();
    world.secondNetwork.send(
        self,
        other,
        () -> {
          Answer answer =
              new Answer(world.brokenRules.selfFencing(other.watchdog.answer()), askedMs);
          world.secondNetwork.send(other, self, () -> receive(other.name, answer));
        });
  }

  private void receive(NodeName from, Answer answer) {
    Answer last = answers.get(from);
    if (self.runs(process) && (last == null || last.askedMs() < answer.askedMs())) {
      answers.put(from, answer);
      process.fencing.observe();
    }
  }
}
