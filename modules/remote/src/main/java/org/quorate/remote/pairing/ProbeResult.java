package org.quorate.remote.pairing;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.json.StoredJson;
import tools.jackson.core.JacksonException;

/**
 * What one node found when it last called a remote.
 *
 * @param checked in seconds since 1970
 * @param since when this node first found that state, since its quorate-api started
 * @param roundTripMs of a call on an open connection
 * @param version the remote's release of Quorate
 * @param ownVersion the node's
 */
public record ProbeResult(
    String remote,
    NodeName node,
    State state,
    long checked,
    long since,
    Optional<Long> roundTripMs,
    Optional<String> version,
    String ownVersion,
    Optional<Message> error) {
  /** The status value in which a node publishes its results. */
  public static final String KEY = "quorate-remotes";

  /** Whether guests can be sent to the remote. */
  public enum State {
    OK,
    /** It did not answer. */
    UNREACHABLE,
    /** Its certificate, identity or release, or the token or its rights, are wrong. */
    UNUSABLE
  }

  /** A node's status value. */
  record Published(List<ProbeResult> results) {}

  /** The results in a status value; none if it is damaged. */
  public static List<ProbeResult> read(byte[] published) {
    try {
      return StoredJson.read(new String(published, StandardCharsets.UTF_8), Published.class)
          .results();
    } catch (JacksonException | InvalidInput damaged) {
      return List.of();
    }
  }

  public static byte[] write(List<ProbeResult> results) {
    return StoredJson.text(new Published(results)).getBytes(StandardCharsets.UTF_8);
  }
}
