package org.quorate.dist.answers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.quorate.api.Method;
import org.quorate.api.Verb;
import org.quorate.dist.Recording;
import org.quorate.dist.Releases;

/**
 * What a script read from a released version is still there: the status codes, keys and JSON types
 * of REST answers, and the exit codes, table headings and labels of commands. Keys and last columns
 * may be added. Each release answered {@code answers/requests.txt} on the {@link SampleNode}, and
 * {@code released/NUMBER/answers.txt} has the {@link Shape} of its answers.
 *
 * <p>With {@code -Dquorate.record=NUMBER} the test writes that file for a new release.
 */
class ReleasedAnswersTest {
  private static final List<String> RELEASES = Releases.since("0.2.0");

  /**
   * An answer that was changed on purpose. docs/upgrading.md must tell the reader about it.
   *
   * @param last the last release with the old answer
   * @param differences expressions for {@code REQUEST: DIFFERENCE}; each must occur
   */
  private record Change(String last, String name, List<String> differences) {
    Change(String last, String name, String... differences) {
      this(last, name, List.of(differences));
    }
  }

  private static final List<Change> EXCEPTIONS =
      List.of(
          new Change(
              "0.2.0",
              "the next free ID is a string, as in Proxmox VE",
              "GET /cluster/nextid(\\?vmid=900)?: data was integer, is string"),
          new Change(
              "0.2.0",
              "a missing storage is status 500, as in Proxmox VE",
              "GET /nodes/node1/storage/none/content: status was 400, is 500"),
          new Change(
              "0.2.0",
              "tags are joined with semicolons",
              "GET /nodes/node1/qemu/101/config: value /data/tags was \"web,db\", is \"web;db\"",
              "lines qm (config|pending) 101: line (cur )?tags: web,db is gone"),
          new Change(
              "0.2.0",
              "qm config prints notes percent-encoded",
              "lines qm config 101: line description: Zürich: 100%%0A is gone"),
          new Change(
              "0.2.0",
              "the new key hastate shifts the columns of the nodes",
              "table pvesh get /nodes: column ([3-9]|1[0-2]) was .*"),
          new Change(
              "0.2.0",
              "'On disk after' is 'Commit latency'",
              "labels quorate clusterfs status: label On disk after is gone"),
          new Change(
              "0.2.0",
              "the new key daemon-state shifts the columns of the HA status",
              "table pvesh get /cluster/ha/status/current: column ([4-9]|1[0-5]) was .*"),
          new Change(
              "0.2.0",
              "a start order says 'timeout' for 'at most'",
              "lines ha-manager order list: line dbfirst: .*, at most 300 s is gone"),
          new Change(
              "0.2.0",
              "a fence device counts only once it is verified",
              "lines ha-manager status: line fencing armed \\(watchdog and fence devices\\) is gone"),
          new Change(
              "0.3.0",
              "lists have the columns of Proxmox VE first",
              "table (pvesh get /.*|pveum .* list.*): column \\d+ was .*"),
          new Change(
              "0.3.0",
              "no node is allowed for a locked guest, nor one that cannot be asked",
              "GET /nodes/node1/qemu/100/migrate\\?target=node2: data.allowed_nodes\\[] is gone",
              "GET /nodes/node1/qemu/103/migrate: data.allowed_nodes\\[] is gone"),
          new Change(
              "0.4.0",
              "the new key owner shifts the last column of a storage's content",
              "table pvesh get /nodes/node1/storage/shared/content: column 14 was subtype, is owner"));

  private static Map<String, List<String>> shapes;
  private static Map<String, String> answers;
  private static List<String> getMethods;

