package org.quorate.clusterfs.socket;

import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Durability;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.LockHolder;
import org.quorate.clusterfs.LogRecord;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.Lines;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.clusterfs.client.OpenEpoch;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.CodedText;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The requests of the socket: a line each, answered by a line; a refusal is one with a sentence.
 */
final class SocketRequests {
  /** A value's limit in the cluster (docs/internals/pmxcfs-protocol.md, section 10). */
  static final int VALUE_MAX = 32 << 10;

  /** The key field has 256 bytes with its NUL. */
  static final int KEY_MAX = 255;

  /** An entry of the cluster log has 4096 bytes with its fields. */
  private static final int MESSAGE_MAX = 3500;

  private static final int NAME_MAX = 200;
  private static final int LOG_ENTRIES_MAX = 1000;

  /** A path has at most 4,000 bytes (PATH_MAX less the mount point). */
  private static final int PATH_MAX = 4000;

  private final NodeRequests node;
  private final RecordRequests records;

  SocketRequests(NodeRequests node, NodeRecords records) {
    this.node = node;
    this.records = new RecordRequests(records);
  }

  ObjectNode answer(ObjectNode request) {
    try {
      return answered(request);
    } catch (InvalidInput refused) {
      return error(ErrorText.describe(refused));
    } catch (FsException refused) {
      return error(sentence(refused));
    } catch (IOException failed) {
      return error(ErrorText.describe(failed));
    }
  }

  private ObjectNode answered(ObjectNode request) throws FsException, IOException {
    String op = text(request, "op", NAME_MAX);
    ObjectNode ok = ok();
    return switch (op) {
      case "info" -> {
        Lines.write(ok, info(node.view()));
        // Listing them reads the disk. A client of 0.3.0 expects them without asking.
        yield request.path("discarded").asBoolean(true) ? records.discarded(ok) : ok;
      }
      case "history" -> records.history(ok, text(request, "path", PATH_MAX), request);
      case "history-get" -> records.content(ok, text(request, "path", PATH_MAX), request);
      case "stats" -> records.metrics(ok);
      case "status-set" -> {
        node.statusSet(key(request), value(request));
        yield ok;
      }
      case "durability" -> durability(ok, node.view().info().durability());
      case "status-get" -> {
        var view = node.view();
        String of = text(request, "node", NAME_MAX);
        Optional<byte[]> value = view.status(of, key(request));
        if (view.isOutdated(of, key(request))) {
          ok.put("outdated", true);
        }
        yield ok.put("value", value.map(Base64.getEncoder()::encodeToString).orElse(null));
      }
      case "log" -> {
        log(request);
        yield ok;
      }
      case "log-get" -> {
        ArrayNode entries = ok.putArray("entries");
        int max = Math.clamp(request.path("max").asInt(50), 1, LOG_ENTRIES_MAX);
        entries(node.view().log(max)).forEach(e -> Lines.write(entries.addObject(), e));
        yield ok;
      }
      case "lock-holder" -> holder(ok, node.view().lockHolder(text(request, "path", KEY_MAX)));
      case "versions" -> versions(ok, node.view(), request);
      case "lock-break" ->
          ok.put(
              "broken",
              node.lockBreak(
                  text(request, "path", KEY_MAX), Digest.parse(text(request, "digest", KEY_MAX))));
      default ->
          throw new InvalidInput(
              "'"
                  + Quoted.of(op)
                  + "' is not an operation: use info, durability, watch, author, batches, status-set,"
                  + " status-get, log, log-get, lock-holder, lock-break, versions, history,"
                  + " history-get or stats");
    };
  }

  static ObjectNode ok() {
    return Lines.object().put("ok", true);
  }

  static ObjectNode error(String sentence) {
    return error(Message.verbatim(sentence));
  }

  private static ObjectNode error(Message sentence) {
    return CodedText.put(Lines.object().put("ok", false), "error", sentence);
  }

  private static ObjectNode durability(ObjectNode ok, Durability durability) {
    ok.put("writable", durability.writable())
        .put("majority", durability.majority())
        .put("epoch", durability.epoch())
        .put("because", durability.because());
    ArrayNode foreign = ok.putArray("foreign");
    durability.foreign().forEach(foreign::add);
    return ok;
  }

  static ClusterInfo info(View view) {
    org.quorate.clusterfs.ClusterInfo info = view.info();
    return new ClusterInfo(
        new NodeName(info.node()),
        info.nodeid(),
        info.clustered(),
        info.quorate(),
        info.synced(),
        info.foreign(),
        info.clusterName(),
        info.configVersion(),
        view.version(),
        info.nodes().stream()
            .map(n ->
                new ClusterNode(
                    new NodeName(n.name()), n.nodeid(), n.member(), n.online(), n.ip().orElse("")))
            .toList(),
        new OpenEpoch(
            info.durability().epoch(),
            info.continuity().formingMs(),
            info.continuity().device(),
            info.continuity().guarded(),
            info.continuity().nodes(),
            info.continuity().hungDisks()));
  }

