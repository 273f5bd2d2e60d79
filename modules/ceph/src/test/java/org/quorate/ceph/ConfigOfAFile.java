package org.quorate.ceph;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.config.CephConfig;

/** A {@code ceph.conf} that nobody else changes. */
record ConfigOfAFile(Path file) implements SharedConfig {
  @Override
  public Optional<CephConfig> read() throws IOException {
    return Files.exists(file)
        ? Optional.of(CephConfig.parse(Files.readString(file)))
        : Optional.empty();
  }

  @Override
  public void edit(UnaryOperator<CephConfig> change) {
    try {
      CephConfig before = read().orElse(CephConfig.parse(""));
      Files.writeString(file, change.apply(before).text());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
