package org.quorate.health.run;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.json.StoredJson;
import org.quorate.model.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * A value that one node at a time stores in {@code /etc/pve}.
 *
 * @param initial stands for a file that is missing or damaged
 */
public record JsonFile<T>(Tree tree, String path, Class<T> type, T initial) {
  private static final Logger LOG = LoggerFactory.getLogger(JsonFile.class);

  public T read() throws IOException {
    return parse(tree.read(path));
  }

  public T parse(Optional<String> text) {
    try {
      return text.map(json -> StoredJson.read(json, type)).orElse(initial);
    } catch (JacksonException damaged) {
      LOG.debug(
          "/etc/pve/{} is damaged and counts as empty: {}", path, damaged.getOriginalMessage());
      return initial;
    }
  }

  public void write(T value) throws IOException {
    tree.directories(path.substring(0, path.lastIndexOf('/')));
    tree.write(path, StoredJson.text(value) + "\n");
  }
}
