package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Method;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.schema.ApiPage;
import org.quorate.api.schema.Coverage;
import org.quorate.api.schema.OpenApi;

/** The REST API's documentation matches the daemon's method table. */
class ApiPageTest {
  private static final Path PAGE = Documents.ROOT.resolve("docs/reference/api.md");

  private static List<Method> methods = List.of();

  @BeforeAll
  static void readTable(@TempDir Path directory) throws IOException {
    try (ApiDaemon daemon = Product.start(directory)) {
      methods = daemon.methods();
    }
  }

  /**
   * Regenerates the page when it is outdated, and fails once: commit it with the change. Row order
   * is ignored, so that merges need no manual work.
   */
  @Test
  void thePageIsOfTheseMethods() throws IOException {
    String page = ApiPage.of(methods);
    String before = Files.exists(PAGE) ? Files.readString(PAGE) : "";
    boolean current = lines(before).equals(lines(page));
    if (!current) {
      Files.writeString(PAGE, page);
    }
    assertThat(current).as("docs/reference/api.md was outdated and has been regenerated").isTrue();
  }

  /** Regenerates the file when it is outdated, and fails once, as for the page. */
  @Test
  void theConsoleHasTheTypesOfTheseAnswers() throws IOException {
    Path file = Documents.ROOT.resolve("modules/web/src/api/answers.ts");
    String types = AnswerTypes.of(methods);
    boolean current = Files.exists(file) && Files.readString(file).equals(types);
    if (!current) {
      Files.writeString(file, types);
    }
    assertThat(current).as("%s was outdated and has been regenerated", file).isTrue();
  }

  /** Options are {@code OptionValue}s, and another program's JSON is a {@code JsonNode}. */
  @Test
  void noDeclaredAnswerContainsObject() {
    assertThat(AnswerTypes.untyped(methods)).isEmpty();
  }

  private static Set<String> lines(String page) {
    return page.lines().collect(Collectors.toSet());
  }

  @Test
  void theDocumentForProgramsHasEveryMethodOnce() {
    Map<?, ?> paths = (Map<?, ?>) OpenApi.of(methods, "1").get("paths");
    List<Object> operations =
        paths.values().stream()
            .flatMap(path -> ((Map<?, ?>) path).values().stream())
            .map(Object.class::cast)
            .toList();
    assertThat(operations).hasSameSizeAs(methods);
    assertThat(operations.stream().map(one -> ((Map<?, ?>) one).get("operationId")))
        .doesNotHaveDuplicates();
  }

  /** For other areas, clients get the reason and an alternative. */
  @Test
  void nothingIsMissingThatBelongsToQuorate() {
    List<Coverage.Area> ours =
        Coverage.of(methods).areas().stream().filter(one -> one.elsewhere().isEmpty()).toList();
    assertThat(ours).extracting(Coverage.Area::name).contains("ceph", "ha", "qemu", "storage");
    assertThat(ours).allMatch(one -> one.missing().isEmpty() && one.lacking().isEmpty());
  }
}
