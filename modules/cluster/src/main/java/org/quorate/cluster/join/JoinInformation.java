package org.quorate.cluster.join;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The details for joining a cluster, as one block of text to copy: JSON in base64, the "join
 * information" of Proxmox VE's web interface. A block with a token needs no password.
 *
 * @param host a member of the cluster
 * @param fingerprint of that member's certificate
 */
public record JoinInformation(String host, Fingerprint fingerprint, Optional<Secret> token) {
  private static final String TOKEN = "quorateToken";
  private static final JsonMapper JSON = JsonMapper.shared();

  /** Matches the start of encoded JSON, at a length that no label of a host name has. */
  private static final Pattern BLOCK = Pattern.compile("(?:ey|ew)[A-Za-z0-9+/=_-]{62,}");

  private static final int LENGTH_MAX = 64 << 10;

  @Override
  public String toString() {
    return "join information of " + host;
  }

  /** Whether a text looks like such a block rather than a host name. */
  public static boolean matches(String text) {
    return text.length() <= LENGTH_MAX && BLOCK.matcher(text.replaceAll("\\s", "")).matches();
  }

  /**
   * Reads a block.
   *
   * @throws InvalidInput when a part is missing
   */
  public static JoinInformation parse(String text) {
    JsonNode block;
    try {
      block =
          JSON.readTree(
              Base64.getDecoder()
                  .decode(text.replaceAll("\\s", "").replace('-', '+').replace('_', '/')));
    } catch (IllegalArgumentException | JacksonException cut) {
      throw new InvalidInput(
          Message.of(
              "join.information-corrupt",
              "the join information is corrupt or incomplete: copy all of it"));
    }
    JsonNode member = preferred(block);
    String host = block.path("ipAddress").asString(member.path("pve_addr").asString(""));
    String fingerprint = block.path("fingerprint").asString(member.path("pve_fp").asString(""));
    if (host.isEmpty() || fingerprint.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "join.information-incomplete",
              "the join information lacks a member's address or fingerprint: copy it again"));
    }
    return new JoinInformation(
        host,
        Fingerprint.parse(fingerprint),
        Optional.of(block.path(TOKEN).asString(""))
            .filter(token -> !token.isEmpty())
            .map(Secret::of));
  }

  /** The raw response of {@code GET /cluster/config/join} is accepted too. */
  private static JsonNode preferred(JsonNode block) {
    String name = block.path("preferred_node").asString("");
    for (JsonNode node : block.path("nodelist")) {
      if (node.path("name").asString("").equals(name)) {
        return node;
      }
    }
    return block.path("nodelist").path(0);
  }

  /**
   * The block for an answer of {@code GET /cluster/config/join}.
   *
   * @param answer with the preferred node's address and fingerprint
   */
  public static String text(Map<String, Object> answer, Optional<String> token) {
    Map<?, ?> member = Map.of();
    if (answer.get("nodelist") instanceof List<?> nodes) {
      member =
          nodes.stream()
              .filter(Map.class::isInstance)
              .map(node -> (Map<?, ?>) node)
              .filter(node -> String.valueOf(answer.get("preferred_node")).equals(node.get("name")))
              .findFirst()
              .orElse(Map.of());
    }
    Object address = member.get("pve_addr");
    Object fingerprint = member.get("pve_fp");
    if (address == null || fingerprint == null) {
      throw new InvalidInput(
          Message.of(
              "join.member-not-ready",
              "this node has no address or certificate yet: wait until 'pvecm status' shows it"));
    }
    Map<String, Object> links = new LinkedHashMap<>();
    List<Object> rings = new ArrayList<>();
    for (int link = 0; link <= 7; link++) {
      Object ring = member.get("ring" + link + "_addr");
      if (ring != null) {
        links.put(Integer.toString(link), ring);
        rings.add(ring);
      }
    }
    Map<String, Object> block = new LinkedHashMap<>();
    block.put("ipAddress", address);
    block.put("fingerprint", fingerprint);
    block.put("peerLinks", links);
    block.put("ring_addr", rings);
    Object totem = answer.get("totem");
    block.put("totem", totem == null ? Map.of() : totem);
    token.ifPresent(secret -> block.put(TOKEN, secret));
    return Base64.getEncoder()
        .encodeToString(JSON.writeValueAsString(block).getBytes(StandardCharsets.UTF_8));
  }
}
