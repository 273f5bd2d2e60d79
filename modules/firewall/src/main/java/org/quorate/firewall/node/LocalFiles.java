package org.quorate.firewall.node;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Reads the firewall's own records. A damaged one counts as missing. */
final class LocalFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LocalFiles.class);

  /** A plan holds the firewall files of all the node's guests. */
  private static final ReadLimit LIMIT = ReadLimit.mebibytes(64);

  private LocalFiles() {}

  static Optional<String> text(Path file) {
    try {
      return Optional.of(LIMIT.readString(file));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IOException unreadable) {
      LOG.warn("cannot read {}: {}", file, ErrorText.reason(unreadable));
      return Optional.empty();
    }
  }

  static <T> Optional<T> read(Path file, Class<T> type) {
    return text(file).flatMap(json -> parse(json, type));
  }

  static <T> Optional<T> parse(String json, Class<T> type) {
    try {
      return Optional.ofNullable(JsonMapper.shared().readValue(json, type));
    } catch (JacksonException damaged) {
      LOG.warn("ignoring a damaged record of the firewall: {}", ErrorText.reason(damaged));
      return Optional.empty();
    }
  }
}
