package org.quorate.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * The answers collected so far to the questions of one round.
 *
 * @param locks the results of the locks requested so far
 * @param commands taken from {@code ha/crm_commands}; null = not requested
 * @param jobs the jobs completed within this round, in request order
 */
public record Answers(
    Map<LockName, LockAnswer> locks, @Nullable CommandBatch commands, List<JobAnswer> jobs) {
  public Answers {
    locks = Map.copyOf(locks);
    jobs = List.copyOf(jobs);
  }

  public static Answers none() {
    return new Answers(Map.of(), null, List.of());
  }

  public Answers with(LockName lock, LockAnswer answer) {
    Map<LockName, LockAnswer> more = new TreeMap<>(locks);
    more.put(lock, answer);
    return new Answers(more, commands, jobs);
  }

  /** Adds a lock result, for a caller that cannot distinguish acquiring from refreshing. */
  public Answers with(LockName lock, boolean held) {
    return with(lock, held ? LockAnswer.KEPT : LockAnswer.REFUSED);
  }

  public Answers with(CommandBatch batch) {
    return new Answers(locks, batch, jobs);
  }

  /** Adds command lines without a batch id, for a caller whose round cannot be interrupted. */
  public Answers withCommandLines(List<String> lines) {
    return with(new CommandBatch("", lines));
  }

  public Answers withJob(JobAnswer answer) {
    List<JobAnswer> more = new ArrayList<>(jobs);
    more.add(answer);
    return new Answers(locks, commands, more);
  }

  /**
   * The result of the lock request.
   *
   * @throws AnswerNeeded if the lock has not been requested yet
   */
  public LockAnswer lock(LockName lock, Set<NodeName> breakIfHeldBy) {
    LockAnswer answer = locks.get(lock);
    if (answer == null) {
      throw new AnswerNeeded(new Question.TakeLock(lock, breakIfHeldBy));
    }
    return answer;
  }

  /**
   * The lines taken from {@code ha/crm_commands}.
   *
   * @throws AnswerNeeded if they have not been requested yet
   */
  public CommandBatch takenCommands() {
    if (commands == null) {
      throw new AnswerNeeded(new Question.TakeCommandLines());
    }
    return commands;
  }
}
