package org.quorate.api.guests;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.TaskBody;

/** Runs the work of a call as a task of the guest that the call names. */
public final class GuestTasks {
  private static final Set<String> STOPS = Set.of("qmstop", "vzstop", "hastop");
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private GuestTasks() {}

  /**
   * For a call that must not overtake a stop of its guest. Some clients send it as soon as their
   * stop has been accepted, without waiting for that task.
   */
  public static void awaitStop(Call call) throws InterruptedException {
    call.tasks().awaitEnd(STOPS, call.vmid().toString(), STOP_LIMIT);
  }

  /** Returns the task's ID, which is the call's answer. */
  public static String start(Call call, String type, TaskBody body) {
    return call.tasks().start(type, call.vmid().toString(), call.user(), body).toString();
  }

  /**
   * For a method that answers when its work is done. As a task, the work has a log, can be stopped
   * and counts towards the caller's limit.
   *
   * @param work its name in a message, such as {@code the import}
   */
  public static void await(Call call, String type, Message work, TaskBody body)
      throws InterruptedException {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    String task =
        start(
            call,
            type,
            log -> {
              try {
                body.run(log);
                done.complete(null);
              } catch (Throwable failure) {
                done.completeExceptionally(failure);
                throw failure;
              }
            });
    try {
      done.get();
    } catch (ExecutionException failed) {
      throw switch (failed.getCause()) {
        case RuntimeException refused -> refused;
        case IOException broken -> ApiException.failed(ErrorText.message(broken));
        case InterruptedException stopped ->
            ApiException.failed(
                Message.of(
                    "guest-request.task-stopped",
                    "{work} was stopped: see task {task}",
                    work,
                    task));
        case null, default ->
            ApiException.failed(
                Message.of(
                    "guest-request.task-failed", "{work} failed: see task {task}", work, task));
      };
    }
  }
}
