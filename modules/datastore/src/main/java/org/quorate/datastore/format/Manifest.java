package org.quorate.datastore.format;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files of a backup. It is never encrypted, so listing and garbage collection need no key.
 *
 * @param quorate the format's version; Proxmox Backup Server's manifests lack this field
 * @param backup {@code TYPE/ID/TIME}
 * @param uuid random, whereas a removed backup's name can be used again
 * @param attributes facts of the writer that are not confidential
 * @param fingerprint of the key; empty if the backup is not encrypted
 * @param signature of all other fields; empty if the backup is not encrypted
 */
public record Manifest(
    int quorate,
    String backup,
    String uuid,
    List<Entry> files,
    Map<String, String> attributes,
    String fingerprint,
    String signature) {
  public static final String FILE = "index.json.blob";
  public static final int FORMAT = 1;

  /** The attribute of a cluster's configuration from which the secrets were left out. */
  public static final String WITHOUT_SECRETS = "without-secrets";

  /** Far more than the entries of all disks that a guest can have. */
  public static final int MAX_BYTES = 1 << 20;

  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,200}\\.(blob|fidx|didx)");
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build();

  /**
   * @param size of the content, in bytes
   * @param csum an index's checksum, or the digest of a blob's content
   */
  public record Entry(String filename, long size, String csum) {
    public Entry {
      if (!isFileName(filename) || size < 0) {
        throw new IllegalArgumentException("invalid file " + Quoted.of(filename));
      }
    }
  }

  public Manifest {
    files = List.copyOf(files);
    // Sorted, so that a sync writes the same bytes as the backup did.
    attributes = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(attributes)));
    if (!UUID.fromString(uuid).toString().equals(uuid)
        || files.stream().map(Entry::filename).distinct().count() != files.size()) {
      throw new IllegalArgumentException("invalid manifest of " + Quoted.of(backup));
    }
  }

  public static boolean isFileName(String name) {
    return NAME.matcher(name).matches() && !name.equals(FILE);
  }

  /** Empty for another program's manifest. */
  public static Optional<Manifest> parse(byte[] json) throws DamagedData {
    try {
      var tree = JSON.readTree(json);
      if (tree.isObject() && !tree.has("quorate")) {
        return Optional.empty();
      }
      int version = tree.path("quorate").asInt(0);
      if (version > FORMAT) {
        throw new DamagedData(
            Message.of(
                "datastore.newer-format",
                "its format {version} is unknown: if a later release wrote it, upgrade this node",
                version));
      }
      if (version != FORMAT) {
        throw DamagedData.format();
      }
      return Optional.of(JSON.treeToValue(tree, Manifest.class));
    } catch (JacksonException invalid) {
      throw DamagedData.format();
    }
  }

  /** Whether {@link #parse} has refused a file only because of its version. */
  public static boolean isOfLaterRelease(Message damage) {
    return damage.code().equals("datastore.newer-format")
        || (damage.arguments().get("cause") instanceof Message cause && isOfLaterRelease(cause));
  }

  public byte[] encode() {
    return JSON.writeValueAsBytes(this);
  }

  public boolean encrypted() {
    return !fingerprint.isEmpty();
  }

  /**
   * Whether it is a cluster's configuration with keys and passwords in clear text. Proxmox Backup
   * Server's backups of hosts are none.
   */
  public boolean exposesSecrets() {
    return quorate != 0
        && backup.startsWith("host/")
        && !encrypted()
        && !attributes.containsKey(WITHOUT_SECRETS);
  }

  public Manifest signed(DatastoreKey key) {
    // Length-prefixed fields, so that the signature does not depend on a JSON library's output.
    List<String> fields =
        new ArrayList<>(
            List.of(String.valueOf(quorate), backup, uuid, String.valueOf(files.size())));
    files.forEach(
        file -> fields.addAll(List.of(file.filename(), String.valueOf(file.size()), file.csum())));
    new TreeMap<>(attributes).forEach((name, value) -> fields.addAll(List.of(name, value)));
    StringBuilder text = new StringBuilder();
    fields.forEach(field ->
        text.append(field.getBytes(StandardCharsets.UTF_8).length).append(':').append(field));
    ContentDigest mac = key.sign(text.toString().getBytes(StandardCharsets.UTF_8));
    return new Manifest(
        quorate, backup, uuid, files, attributes, key.fingerprint(), mac.toString());
  }

  /** Whether it names this key, or is not encrypted if there is none. */
  public boolean hasKey(Optional<DatastoreKey> key) {
    return fingerprint.equals(key.map(DatastoreKey::fingerprint).orElse(""));
  }

  public boolean signedBy(DatastoreKey key) {
    return hasKey(Optional.of(key))
        && MessageDigest.isEqual(
            signed(key).signature().getBytes(StandardCharsets.UTF_8),
            signature.getBytes(StandardCharsets.UTF_8));
  }
}