  private static ObjectNode versions(ObjectNode ok, View view, ObjectNode request) {
    var info = view.info();
    boolean open = info.durability().epoch() != 0 || info.foreign();
    ok.put("nodeid", info.nodeid())
        .put("synced", info.quorate() && info.synced() && open)
        .put("majority", info.continuity().strong());
    ObjectNode entries = ok.putObject("entries");
    JsonNode paths = request.path("paths");
    if (!paths.isArray() || !paths.valueStream().allMatch(JsonNode::isString)) {
      throw new InvalidInput("'paths' is missing or not an array of strings");
    }
    for (JsonNode path : paths) {
      view.entryVersion(path.asString())
          .ifPresent(entry ->
              entries
                  .putObject(path.asString())
                  .put("inode", entry.inode())
                  .put("version", entry.version())
                  .put("writer", entry.writer()));
    }
    return ok;
  }

  private static ObjectNode holder(ObjectNode ok, Optional<LockHolder> holder) {
    ok.put("held", holder.isPresent());
    holder.ifPresent(h ->
        ok.put("nodeid", h.nodeid())
            .put("digest", h.digest().toString())
            .put("mtime", h.mtimeSeconds()));
    return ok;
  }

  private static List<LogEntry> entries(List<LogRecord> records) {
    return records.stream()
        .map(r ->
            new LogEntry(
                r.uid(),
                Instant.ofEpochSecond(r.time()),
                r.priority(),
                r.tag(),
                r.pid(),
                r.node(),
                r.ident(),
                r.message()))
        .toList();
  }

  private void log(ObjectNode request) throws FsException {
    int priority = request.path("priority").asInt(-1);
    if (priority < 0 || priority > 7) {
      throw new InvalidInput("'priority' must be 0 (emergency) to 7 (debug)");
    }
    node.log(
        priority,
        text(request, "ident", NAME_MAX),
        text(request, "tag", NAME_MAX),
        request.path("pid").asLong(0),
        text(request, "message", MESSAGE_MAX));
  }

  private static String key(ObjectNode request) {
    String key = text(request, "key", KEY_MAX);
    if (key.isEmpty() || !isPrintable(key)) {
      throw new InvalidInput("'key' must be 1 to 255 printable ASCII characters without spaces");
    }
    return key;
  }

  private static boolean isPrintable(String key) {
    for (int i = 0; i < key.length(); i++) {
      if (key.charAt(i) < 0x21 || key.charAt(i) > 0x7e) {
        return false;
      }
    }
    return true;
  }

  private static byte[] value(ObjectNode request) {
    byte[] value;
    try {
      value = Base64.getDecoder().decode(text(request, "value", Lines.MAX_LINE));
    } catch (IllegalArgumentException broken) {
      throw new InvalidInput("'value' must be base64");
    }
    if (value.length > VALUE_MAX) {
      throw new InvalidInput("'value' has " + value.length + " bytes; the limit is " + VALUE_MAX);
    }
    return value;
  }

  private static String text(JsonNode request, String name, int max) {
    JsonNode value = request.path(name);
    if (!value.isString()) {
      throw new InvalidInput("'" + name + "' is missing or not a string");
    }
    String text = value.asString();
    if (text.length() > max) {
      throw new InvalidInput(
          "'" + name + "' has " + text.length() + " characters; the limit is " + max);
    }
    return text;
  }

  private static Message sentence(FsException refused) {
    Errno errno = refused.errno();
    return switch (errno) {
      case EACCES ->
          Message.of(
              "clusterfs.read-only",
              "the node is not quorate, so the cluster configuration is read-only");
      case EBUSY ->
          Message.of(
              "clusterfs.result-unknown",
              "the node lost contact with the cluster before the result was known: the operation"
                  + " may have been applied");
      case ENOENT ->
          Message.of(
              "clusterfs.no-entry", "there is no such entry ({cause})", ErrorText.message(refused));
      case EPERM,
          EIO,
          EEXIST,
          ENOTDIR,
          EISDIR,
          EINVAL,
          EFBIG,
          ENOSPC,
          EROFS,
          ENAMETOOLONG,
          ENOSYS,
          ENOTEMPTY,
          ENOTSUP,
          ESTALE ->
          Message.of(
              "clusterfs.failed", "the operation failed: {cause}", ErrorText.message(refused));
    };
  }
}
