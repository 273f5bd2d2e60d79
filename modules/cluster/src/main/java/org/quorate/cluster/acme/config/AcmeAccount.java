package org.quorate.cluster.acme.config;

import java.io.IOException;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import org.quorate.cluster.pki.KeyPairs;
import org.quorate.cluster.pki.Pem;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.json.JsonData;
import org.quorate.tree.Tree;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON file of an account. Unknown members are kept. Immutable. */
public final class AcmeAccount {
  public static final String DIRECTORY = "priv/acme";

  private final ObjectNode json;
  private final KeyPair key;

  private AcmeAccount(ObjectNode json, KeyPair key) {
    this.json = json;
    this.key = key;
  }

  public static AcmeAccount of(
      String directory, String location, Optional<String> terms, KeyPair key) {
    ObjectNode json =
        JsonData.mapper()
            .createObjectNode()
            .put("directory", directory)
            .put("location", location)
            .put("key", Pem.write(key.getPrivate()));
    terms.ifPresent(url -> json.put("tos", url));
    return new AcmeAccount(json, key);
  }

  public static String pathOf(String name) {
    return DIRECTORY + "/" + ConfigId.checked(name);
  }

  /** Throws {@link Refused} if the account is missing or its file is invalid. */
  public static AcmeAccount read(Tree tree, String name) throws IOException {
    String text = tree.read(pathOf(name)).orElseThrow(() -> ObjectKind.ACME_ACCOUNT.missing(name));
    return parse(text)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "acme.account-invalid",
                    "the file of ACME account '{name}' is not JSON with a directory, a location"
                        + " and an RSA key: deactivate the account with --force, and register"
                        + " it again",
                    name)));
  }

  /** Proxmox VE does not document which member has the key, so it is found by its PEM form. */
  static Optional<AcmeAccount> parse(String text) {
    try {
      if (JsonData.mapper().readTree(text) instanceof ObjectNode json
          && json.path("directory").isString()
          && json.path("location").isString()) {
        return json.valueStream()
            .filter(JsonNode::isString)
            .map(JsonNode::asString)
            .filter(value -> value.contains("PRIVATE KEY-----"))
            .findFirst()
            .flatMap(pem -> KeyPairs.ofRsa(Pem.privateKey(pem, DIRECTORY)))
            .map(key -> new AcmeAccount(json, key));
      }
      return Optional.empty();
    } catch (JacksonException | InvalidInput mayQuoteTheKey) {
      return Optional.empty();
    }
  }

  /** A copy with the account object that the CA has returned, as JSON. */
  public AcmeAccount withDetails(String details) {
    return new AcmeAccount(
        json.deepCopy().set("account", JsonData.mapper().readTree(details)), key);
  }

  public String directory() {
    return json.path("directory").asString();
  }

  public String location() {
    return json.path("location").asString();
  }

  public KeyPair key() {
    return key;
  }

  /** The file's content, which includes the key. */
  public String text() {
    return json.toPrettyString() + "\n";
  }

  public AcmeAccountRow row() {
    JsonNode details = json.path("account");
    List<String> contacts =
        details
            .path("contact")
            .valueStream()
            .filter(JsonNode::isString)
            .map(JsonNode::asString)
            .toList();
    return new AcmeAccountRow(
        new AcmeAccountRow.AcmeAccountDetails(
            details.path("status").stringValue(null),
            contacts,
            details.path("createdAt").stringValue(null)),
        directory(),
        location(),
        json.path("tos").stringValue(null));
  }
}
