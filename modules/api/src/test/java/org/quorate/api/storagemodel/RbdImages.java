package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A namespace in the Ceph cluster that modules/storage/src/test/with-ceph starts. */
final class RbdImages implements Pool {
  private static final String POOL = "model";
  private static boolean poolExists;

  private final String namespace;
  private final Path scratch;

  RbdImages(String namespace, Path directory) throws IOException {
    this.namespace = namespace;
    scratch = Files.createDirectories(directory).resolve("export");
    createPool();
    Host.run("rbd", "namespace", "create", POOL + "/" + namespace);
  }

  static Path configuration() {
    return Path.of(
        Objects.requireNonNull(
            System.getProperty("quorate.test.ceph"),
            "RBD needs -Djvm=$PWD/modules/storage/src/test/with-ceph/bin/java"));
  }

  private static synchronized void createPool() throws IOException {
    if (!poolExists) {
      Host.run("ceph", "osd", "pool", "create", POOL, 8, 8);
      Host.run("rbd", "pool", "init", POOL);
      poolExists = true;
    }
  }

  @Override
  public String definition() {
    return "rbd: %s\n\tpool " + POOL + "\n\tnamespace " + namespace + "\n";
  }

  private String image(String name) {
    return POOL + "/" + namespace + "/" + name;
  }

  private List<String> names() throws IOException {
    return Host.run("rbd", "ls", POOL + "/" + namespace).lines().toList();
  }

  @Override
  public Map<String, Content> read() throws IOException {
    Map<String, Content> volumes = new TreeMap<>();
    for (String name : names()) {
      Files.deleteIfExists(scratch);
      boolean read =
          Pool.isDisk(name) && Host.attempt("rbd", "export", image(name), scratch).exitCode() == 0;
      volumes.put(name, read ? Content.of(Files.readAllBytes(scratch)) : Content.UNREADABLE);
    }
    return volumes;
  }

  @Override
  public void write(String name, Content.Write write) throws IOException {
    Host.run("qemu-io", "-f", "raw", "-c", write, "rbd:" + image(name));
  }

  @Override
  public void remove(String name) throws IOException {
    Host.run("rbd", "rm", image(name));
  }

  /** A full Ceph pool blocks writers instead of failing them. */
  @Override
  public boolean fill(int freeKib) {
    return false;
  }

  @Override
  public void heal() {}

  /** The OSD keeps its data in memory. Clones go before their bases. */
  @Override
  public void close() throws IOException {
    for (String name : names().stream().sorted(Comparator.reverseOrder()).toList()) {
      if (Host.attempt("rbd", "rm", image(name)).exitCode() != 0) {
        var purged = Host.attempt("rbd", "snap", "purge", image(name));
        var removed = Host.attempt("rbd", "rm", image(name));
      }
    }
  }
}
