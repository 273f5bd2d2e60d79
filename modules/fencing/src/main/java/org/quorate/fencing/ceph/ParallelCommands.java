package org.quorate.fencing.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.quorate.model.io.ErrorText;

/** Runs several Ceph commands at once, since each spends most of its time starting. */
final class ParallelCommands {
  private ParallelCommands() {}

  interface Call<T> {
    T run(String[] words) throws IOException;
  }

  /** A failure is thrown when all have ended. */
  static <T> List<T> run(List<List<String>> commands, Call<T> call) throws IOException {
    List<Future<T>> calls = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (List<String> words : commands) {
        calls.add(threads.submit(() -> call.run(words.toArray(String[]::new))));
      }
    }
    List<T> answers = new ArrayList<>();
    for (Future<T> one : calls) {
      if (one.state() != Future.State.SUCCESS) {
        throw new IOException(ErrorText.describe(one.exceptionNow()), one.exceptionNow());
      }
      answers.add(one.resultNow());
    }
    return answers;
  }
}
