package org.quorate.testing.runner;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InputsTest {
  private static final String LAB = "tools/laboratory/src/test/java/a/";
  private static final String DIST = "dist/src/test/java/c/";
  private static final Map<String, Unit> UNITS =
      Map.of(
          "lab", Units.testClass(Kind.LAB, LAB + "SitesTest.java"),
          "hosts", Units.script(Kind.LAB, "hosts", "bin/test-hosts"),
          "unit", Units.testClass(Kind.COMPUTE, "modules/ha/src/test/java/b/PlainTest.java"),
          "architecture", Units.testClass(Kind.COMPUTE, DIST + "RulesTest.java"));

  @TempDir Path root;

  @BeforeEach
  void createCheckout() throws IOException {
    append(LAB + "SitesTest.java", "import b.Shared;\n// See Other.\nPages.type(\"sites.md\");");
    append(LAB + "Pages.java", "Check" + "out.ROOT");
    append(LAB + "Other.java", "");
    append("modules/ha/src/test/java/b/Shared.java", "");
    append("modules/ha/src/test/java/b/Pages.java", "");
    append("modules/ha/src/test/java/b/PlainTest.java", "");
    append(DIST + "RulesTest.java", "Check" + "out.ROOT");
    append(
        "bin/test-hosts",
        "source $root/dist/src/test/hosts/steps.bash; cd modules/web; bin/released-package");
    append("bin/released-package", "sed docs/upgrading.md");
    append("docs/upgrading.md", "Releases\n");
    append("dist/src/test/hosts/steps.bash", "");
    append("docs/sites.md", "Type:\n");
    append("pom.xml", "  <version>0.4.0</version>\n");
  }

  private void append(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text, CREATE, APPEND);
  }

  private Map<String, String> digests() {
    Inputs inputs = new Inputs(new WorkTree(root));
    Map<String, String> digests = new TreeMap<>();
    UNITS.forEach((name, unit) -> digests.put(name, inputs.of(unit)));
    return digests;
  }

  @ParameterizedTest
  @CsvSource({
    "modules/model/src/main/java/Any.java, text, architecture hosts lab unit",
    "bin/install-packages, text, architecture hosts lab unit",
    "tools/laboratory/src/test/own-host/bin/java, text, architecture hosts lab unit",
    "tools/testing/verified.tsv, text, ''",
    "README.md, text, architecture",
    "docs/sites.md, text, architecture",
    "docs/sites.md, '    pvecm status', architecture lab",
    "tools/benchmarks/src/main/java/Bench.java, text, architecture",
    "tools/manual/mkdocs.yml, text, architecture",
    "docs/upgrading.md, '| 0.3.0 | `5bea4826` | text |', architecture hosts",
    "docs/upgrading.md, '| 0.4.0 | `5bea4826` | text |', architecture",
    "bench, text, architecture",
    "tools/testing/check/suites.tsv, text, architecture",
    "tools/laboratory/src/test/java/a/Pages.java, text, architecture lab",
    "tools/laboratory/src/test/java/a/Other.java, text, architecture",
    "tools/laboratory/src/test/resources/sample, text, architecture lab",
    "modules/ha/src/test/java/b/Shared.java, text, architecture lab",
    "modules/ha/src/test/java/b/Pages.java, text, architecture",
    "modules/web/test/page.test.ts, text, architecture hosts",
    "dist/src/test/hosts/steps.bash, text, architecture hosts",
    "dist/src/test/hosts/servers.bash, text, architecture",
  })
  void aChangeOutdatesTheUnitsThatReadTheFile(String file, String text, String outdated)
      throws IOException {
    Map<String, String> before = digests();

    append(file, text);

    Map<String, String> after = digests();
    List<String> changed =
        after.keySet().stream().filter(name -> !after.get(name).equals(before.get(name))).toList();
    assertThat(String.join(" ", changed)).isEqualTo(outdated);
  }
}
