package org.quorate.api.rest;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.SoftReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.model.Message;
import org.quorate.model.io.ReadLimit;

/** Serves the manual, which bin/build-manual builds, below {@code /docs/}. It needs no login. */
final class ManualFiles implements Handler {
  static final String BASE = "/docs";

  /** Prevents path traversal: no part begins with a dot, and each file has only one name. */
  private static final Pattern NAME =
      Pattern.compile(
          "/((?:[\\w-]{1,80}/){0,4}\\w[\\w.-]{0,120}\\.(html|js|css|json|svg|png|txt))");

  /**
   * The manual has the console's origin, so only scripts from this server run. The theme and the
   * diagrams have inline styles, and the search fetches its index for a worker.
   */
  private static final Map<HeaderName, String> SAFETY =
      Map.of(
          HeaderNames.create("Content-Security-Policy"),
          "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline';"
              + " img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none';"
              + " frame-ancestors 'none'",
          HeaderNames.create("X-Content-Type-Options"),
          "nosniff",
          HeaderNames.create("Referrer-Policy"),
          "no-referrer");

  private final Path directory;

  /** Compressed files are kept while memory allows, so that anonymous requests are cheap. */
  private final Map<String, SoftReference<ConsoleFile>> files = new HashMap<>();

  private ManualFiles(Path directory) {
    this.directory = directory;
  }

  static ManualFiles installed() {
    return new ManualFiles(
        Path.of(System.getProperty("quorate.home", "/usr/lib/quorate"), "manual"));
  }

  @Override
  public void handle(ServerRequest request, ServerResponse response) throws IOException {
    String path = request.prologue().uriPath().rawPath();
    if (path.equals(BASE)) { // the pages' links are relative
      response.status(Status.FOUND_302).header(HeaderNames.LOCATION, BASE + "/").send();
      return;
    }
    var name =
        NAME.matcher(path.substring(BASE.length()) + (path.endsWith("/") ? "index.html" : ""));
    if (!name.matches() || !Files.isRegularFile(directory.resolve(name.group(1)))) {
      Replies.error(request, response, ReplyFormat.JSON, new ApiException(404, whyMissing()));
      return;
    }
    SAFETY.forEach(response::header);
    file(name.group(1), name.group(2)).send(request, response, "no-cache");
  }

  private Message whyMissing() {
    return Files.isDirectory(directory)
        ? Message.of("manual.no-such-file", "no such file in the manual")
        : Message.of(
            "manual.not-installed",
            "the manual is not installed: in a source tree, run bin/build-manual");
  }

  private synchronized ConsoleFile file(String name, String extension) throws IOException {
    SoftReference<ConsoleFile> kept = files.get(name);
    ConsoleFile file = kept == null ? null : kept.get();
    if (file == null) {
      try (InputStream in = Files.newInputStream(directory.resolve(name))) {
        file = new ConsoleFile(extension, ReadLimit.DEFAULT.readBytes(in, "manual file " + name));
      }
      files.put(name, new SoftReference<>(file));
    }
    return file;
  }
}
