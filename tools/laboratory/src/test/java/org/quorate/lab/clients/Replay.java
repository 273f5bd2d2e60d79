package org.quorate.lab.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.TestLab;
import org.quorate.lab.access.Answer;
import org.quorate.lab.access.Client;
import org.quorate.lab.access.Request;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends the requests of a third-party client to a lab, and checks what that client reads from the
 * answers. It goes on after a mismatch, so that one run shows them all.
 */
public final class Replay {
  /** Several rounds of the HA manager. */
  private static final Duration POLLING = Duration.ofSeconds(90);

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");
  private static final Pattern STATUS_LINE =
      Pattern.compile("HTTP/1\\.1 (.*?)](?:, [\\w-]+=\\[|}$)");
  private static final int UPLOAD_BYTES = 64 * 1024;

  private final TestLab lab;
  private final Client root;
  private final Map<String, String> values;
  private final List<String> mismatches = new ArrayList<>();

  /** Changed by the steps {@code user}, {@code token} and {@code through}. */
  private Client client;

  /**
   * @param values what the sequence may refer to from its start
   */
  public Replay(TestLab lab, Client root, Map<String, String> values) {
    this.lab = lab;
    this.root = root;
    this.client = root;
    this.values = new HashMap<>(values);
  }

  /** Replays a resource of this package; {@link Step} has its format. */
  public void run(String name) throws IOException {
    List<Step> steps = read(name);
    assertThat(steps).as(name).isNotEmpty();
    for (Step step : steps) {
      try {
        note(name, step, execute(resolved(step)));
      } catch (LabFailure failed) {
        note(name, step, List.of(String.valueOf(failed.getMessage())));
      }
    }
    assertThat(String.join("\n", mismatches)).isEmpty();
  }

  static List<Step> read(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(Replay.class.getResourceAsStream(name), name)) {
      return Step.parse(new String(in.readAllBytes(), UTF_8));
    }
  }

  private void note(String name, Step step, List<String> problems) {
    problems.forEach(problem ->
        mismatches.add("%s:%d: %s: %s".formatted(name, step.line(), step.head(), problem)));
  }

  private Step resolved(Step step) {
    return new Step(
        step.line(), resolved(step.head()), step.details().stream().map(this::resolved).toList());
  }

  private String resolved(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name -> {
          String value = values.get(name.group(1));
          if (value == null) {
            throw new LabFailure("no earlier step has kept " + name.group());
          }
          return Matcher.quoteReplacement(value);
        });
  }

  private List<String> execute(Step step) {
    String[] head = step.head().split(" ", 3);
    switch (head[0]) {
      case "user" -> client = account(head[1], head[2]);
      case "token" -> client = account(head[1], head[2]).newToken("replay");
      case "through" -> client = client.through(node(head[1]));
      case "$" -> lab.run(node(head[1]), "bash", "-ec", head[2]);
      default -> {
        return step.has("poll") ? polled(step) : request(step);
      }
    }
    return List.of();
  }

  private static LabNode node(String name) {
    return new LabNode(Integer.parseInt(name.substring("node".length())));
  }

  private Client account(String name, String rights) {
    String user = name + "@pve";
    String password = UUID.randomUUID().toString();
    String role = rights.contains(".") ? name : rights;
    if (rights.contains(".")) {
      root.require(Request.of("POST", "/access/roles", "roleid=" + role, "privs=" + rights));
    }
    root.require(Request.of("POST", "/access/users", "userid=" + user, "password=" + password));
    root.require(Request.of("PUT", "/access/acl", "path=/", "users=" + user, "roles=" + role));
    return Client.login(user, password, root.entry());
  }

  private List<String> polled(Step step) {
    List<String> last = new ArrayList<>();
    try {
      new Waiting(step.head(), "the mismatches", POLLING)
          .until(() -> {
            last.clear();
            last.addAll(request(step));
            return last.isEmpty();
          });
    } catch (LabFailure timeout) {
      last.add(String.valueOf(timeout.getMessage()));
    }
    return last;
  }

  private List<String> request(Step step) {
    Answer answer = send(step);
    List<String> refusals = step.all("fails");
    if (!refusals.isEmpty()) {
      Matcher line = STATUS_LINE.matcher(answer.head());
      String status = line.find() ? line.group(1) : answer.head();
      return refusals.stream()
          .filter(expected -> !Pattern.compile(expected).matcher(status).lookingAt())
          .map(expected -> "expected the refusal '%s', but got %s".formatted(expected, status))
          .toList();
    }
    if (answer.status() != 200) {
      return List.of(answer.toString());
    }
    List<String> problems = new ArrayList<>(task(step, answer));
    step.all("<")
        .forEach(text -> Expectation.violation(text, answer.data()).ifPresent(problems::add));
    for (String kept : step.all("keep")) {
      String[] parts = kept.split(" ", 2);
      Expectation.at(parts[1], answer.data())
          .asStringOpt()
          .ifPresent(value -> values.put(parts[0], value));
    }
    return problems;
  }

  private Answer send(Step step) {
    List<String> head = Step.words(step.head());
    if (head.getFirst().equals("UPLOAD")) {
      return client.upload(
          node(head.get(1)), head.get(2), head.get(3), head.get(4), new byte[UPLOAD_BYTES]);
    }
    String body = String.join(" ", step.all(">"));
    Answer answer =
        body.startsWith("{")
            ? client.beginJson(head.get(0), head.get(1), body)
            : client.begin(
                Request.of(head.get(0), head.get(1), Step.words(body).toArray(String[]::new)));
    return step.has("background") ? answer : client.withTask(answer);
  }

  /** Several clients take a task with warnings for a failure, so only OK passes by default. */
  private static List<String> task(Step step, Answer answer) {
    Optional<String> exit = answer.taskStatus();
    if (exit.isEmpty()) {
      boolean expected = !step.all("task").isEmpty() || !step.all("log").isEmpty();
      return expected ? List.of("no task was started") : List.of();
    }
    List<String> log = JsonMapper.shared().readTree(answer.taskLog()).findValuesAsString("t");
    List<String> problems = new ArrayList<>();
    String wanted = step.all("task").stream().findFirst().orElse("OK$");
    if (!Pattern.compile(wanted).matcher(exit.get()).lookingAt()) {
      problems.add("the task ended with '%s': %s".formatted(exit.get(), log));
    }
    for (String line : step.all("log")) {
      if (log.stream().noneMatch(Pattern.compile(line).asPredicate())) {
        problems.add("no line matches '%s' in %s".formatted(line, log));
      }
    }
    return problems;
  }
}
