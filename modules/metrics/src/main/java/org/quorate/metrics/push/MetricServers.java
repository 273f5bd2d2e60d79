package org.quorate.metrics.push;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** The metric servers of {@code status.cfg}, and their tokens. */
public final class MetricServers {
  public static final String FILE = "status.cfg";
  private static final Set<String> TYPES =
      Set.of(MetricServer.INFLUX, MetricServer.GRAPHITE, OpenTelemetryServer.TYPE);

  private final Tree tree;
  private final FileLock lock;
  private final SectionFile file;

  public MetricServers(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
    this.file = new SectionFile(tree, lock, FILE);
  }

  /** Resolves a value that a client sends, which may contain a masked password. */
  @FunctionalInterface
  public interface Unmasking {
    String toStore(String key, String sent, Optional<String> stored);
  }

  /**
   * What a client sets.
   *
   * @param options a blank value removes the option
   * @param removed options that return to their defaults
   * @param token empty keeps the stored one
   */
  public record Settings(
      Map<String, String> options,
      List<String> removed,
      Optional<Secret> token,
      Unmasking unmasking) {
    @Override
    public String toString() {
      return options.keySet().toString();
    }
  }

  /** The servers of the supported types. */
  public List<Section> all() throws IOException {
    return file.read().sections().stream().filter(one -> TYPES.contains(one.type())).toList();
  }

  /** The token of a server; empty text when it has none. */
  Secret token(String id) throws IOException {
    return Secret.of(tree.read(secret(id)).orElse("").strip());
  }

  /** The server; refuses an unknown ID. */
  public Section get(String id) throws IOException {
    return file.read()
        .section(id)
        .filter(one -> TYPES.contains(one.type()))
        .orElseThrow(() -> ObjectKind.METRIC_SERVER.missing(id));
  }

  public void create(String id, String type, Settings settings) {
    Section server = changed(Section.of(type, validId(id)), settings);
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(server.id()).isPresent()) {
            throw new Refused(
                Message.of(
                    "metrics.server.exists", "metric server '{id}' already exists", server.id()));
          }
          return config.with(server);
        });
    keepToken(server.id(), settings.token());
  }

  /** Changes a server; with a digest, only if the file still has it. */
  public void update(String name, Settings settings, Optional<String> digest) throws IOException {
    String id = get(name).id();
    file.edit(digest, config -> config.with(changed(config.section(id).orElseThrow(), settings)));
    if (settings.removed().contains("token")) {
      clearToken(id);
    }
    keepToken(id, settings.token());
  }

  /** Deletes a server and clears its token. */
  public void delete(String name) throws IOException {
    String id = get(name).id();
    file.edit(Optional.empty(), config -> config.without(id));
    clearToken(id);
  }

  private void clearToken(String id) throws IOException {
    if (tree.read(secret(id)).isPresent()) {
      keepToken(id, Optional.of(Secret.of("")));
    }
  }

  /** The ID is also used as a file name. */
  private static String validId(String id) {
    if (!id.matches("[A-Za-z][A-Za-z0-9_-]{1,63}")) {
      throw Refused.parameter(
          "id", Message.of("metrics.server.invalid-id", "use letters, digits, '-' and '_'"));
    }
    return id;
  }

  private static Section changed(Section before, Settings settings) {
    Section out = before;
    for (Map.Entry<String, String> one : settings.options().entrySet()) {

      out =
          one.getValue().isBlank()
              ? out.without(one.getKey())
              : out.with(
                  one.getKey(),
                  settings
                      .unmasking()
                      .toStore(one.getKey(), one.getValue(), before.get(one.getKey())));
    }
    for (String key : settings.removed()) {
      out = out.without(key);
    }
    for (String key : List.of("server", "port")) {
      if (out.get(key).isEmpty()) {
        throw Refused.parameter(
            key, Message.of("metrics.server.required", "required for a metric server"));
      }
    }
    for (String key : OpenTelemetryServer.OBJECT_OPTIONS) {
      try {
        var valid = OpenTelemetryServer.object(out, key);
      } catch (InvalidInput invalid) {
        throw Refused.parameter(key, ErrorText.message(invalid));
      }
    }
    return out;
  }

  private static String secret(String id) {
    return "priv/metricserver/" + id + ".pw";
  }

  private void keepToken(String id, Optional<Secret> token) {
    token.ifPresent(text ->
        lock.edit(
            FILE,
            () -> {
              tree.directories("priv/metricserver");
              tree.write(secret(id), text.reveal() + "\n");
            }));
  }

  /** A server whose {@code disable} option is unparsable counts as disabled. */
  public static boolean isEnabled(Section server) {
    return !Flag.parse(server.get("disable").orElse("0")).orElse(true);
  }
}
