package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** The manual and the console know each finding of the health checks. */
class FindingsPageTest {
  private static final Path FILE = Documents.ROOT.resolve("docs/reference/findings.md");
  private static final FindingsPage PAGE = new FindingsPage(templates());

  private static SortedMap<String, String> templates() {
    Pattern call =
        Pattern.compile(
            "Message\\.of\\(\\s*\"((?:finding|remedy|health)\\.[^\"]+)\",\\s*\"([^\"]*)\"");
    SortedMap<String, String> templates = new TreeMap<>();
    Documents.SOURCES
        .files()
        .forEach((file, source) -> {
          if (file.toString().contains("/src/main/") && source.contains("Message.of(")) {
            call.matcher(source.replaceAll("\"\\s*\\+\\s*\"", ""))
                .results()
                .forEach(found -> templates.put(found.group(1), found.group(2)));
          }
        });
    return templates;
  }

  /** Regenerates the page when it is outdated, and fails once: commit it with the change. */
  @Test
  void thePageIsCurrent() throws IOException {
    boolean current = Files.exists(FILE) && Files.readString(FILE).equals(PAGE.text());
    if (!current) {
      Files.writeString(FILE, PAGE.text());
    }
    assertThat(current)
        .as("docs/reference/findings.md was outdated and has been regenerated")
        .isTrue();
  }

  @Test
  void eachFindingHasARemedyAndEachRemedyAFinding() {
    assertThat(PAGE.findings()).isNotEmpty().noneMatch(code -> PAGE.remedies(code).isEmpty());
    assertThat(PAGE.codes("remedy."))
        .allMatch(remedy ->
            PAGE.findings().stream().anyMatch(code -> FindingsPage.applies(remedy, code)));
  }

  @Test
  void eachMessageHasAFrenchTranslation() {
    Path french = Documents.ROOT.resolve("modules/web/src/ui/messages-fr/health.json");
    assertThat(JsonMapper.shared().readTree(french).propertyNames())
        .containsAll(PAGE.templates().keySet());
  }
}
