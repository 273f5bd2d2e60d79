package org.quorate.storage.ceph;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.CephConfig;
import org.quorate.model.config.FileText;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.StorageDefinition;

/**
 * The connection settings and credentials for a storage's Ceph cluster, as one {@code ceph.conf}
 * for all programs, because QEMU accepts a key only from there.
 *
 * @param config the file, which no other storage uses
 * @param user without {@code client.}
 */
public record CephClient(Path config, String user) {
  /** The configuration of the hyper-converged Ceph cluster, relative to {@code /etc/pve}. */
  public static final String CLUSTER = "ceph.conf";

  /** By default Ceph waits five minutes for unresponsive monitors. */
  private static final String PATIENCE_S = "15";

  /**
   * A client whose request waits for a dead OSD asks for a newer OSD map only after 10 to 15 s, and
   * until then does not learn that another OSD has taken over. With these it asks after 1 to 2 s.
   * Neither makes a request fail or marks an OSD down: a slow OSD only gets a ping.
   */
  private static final List<String> SECONDS_UNTIL_MAP_REQUEST =
      List.of("objecter_timeout", "objecter_tick_interval");

  /** The parent directory of these files, with one subdirectory per storage. */
  public static final Path DIRECTORY = Path.of("/run/quorate/ceph");

  /**
   * Writes the storage's file if it is missing or outdated.
   *
   * @param etcPve normally {@code /etc/pve}, with keys in {@code priv/ceph/ID.keyring} or {@code
   *     ID.secret}
   * @throws InvalidInput when the cluster's address is not configured
   */
  public static CephClient of(StorageDefinition storage, Path etcPve, Path directory)
      throws IOException {
    String user = storage.option("username").orElse("admin");
    Path secrets = etcPve.resolve("priv/ceph");
    Path keyring = secrets.resolve(storage.id() + ".keyring");
    Path secret = secrets.resolve(storage.id() + ".secret");
    String section = "client." + user;
    Optional<String> monitors = storage.option("monhost").map(CephClient::monitors);
    Optional<CephConfig> own = read(secrets.resolve(storage.id() + ".conf"));
    CephConfig config =
        own.or(() -> monitors.map(elsewhere -> CephConfig.parse("")))
            .or(() -> read(etcPve.resolve(CLUSTER)))
            .orElseThrow(() -> nowhere(storage));
    if (monitors.isPresent()) {
      config = config.withGlobal("mon_host", monitors.get());
    }
    if (Files.exists(keyring)) {
      config = config.with(section, "keyring", keyring.toString());
    } else if (Files.exists(secret)) {
      config = config.with(section, "keyfile", secret.toString());
    } else if (monitors.isPresent() && own.isEmpty()) {
      config = config.withGlobal("auth_client_required", "none");
    }
    if (config.get(section, "client_mount_timeout").isEmpty()) {
      config = config.with(section, "client_mount_timeout", PATIENCE_S);
    }
    if (monitors.isEmpty() && own.isEmpty()) {
      config = noticingDeadOsds(config, section);
    }
    // Ceph derives the cluster name, which other settings may refer to, from the file name.
    Path file = directory.resolve(storage.id().value()).resolve(CLUSTER);
    write(file, config.text());
    return new CephClient(file, user);
  }

  /** A value that the administrator has put into ceph.conf stays. */
  private static CephConfig noticingDeadOsds(CephConfig config, String section) {
    CephConfig changed = config;
    for (String key : SECONDS_UNTIL_MAP_REQUEST) {
      if (Stream.of("global", "client", section).allMatch(in -> config.get(in, key).isEmpty())) {
        changed = changed.with(section, key, "1");
      }
    }
    return changed;
  }

  private static InvalidInput nowhere(StorageDefinition storage) {
    return new InvalidInput(
        Message.of(
            "storage.no-monitors",
            "storage '{storage}' has no monitor addresses, and Ceph is not set up on this cluster: set them with 'pvesm set {storage} --monhost ADDRESS,ADDRESS'",
            storage.id()));
  }

  /** Separated by commas, as Ceph reads them, and IPv6 addresses in brackets. */
  public static String monitors(String written) {
    return Arrays.stream(written.split("[,;\\s]+"))
        .filter(one -> !one.isEmpty())
        .map(
            one -> one.matches("[0-9a-fA-F]*:[0-9a-fA-F:.]*:[0-9a-fA-F.]*") ? "[" + one + "]" : one)
        .collect(Collectors.joining(","));
  }

  private static Optional<CephConfig> read(Path file) {
    try {
      return Optional.of(CephConfig.parse(FileText.of(ReadLimit.DEFAULT.readBytes(file)).text()));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  private static synchronized void write(Path file, String text) throws IOException {
    byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
    try {
      if (Arrays.equals(ReadLimit.DEFAULT.readBytes(file), wanted)) {
        return;
      }
    } catch (NoSuchFileException absent) {
      // the storage's first use since the node started
    }
    DurableFile.writeUnsynced(file, wanted, PosixFilePermissions.fromString("rw-r--r--"));
  }
}
