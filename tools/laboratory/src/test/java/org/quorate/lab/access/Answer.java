package org.quorate.lab.access;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * All that a client receives for a request. Each character stands for one byte.
 *
 * @param head the status line and the headers
 * @param taskStatus the exit status of the task that the request started, if it started one
 * @param taskLog the log of that task, or empty
 */
public record Answer(
    int status, String head, String body, Optional<String> taskStatus, String taskLog) {
  public JsonNode data() {
    return JsonMapper.shared().readTree(body).path("data");
  }

  /** Whether the request was accepted and its task, if any, did not fail. */
  boolean succeeded() {
    return status == 200
        && taskStatus.map(exit -> exit.equals("OK") || exit.startsWith("WARNINGS")).orElse(true);
  }

  String text() {
    return String.join("\n", head, body, taskStatus.orElse(""), taskLog);
  }

  @Override
  public String toString() {
    return status + " " + body.strip() + taskStatus.map(exit -> ", task: " + exit).orElse("");
  }
}
