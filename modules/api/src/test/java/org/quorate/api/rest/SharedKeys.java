package org.quorate.api.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.model.NodeName;

/**
 * Keys and certificates for test clusters. Generating them takes a second of CPU time, so all
 * clusters of this JVM that have none yet share one set.
 */
final class SharedKeys {
  private static final String AUTHORITY = "pve-root-ca.pem";
  private static final Path KEPT = Path.of("target", "keys-" + ProcessHandle.current().pid());

  private SharedKeys() {}

  /** Adds the keys and certificates that the cluster lacks for that node. */
  static synchronized void into(Path etcPve, NodeName node) throws IOException {
    boolean fresh = !Files.exists(etcPve.resolve(AUTHORITY));
    if (!fresh && !isOurs(etcPve)) {
      return;
    }
    Files.createDirectories(KEPT);
    new ClusterKeys(KEPT).ensure(node, List.of("127.0.0.1"), Instant.now());
    try (Stream<Path> files = Files.walk(KEPT)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path name = KEPT.relativize(file);
        boolean wanted = name.startsWith("nodes") ? name.startsWith("nodes/" + node) : fresh;
        if (wanted && !Files.exists(etcPve.resolve(name))) {
          Files.createDirectories(etcPve.resolve(name).getParent());
          Files.copy(file, etcPve.resolve(name));
        }
      }
    }
  }

  private static boolean isOurs(Path etcPve) throws IOException {
    return Files.exists(KEPT.resolve(AUTHORITY))
        && Files.mismatch(etcPve.resolve(AUTHORITY), KEPT.resolve(AUTHORITY)) < 0;
  }
}
