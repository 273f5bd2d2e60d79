package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.Documents.ROOT;
import static org.quorate.dist.Documents.documents;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.api.host.ProductVersion;

/** The build, the product, the changelog and the table of releases agree on version numbers. */
class ReleasesTest {
  @Test
  void theProductReportsTheVersionOfItsBuild() throws IOException {
    assertThat(ProductVersion.row().repoid()).isEqualTo("quorate-" + builtVersion());
  }

  @Test
  void theChangelogHasASectionForThisVersionAndForEachRelease() throws IOException {
    String current = builtVersion().replace("-SNAPSHOT", "");
    List<String> released =
        found(
            "^\\| (\\d+\\.\\d+\\.\\d+) \\| `[0-9a-f]{8}` \\|",
            documents().get(Path.of("docs/upgrading.md")));

    assertThat(released).endsWith("0.3.0", "0.2.0", "0.1.0");
    assertThat(found("^## ([\\d.]+)", documents().get(Path.of("CHANGELOG.md"))))
        .isEqualTo(Stream.concat(Stream.of(current), released.stream()).distinct().toList());
  }

  private static String builtVersion() throws IOException {
    return found("^  <version>(.*)</version>", Files.readString(ROOT.resolve("pom.xml")))
        .getFirst();
  }

  private static List<String> found(String line, String text) {
    return Pattern.compile(line, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
