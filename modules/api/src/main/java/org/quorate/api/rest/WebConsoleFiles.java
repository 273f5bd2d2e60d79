package org.quorate.api.rest;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.model.Message;
import org.quorate.model.io.ReadLimit;

/**
 * Serves the web console, which the module web builds: its page at {@code /}, and its resources
 * below {@code /console/}. Browsers cache {@code assets/}, whose names change with the contents,
 * and revalidate the rest, so that an upgrade takes effect immediately.
 */
final class WebConsoleFiles implements Handler {
  static final String BASE = "/console/";

  private static final String PAGE = "index.html";
  private static final String ASSETS = "assets/";

  /**
   * Prevents path traversal: at most one level below the directory, and no dot but the extension's.
   */
  private static final Pattern NAME =
      Pattern.compile("(?:assets/)?[A-Za-z0-9_-]{1,80}\\.(html|js|css|svg|txt)");

  /**
   * Only scripts from this server run, and only Svelte's templates can turn text into markup. Data
   * URL images are needed for a guest's display and mouse pointer.
   */
  private static final Map<HeaderName, String> SAFETY =
      Map.of(
          HeaderNames.create("Content-Security-Policy"),
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types svelte-trusted-html",
          HeaderNames.create("X-Content-Type-Options"),
          "nosniff",
          HeaderNames.create("Referrer-Policy"),
          "no-referrer");

  private final Map<String, ConsoleFile> files = new ConcurrentHashMap<>();

  @Override
  public void handle(ServerRequest request, ServerResponse response) {
    String path = request.prologue().uriPath().rawPath();
    String name = path.equals("/") ? PAGE : path.substring(BASE.length());
    Optional<ConsoleFile> found = file(name);
    if (found.isEmpty()) {
      Replies.error(
          request,
          response,
          ReplyFormat.JSON,
          new ApiException(
              404, Message.of("request.no-console-file", "no such file in the web console")));
      return;
    }
    SAFETY.forEach(response::header);
    found
        .get()
        .send(
            request,
            response,
            name.startsWith(ASSETS) ? "max-age=31536000, immutable" : "no-cache");
  }

  private Optional<ConsoleFile> file(String name) {
    var ending = NAME.matcher(name);
    if (!ending.matches()) {
      return Optional.empty();
    }
    ConsoleFile known = files.get(name);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<ConsoleFile> read = read(name, ending.group(1));
    read.ifPresent(file -> files.put(name, file));
    return read;
  }

  private static Optional<ConsoleFile> read(String name, String extension) {
    try (InputStream in = WebConsoleFiles.class.getResourceAsStream(BASE + name)) {
      return in == null
          ? Optional.empty()
          : Optional.of(
              new ConsoleFile(extension, ReadLimit.DEFAULT.readBytes(in, "console file " + name)));
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
  }
}