  @BeforeAll
  static void ask(@TempDir Path directory) throws Exception {
    try (SampleNode node = new SampleNode(directory)) {
      Requests requests = new Requests(node);
      shapes = requests.sendAll();
      answers = requests.answers();
      getMethods =
          node.methods().stream().filter(one -> one.verb() == Verb.GET).map(Method::path).toList();
    }
    Recording.saveIfAsked("answers.txt", () -> Outline.text(shapes));
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void everyAnswerHasWhatItHad(String release) throws IOException {
    List<String> excepted =
        EXCEPTIONS.stream()
            .filter(change -> Releases.since(release).contains(change.last()))
            .flatMap(change -> change.differences().stream())
            .toList();

    List<String> broken = new ArrayList<>();
    for (Difference difference : differences(release)) {
      if (excepted.stream().noneMatch(difference::matches)) {
        String answer = answers.getOrDefault(difference.request(), "").strip();
        broken.add(difference + "\n  now: " + answer.substring(0, Math.min(answer.length(), 200)));
      }
    }

    assertThat(String.join("\n", broken)).as("changes since %s", release).isEmpty();
  }

  @ParameterizedTest
  @FieldSource("EXCEPTIONS")
  void everyExceptionIsNeeded(Change change) throws IOException {
    List<Difference> differences = differences(change.last());

    assertThat(change.differences())
        .as(change.name())
        .allMatch(expression -> differences.stream().anyMatch(one -> one.matches(expression)));
  }

  /** A new GET method needs a request, or else a reason, so that the next release records it. */
  @Test
  void theMethodsWithoutAnAnswerAreListed() throws IOException {
    Set<String> unanswered = new TreeSet<>(getMethods);
    unanswered.removeAll(answered(shapes));

    assertThat(unanswered)
        .as("answers/not-recorded.txt")
        .containsExactlyInAnyOrderElementsOf(notRecorded());
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void everyOtherMethodOfTheReleaseIsRecorded(String release) throws IOException {
    Set<String> missing = new TreeSet<>();
    Outline.resource("released/" + release + "/methods.tsv")
        .lines()
        .filter(line -> line.startsWith("GET\t"))
        .forEach(line -> missing.add(line.split("\t", -1)[1]));
    assertThat(missing).isNotEmpty();

    missing.removeAll(answered(recorded(release)));
    notRecorded().forEach(missing::remove);
    if (release.equals("0.3.0")) { // it had no such objects, and could only report them as missing
      missing.removeIf(path -> path.matches(".*/(acme|firewall)/.*}"));
    }

    assertThat(missing).isEmpty();
  }

  private record Difference(String request, String text) {
    boolean matches(String expression) {
      return toString().matches(expression);
    }

    @Override
    public String toString() {
      return request + ": " + text;
    }
  }

  private static List<Difference> differences(String release) throws IOException {
    List<Difference> differences = new ArrayList<>();
    recorded(release)
        .forEach((request, facts) -> {
          List<String> now = shapes.get(request);
          (now == null ? List.of("it is not sent any more") : Shape.differences(facts, now))
              .forEach(text -> differences.add(new Difference(request, text)));
        });
    return differences;
  }

  private static Map<String, List<String>> recorded(String release) throws IOException {
    return Outline.read("released/" + release + "/answers.txt");
  }

  private static List<String> notRecorded() throws IOException {
    return Outline.read("answers/not-recorded.txt").values().stream()
        .flatMap(List::stream)
        .toList();
  }

  /** The GET methods that answered a request with status 200. */
  private static Set<String> answered(Map<String, List<String>> byRequest) {
    Set<String> methods = new TreeSet<>();
    byRequest.forEach((request, facts) -> {
      if (request.startsWith("GET ") && facts.contains("status" + Shape.IS + 200)) {
        method(request.substring("GET ".length()).split("\\?", 2)[0]).ifPresent(methods::add);
      }
    });
    return methods;
  }

  /** Of the methods that match a path, the one with the fewest variables. */
  private static Optional<String> method(String path) {
    List<String> segments = List.of(path.split("/", -1));
    return getMethods.stream()
        .filter(template -> matches(List.of(template.split("/", -1)), segments))
        .min(Comparator.comparingLong(template -> template.chars().filter(c -> c == '{').count()));
  }

  private static boolean matches(List<String> template, List<String> path) {
    return template.size() == path.size()
        && IntStream.range(0, path.size())
            .allMatch(i -> template.get(i).startsWith("{") || template.get(i).equals(path.get(i)));
  }
}
