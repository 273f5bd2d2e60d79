package org.quorate.clusterfs.socket;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.BoundedMap;
import org.quorate.clusterfs.client.Lines;
import tools.jackson.databind.node.ObjectNode;

/**
 * Spares the JSON conversions for the few requests that the daemons repeat all day. Each answer is
 * still computed each time. Thread-safe.
 */
final class RepeatedLines {
  /** Enough for the locks and status values of 16 nodes. */
  private static final int LINES_MAX = 256;

  /** Longer lines carry values, which rarely repeat. */
  private static final int REQUEST_BYTES_MAX = 160;

  private static final int ANSWER_BYTES_MAX = 1024;

  private final Map<String, Exchange> known =
      Collections.synchronizedMap(new BoundedMap<>(LINES_MAX));

  /** A request and its last answer; neither may be modified. */
  static final class Exchange {
    private final ObjectNode request;
    private @Nullable ObjectNode last;
    private byte[] lastLine = {};

    private Exchange(byte[] line) {
      request = Lines.parse(line);
    }

    ObjectNode request() {
      return request;
    }

    /** As {@link Lines#bytes}. */
    synchronized byte[] bytes(ObjectNode answer) {
      if (answer.equals(last)) {
        return lastLine;
      }
      byte[] line = Lines.bytes(answer);
      if (line.length <= ANSWER_BYTES_MAX) {
        last = answer;
        lastLine = line;
      }
      return line;
    }
  }

  /** As {@link Lines#parse}. */
  Exchange parse(byte[] line) {
    if (line.length > REQUEST_BYTES_MAX) {
      return new Exchange(line);
    }
    String key = new String(line, StandardCharsets.ISO_8859_1);
    Exchange exchange = known.get(key);
    if (exchange == null) {
      exchange = new Exchange(line);
      known.put(key, exchange);
    }
    return exchange;
  }
}
