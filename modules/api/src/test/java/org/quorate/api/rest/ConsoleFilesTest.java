package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what a browser gets from the real server; files of the same types replace the console's.
 */
class ConsoleFilesTest {
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html;charset=UTF-8",
          "js", "text/javascript;charset=UTF-8",
          "css", "text/css;charset=UTF-8",
          "svg", "image/svg+xml",
          "txt", "text/plain;charset=UTF-8");

  @TempDir private static Path directory;
  private static TestNode node;
  private static RawHttps browser;

  @BeforeAll
  static void start() throws IOException {
    Files.createDirectories(directory.resolve("manual/search"));
    for (String name :
        List.of("manual/index.html", "manual/search/index.min.json", "outside.txt")) {
      Files.writeString(directory.resolve(name), name);
    }
    Properties before = (Properties) System.getProperties().clone();
    System.setProperty("quorate.home", directory.toString());
    try {
      node = new TestNode("node1", directory.resolve("pve"), directory.resolve("log"));
    } finally {
      System.setProperties(before);
    }
    browser = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void thePageLoadsOnlyWhatIsServed() {
    String page = browser.get("/").body();
    List<String> loaded =
        Pattern.compile("(?:src|href)=\"([^\"]*)\"")
            .matcher(page)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(loaded)
        .contains("/console/assets/index-Cr6X_-gz.js")
        .allSatisfy(path -> assertThat(browser.get(path).status()).isEqualTo(200));
  }

  @Test
  void eachFileHasItsTypeAndAllowsNothingForeign() throws IOException, URISyntaxException {
    URL page = Objects.requireNonNull(WebConsoleFiles.class.getResource("/console/index.html"));
    Path root = Path.of(page.toURI()).getParent();
    try (Stream<Path> files = Files.walk(root)) {
      List<String> served =
          files
              .map(file -> root.relativize(file).toString())
              .filter(name -> name.matches(".*\\.(html|js|css|svg|txt)"))
              .toList();
      assertThat(served)
          .contains("index.html", "licences.txt", "assets/index-Cr6X_-gz.js")
          .allSatisfy(name -> {
            RawHttps.Reply reply = browser.get("/console/" + name);
            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.headers())
                .containsEntry("content-type", TYPES.get(name.replaceFirst(".*\\.", "")))
                .containsEntry("x-content-type-options", "nosniff");
            assertThat(reply.headers().get("content-security-policy"))
                .contains("default-src 'none'", "script-src 'self'", "style-src 'self'")
                .doesNotContain("unsafe", "http", "*");
            assertThat(reply.body()).isEqualTo(Files.readString(root.resolve(name)));
          });
    }
  }

  @Test
  void whatABrowserHasIsNotSentAgain() {
    RawHttps.Reply first = browser.with("Accept-Encoding", "gzip").get("/");
    assertThat(first.headers())
        .containsEntry("cache-control", "no-cache")
        .containsEntry("content-encoding", "gzip");
    String tag = first.headers().get("etag");
    assertThat(browser.with("If-None-Match", tag).get("/").status()).isEqualTo(304);
    assertThat(browser.with("If-None-Match", tag).get("/console/mark.svg").status()).isEqualTo(200);
  }

  @Test
  void whatIsNamedByItsContentIsNotAskedForAgain() {
    assertThat(browser.get("/console/assets/index-Cr6X_-gz.js").headers().get("cache-control"))
        .contains("immutable");
  }

  @Test
  void theManualIsServedWithoutLoginAndRunsOnlyItsOwnScripts() {
    assertThat(browser.get("/docs").headers()).containsEntry("location", "/docs/");
    RawHttps.Reply page = browser.get("/docs/");
    assertThat(page.body()).isEqualTo("manual/index.html");
    assertThat(page.headers().get("content-security-policy"))
        .contains("default-src 'none';", "script-src 'self';")
        .doesNotContain("http", "*");
    assertThat(browser.get("/docs/search/index.min.json").headers())
        .containsEntry("content-type", "application/json");
    assertThat(browser.get("/docs/absent.html").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/console/",
        "/console/absent.js",
        "/docs/search/",
        "/docs/../outside.txt",
        "/docs/..%2foutside.txt",
        "/docs/search/../index.html",
        "/console/assets",
        "/console/assets/index-Cr6X_-gz.js.map",
        "/console/../simplelogger.properties",
        "/console/..%2fsimplelogger.properties",
        "/console/%2e%2e/org/quorate/api/rest/WebConsoleFiles.class",
        "/console//index.html",
        "/console/assets/../index.html",
        "/console/index.html%00.css"
      })
  void nothingElseIsReachable(String path) {
    assertThat(browser.get(path).status()).isGreaterThanOrEqualTo(400);
  }
}
