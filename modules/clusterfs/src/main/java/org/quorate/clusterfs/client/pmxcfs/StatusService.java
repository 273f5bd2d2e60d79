package org.quorate.clusterfs.client.pmxcfs;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * Accesses status values and the cluster log through the service {@code pve2}. It uses one
 * connection, one thread at a time, and reconnects after a daemon restart.
 */
final class StatusService {
  private static final int SET = 4;
  private static final int GET = 5;
  private static final int LOG = 7;

  /** The field size of a key and of a node name, including the NUL. */
  private static final int NAME_FIELD = 256;

  private static final int VALUE_MAX = 32 << 10;
  private static final int TEXT_MAX = 255;
  private static final int NO_SUCH_VALUE = 2; // ENOENT

  /** Null until it is needed, and after it failed. */
  private @Nullable QbConnection connection;

  void set(String key, byte[] value) throws IOException {
    if (value.length > VALUE_MAX) {
      throw new InvalidInput(
          Message.of(
              "clusterfs.status-too-large",
              "a status value must not exceed {max} bytes",
              VALUE_MAX));
    }
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes(field(key));
    request.writeBytes(value);
    accepted(ask(SET, request.toByteArray()));
  }

  Optional<byte[]> get(NodeName node, String key) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes(field(key));
    request.writeBytes(field(node.value()));
    QbConnection.Answer answer = ask(GET, request.toByteArray());
    return answer.errno() == NO_SUCH_VALUE ? Optional.empty() : Optional.of(accepted(answer));
  }

  void log(int priority, String ident, String tag, String message) throws IOException {
    byte[] user = text(ident);
    byte[] from = text(tag);
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.write(priority);
    request.write(user.length);
    request.write(from.length);
    request.writeBytes(user);
    request.writeBytes(from);
    request.writeBytes((message + "\0").getBytes(StandardCharsets.UTF_8));
    accepted(ask(LOG, request.toByteArray()));
  }

  private static byte[] text(String text) {
    byte[] bytes = (text + "\0").getBytes(StandardCharsets.UTF_8);
    if (bytes.length > TEXT_MAX) {
      throw new InvalidInput(
          Message.of(
              "clusterfs.log-text-too-long", "'{value}' is too long for the cluster log", text));
    }
    return bytes;
  }

  private static byte[] field(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length >= NAME_FIELD) {
      throw new InvalidInput(
          Message.of(
              "clusterfs.status-key-too-long", "'{name}' is too long for a status key", name));
    }
    return Arrays.copyOf(bytes, NAME_FIELD);
  }

  private static byte[] accepted(QbConnection.Answer answer) throws IOException {
    if (answer.errno() != 0) {
      throw new IOException("the cluster file system refused the request: errno " + answer.errno());
    }
    return answer.data();
  }

  /** Retries once if the connection predates a daemon restart. */
  private synchronized QbConnection.Answer ask(int id, byte[] body) throws IOException {
    QbConnection known = connection;
    if (known != null) {
      try {
        return known.ask(id, body);
      } catch (IOException old) {
        known.close();
        connection = null;
      }
    }
    QbConnection fresh = QbConnection.open();
    try {
      QbConnection.Answer answer = fresh.ask(id, body);
      connection = fresh;
      return answer;
    } catch (IOException failed) {
      fresh.close();
      throw failed;
    }
  }
}
