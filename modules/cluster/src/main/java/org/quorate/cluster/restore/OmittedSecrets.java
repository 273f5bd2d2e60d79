package org.quorate.cluster.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.model.json.StoredJson;
import tools.jackson.core.JacksonException;

/**
 * What an unencrypted backup of {@code /etc/pve} lacks. A restore takes these secrets from the
 * cluster, and names those that the cluster does not have.
 *
 * @param files that are left out as a whole, and that a restore would write
 * @param values that were cut out of other files, by path
 */
record OmittedSecrets(List<String> files, Map<String, List<Value>> values) {
  /** In the backup. By its name it is run-time state, which no release restores. */
  static final String PATH = ".omitted-secrets";

  static final String FACTORS = "priv/quorate-tfa.json";

  /** In user.cfg, it refuses logins until the user has a second factor again. */
  private static final String FACTOR_MARKER = "x";

  static final OmittedSecrets NONE = new OmittedSecrets(List.of(), Map.of());

  /**
   * As {@link SecretValues.Span}.
   *
   * @param offset where it was, in the saved bytes
   */
  record Value(int offset, String owner, String name, String id) {}

  OmittedSecrets {
    files = List.copyOf(files);
    values = new TreeMap<>(values);
  }

  /** The files without their secrets, and with the list of these. */
  static SortedMap<String, byte[]> strip(SortedMap<String, byte[]> all) {
    SortedMap<String, byte[]> kept = new TreeMap<>();
    List<String> files = new ArrayList<>();
    Map<String, List<Value>> values = new TreeMap<>();
    String factors = text(all.getOrDefault(FACTORS, new byte[0]));
    all.forEach((path, content) -> {
      String text = text(content);
      SecretValues kind = SecretValues.of(path).orElse(null);
      if (kind == null || text.contains("PRIVATE KEY-----")) {
        if (FileKind.of(path).refusal(false).isEmpty() || GuestFile.of(path).isPresent()) {
          files.add(path);
        }
        return;
      }
      StringBuilder rest = new StringBuilder();
      int from = 0;
      for (SecretValues.Span span : kind.in(text)) {
        if (span.start() < span.end() || hasFactor(factors, span.owner())) {
          rest.append(text, from, span.start());
          from = span.end();
          values
              .computeIfAbsent(path, _ -> new ArrayList<>())
              .add(new Value(rest.length(), span.owner(), span.name(), span.id()));
        }
      }
      kept.put(path, rest.append(text, from, text.length()).toString().getBytes(ISO_8859_1));
    });
    kept.put(PATH, StoredJson.text(new OmittedSecrets(files, values)).getBytes(UTF_8));
    return kept;
  }

  /** Keeps every byte, whatever the file's encoding. */
  private static String text(byte[] content) {
    return new String(content, ISO_8859_1);
  }

  private static boolean hasFactor(String factors, String userLine) {
    String user = userLine.substring(userLine.indexOf(':') + 1);
    return Pattern.compile(Pattern.quote('"' + user + '"') + "\\s*:\\s*\\[\\s*\\{")
        .matcher(factors)
        .find();
  }

  static OmittedSecrets parse(byte[] content) {
    try {
      OmittedSecrets read = StoredJson.read(new String(content, UTF_8), OmittedSecrets.class);
      ConfigStream.require(read != null);
      return read;
    } catch (JacksonException damaged) {
      throw ConfigStream.invalid();
    }
  }

  /**
   * The saved file with the secrets that the present one has in the same places.
   *
   * @param factors the present content of {@link #FACTORS}
   * @param notes receives one for each other secret
   */
  byte[] refill(String path, byte[] saved, byte[] present, byte[] factors, List<String> notes) {
    Optional<SecretValues> kind = SecretValues.of(path);
    String now = text(present);
    Map<String, String> known = new HashMap<>();
    kind.ifPresent(one ->
        one.in(now).forEach(span -> known.put(span.id(), now.substring(span.start(), span.end()))));
    String text = text(saved);
    StringBuilder whole = new StringBuilder();
    int from = 0;
    for (Value value : values.getOrDefault(path, List.of())) {
      ConfigStream.require(value.offset() >= from && value.offset() <= text.length());
      String secret = known.getOrDefault(value.id(), "");
      if (secret.isEmpty() && kind.equals(Optional.of(SecretValues.USERS))) {
        if (!hasFactor(text(factors), value.owner())) {
          secret = FACTOR_MARKER;
          notes.add(
              "the backup lacks the second factor of '%s', who cannot log in until you add one with 'pveum user tfa add'"
                  .formatted(value.owner().substring(value.owner().indexOf(':') + 1)));
        }
      } else if (secret.isEmpty()) {
        notes.add(
            "the backup lacks the secret '%s'%s: enter it again"
                .formatted(
                    value.name(), value.owner().isEmpty() ? "" : " of '" + value.owner() + "'"));
      } else if (isLastLineOf(now, secret, text, value.offset())) {
        secret += "\n";
      }
      whole.append(text, from, value.offset()).append(secret);
      from = value.offset();
    }
    return whole.append(text, from, text.length()).toString().getBytes(ISO_8859_1);
  }

  /** Whether a line without its line feed would be joined with the next. */
  private static boolean isLastLineOf(String present, String secret, String saved, int offset) {
    return !secret.endsWith("\n")
        && ("\n" + present).endsWith("\n" + secret)
        && offset < saved.length();
  }

  /** What to do about a file that neither the backup nor the cluster has. */
  static String remedy(String path) {
    return "it is not in the unencrypted backup: "
        + switch (path) {
          case "priv/shadow.cfg" -> "set the users' passwords again with 'pveum passwd'";
          case "priv/token.cfg", "priv/quorate-token.cfg" -> "create the API tokens again";
          case "priv/tfa.cfg", FACTORS -> "add the users' second factors again";
          case "priv/notifications.cfg" -> "enter the secrets of the notification targets again";
          default ->
              path.startsWith("priv/remotes/")
                  ? "pair the clusters again"
                  : "enter its password, key or content again";
        };
  }
}
