package org.quorate.dist.answers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Sends the requests of {@code answers/requests.txt}, which describes its format, in order. */
final class Requests {
  private static final Duration POLL = Duration.ofMillis(50);

  private final SampleNode node;
  private final Map<String, String> variables = new HashMap<>();

  /** The complete answers, for the message of a failure. */
  private final Map<String, String> answers = new LinkedHashMap<>();

  Requests(SampleNode node) {
    this.node = node;
  }

  /** The {@link Shape} of each answer, by request. */
  Map<String, List<String>> sendAll() throws Exception {
    Map<String, List<String>> shapes = new LinkedHashMap<>();
    for (var entry : Outline.read("answers/requests.txt").entrySet()) {
      String request = entry.getKey();
      List<String> options = entry.getValue();
      List<String> awaited = arguments(options, "await");
      List<String> facts =
          awaited.isEmpty()
              ? send(request, options)
              : until(request, () -> send(request, options), found -> settled(found, awaited));
      List<String> varying = arguments(options, "varies");
      shapes.put(
          request,
          facts.stream()
              .filter(fact -> varying.stream().noneMatch(one -> fact.matches(one + ".*")))
              .toList());
    }
    return shapes;
  }

  /** An error is an answer too: no background job corrects it. */
  private static boolean settled(List<String> facts, List<String> awaited) {
    return facts.containsAll(awaited) || !facts.contains("status" + Shape.IS + 200);
  }

  Map<String, String> answers() {
    return answers;
  }

  private List<String> send(String request, List<String> options) throws Exception {
    String expanded = request;
    for (var variable : variables.entrySet()) {
      expanded = expanded.replace(variable.getKey(), variable.getValue());
    }
    List<String> words = List.of(expanded.split(" "));
    return words.getFirst().matches("[A-Z]+")
        ? call(request, words.getFirst(), words.getLast(), options)
        : run(request, words.getFirst(), words.subList(1, words.size()));
  }

  private List<String> call(String request, String verb, String target, List<String> options)
      throws Exception {
    List<String> parts = List.of(target.split("[?&]"));
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : parts.subList(1, parts.size())) {
      String[] nameAndValue = parameter.split("=", 2);
      parameters.put(nameAndValue[0], URLDecoder.decode(nameAndValue[1], UTF_8));
    }
    JsonNode answer = node.call(verb, parts.getFirst(), parameters);
    answers.put(request, answer.toString());
    List<String> facts = new ArrayList<>(Shape.ofJson(answer));
    for (String pointer : arguments(options, "value")) {
      facts.add("value " + pointer + Shape.IS + answer.at(pointer));
    }
    for (String keep : arguments(options, "keep")) {
      String[] nameAndPointer = keep.split(" ", 2);
      variables.put(nameAndPointer[0], answer.at(nameAndPointer[1]).asString(""));
    }
    JsonNode data = answer.path("data");
    if (data.isString() && data.asString().startsWith("UPID:")) {
      awaitTask(data.asString());
    }
    return facts;
  }

  private void awaitTask(String upid) throws IOException {
    String task = "/nodes/node1/tasks/" + upid;
    JsonNode status =
        until(
            upid,
            () -> node.call("GET", task + "/status", Map.of()).path("data"),
            found -> found.has("exitstatus"));
    assertThat(status.path("exitstatus").asString())
        .as("%s", node.call("GET", task + "/log", Map.of()))
        .matches("OK|WARNINGS.*");
  }

  private List<String> run(String request, String kind, List<String> command) throws IOException {
    SampleNode.Run run = node.run(command);
    answers.put(request, run.output() + run.errors());
    List<String> facts = new ArrayList<>(List.of("exit" + Shape.IS + run.exit()));
    facts.addAll(
        switch (kind) {
          case "table" -> Shape.ofTable(run.output());
          case "labels" -> Shape.ofLabels(run.output());
          case "lines" -> Shape.ofLines(run.output());
          case "exit" -> List.of();
          default -> throw new IllegalArgumentException("unknown kind of request: " + request);
        });
    return facts;
  }

  private static <T> T until(String what, Callable<T> ask, Predicate<T> done) {
    return await(what).pollDelay(Duration.ZERO).pollInterval(POLL).until(ask, done);
  }

  private static List<String> arguments(List<String> options, String name) {
    return options.stream()
        .filter(option -> option.startsWith(name + " "))
        .map(option -> option.substring(name.length() + 1))
        .toList();
  }
}
