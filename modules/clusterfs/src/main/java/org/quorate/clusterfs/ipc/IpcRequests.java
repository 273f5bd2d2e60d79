package org.quorate.clusterfs.ipc;

import java.security.MessageDigest;
import java.util.Arrays;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.kvstore.StatusTable;
import org.quorate.clusterfs.socket.NodeRequests;
import org.quorate.clusterfs.tree.Path;
import org.quorate.clusterfs.wire.RawText;

/**
 * Handles libqb requests: changes wait until the cluster has them, and all others are answered
 * immediately.
 */
final class IpcRequests {
  private static final String TOKENS = "priv/token.cfg";

  private final NodeRequests node;

  IpcRequests(NodeRequests node) {
    this.node = node;
  }

  /** Whether the answer may take long. */
  static boolean waits(Request request) {
    return request instanceof Request.SetStatus || request instanceof Request.Log;
  }

  /**
   * The bytes to send back; a refusal is an answer too.
   *
   * @param id is repeated in the answer
   * @param pid of the process that asks, for the log
   */
  byte[] answer(int id, Request request, Access access, long pid) {
    try {
      return answered(id, request, access, pid);
    } catch (FsException refused) {
      return Response.failed(id, refused.errno().number());
    }
  }

  private byte[] answered(int id, Request request, Access access, long pid) throws FsException {
    View view = node.view();
    return switch (request) {
      case Request.Shown shown -> {
        byte[] text = view.read(shown.virtualFile());
        boolean statistics = shown.virtualFile().equals(Request.STATISTICS);
        yield Response.done(id, statistics ? Arrays.copyOf(text, text.length + 1) : text);
      }
      case Request.File file ->
          access == Access.READ_ONLY && Path.isPrivate(file.path())
              ? Response.failed(id, Response.EPERM)
              : file(id, view, file.path());
      case Request.SetStatus set -> {
        if (access == Access.READ_ONLY) {
          yield Response.failed(id, Response.EPERM);
        }
        yield setStatus(id, set);
      }
      case Request.GetStatus get when get.key().equals(StatusTable.NODE_IP) ->
          Response.failed(id, Response.ENOENT); // only .members has it
      case Request.GetStatus get ->
          view.status(get.node().isEmpty() ? view.info().node() : get.node(), get.key())
              .map(value -> Response.done(id, value))
              .orElseGet(() -> Response.failed(id, Response.ENOENT));
      case Request.Log log -> {
        if (access == Access.READ_ONLY) {
          yield Response.failed(id, Response.EPERM);
        }
        node.log(log.priority(), log.ident(), log.tag(), pid, log.message());
        yield Response.done(id);
      }
      case Request.GetLog get -> Response.done(id, view.clusterLog(get.max(), get.user()));
      case Request.Properties wanted ->
          Response.done(id, GuestProperties.json(view, wanted.guest(), wanted.names()));
      case Request.VerifyToken token ->
          hasLine(view.read(TOKENS), RawText.encode(token.line()))
              ? Response.done(id)
              : Response.failed(id, Response.ENOENT);
      case Request.Unknown unknown -> Response.failed(id, Response.ECHRNG);
    };
  }

  /** Serves only regular files in the tree: no directories or virtual files. */
  private static byte[] file(int id, View view, String path) throws FsException {
    Attributes there = view.attributes(path);
    return there.kind() == Attributes.Kind.FILE && there.inode() != 0
        ? Response.done(id, view.read(path))
        : Response.failed(id, Response.ENOENT);
  }

  private byte[] setStatus(int id, Request.SetStatus set) throws FsException {
    try {
      node.statusSet(set.key(), value(set));
      return Response.done(id);
    } catch (FsException refused) {
      if (refused.errno() == Errno.EFBIG && set.key().startsWith(StatusTable.RRD)) {
        return Response.failed(id, Response.ENOMEM);
      }
      throw refused;
    }
  }

  /** Statistics are strings with their NUL in the cluster; a client may leave it out. */
  private static byte[] value(Request.SetStatus set) {
    byte[] value = set.value();
    boolean bare = value.length > 0 && value[value.length - 1] != 0;
    return bare && set.key().startsWith(StatusTable.RRD)
        ? Arrays.copyOf(value, value.length + 1)
        : value;
  }

  /** Compares in constant time, wherever the line differs. */
  private static boolean hasLine(byte[] file, byte[] wanted) {
    return RawText.decode(file)
        .lines()
        .map(line -> MessageDigest.isEqual(RawText.encode(line), wanted))
        .reduce(false, Boolean::logicalOr);
  }
}
