package org.quorate.dist.remote;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The clusters {@code east} and {@code west}, with the nodes {@code east1} and {@code west1}. They
 * take some seconds to start, so the tests of a class use {@link SharedClusters}.
 */
public record TwoClusters(Site east, Site west) implements Closeable {
  /** Each may send guests to the other's storage {@code local} and bridge {@code vmbr0}. */
  public static TwoClusters paired(Path directory) throws IOException {
    TwoClusters clusters = unpaired(directory);
    try {
      clusters.pair();
      return clusters;
    } catch (IOException | RuntimeException | AssertionError failed) {
      clusters.close();
      throw failed;
    }
  }

  public static TwoClusters unpaired(Path directory) throws IOException {
    TwoClusters clusters = stopped(directory);
    clusters.start();
    return clusters;
  }

  static TwoClusters stopped(Path directory) throws IOException {
    return new TwoClusters(new Site("east", directory), new Site("west", directory));
  }

  void start() throws IOException {
    east.launch();
    west.launch();
    east.awaitHttps();
    west.awaitHttps();
  }

  void pair() throws IOException {
    pair(east, west);
    pair(west, east);
  }

  /** Lets one cluster send guests to the other, through its link. */
  public static void pair(Site from, Site to) throws IOException {
    String token =
        to.run("quorate remote token " + from.name() + " --storage local --bridge vmbr0").strip();
    from.run(
        "quorate remote add %s %s --addresses %s".formatted(to.name(), token, to.link().address()));
  }

  /** Cuts the link in both directions. */
  public void cut() {
    east.link().cut();
    west.link().cut();
  }

  public void heal() {
    east.link().heal();
    west.link().heal();
  }

  @Override
  public void close() throws IOException {
    try (east) {
      west.close();
    }
  }
}
