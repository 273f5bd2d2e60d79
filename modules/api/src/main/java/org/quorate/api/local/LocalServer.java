package org.quorate.api.local;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.quorate.api.CachedAnswer;
import org.quorate.api.Caller;
import org.quorate.api.Dispatcher;
import org.quorate.api.MethodTable;
import org.quorate.api.Page;
import org.quorate.api.PlainText;
import org.quorate.api.Request;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens on the Unix socket; only one user, normally root, may connect. */
public final class LocalServer implements AutoCloseable {
  /** The maximum of concurrent commands and calls; further ones wait in the backlog. */
  static final int MAX_CONNECTIONS = 256;

  private static final Logger LOG = LoggerFactory.getLogger(LocalServer.class);

  private final ServerSocketChannel server;
  private final Path path;
  private final UserPrincipal allowed;
  private final LocalCallHandler answers;
  private final CommandLines commands;
  private final FrameSession.Setting setting;
  private final Semaphore places = new Semaphore(MAX_CONNECTIONS);

  private LocalServer(
      ServerSocketChannel server,
      Path path,
      UserPrincipal allowed,
      LocalCallHandler answers,
      CommandLines commands,
      FrameSession.Setting setting) {
    this.server = server;
    this.path = path;
    this.allowed = allowed;
    this.answers = answers;
    this.commands = commands;
    this.setting = setting;
  }

  /**
   * Starts listening; a socket file left by a dead daemon is replaced.
   *
   * @param uid the user who may connect: the daemon's own, which is root on a host
   */
  public static LocalServer start(
      Path path,
      int uid,
      NodeName node,
      MethodTable table,
      Dispatcher dispatcher,
      CommandLines commands)
      throws IOException {
    UserPrincipal allowed =
        FileSystems.getDefault()
            .getUserPrincipalLookupService()
            .lookupPrincipalByName(Integer.toString(uid));
    Files.createDirectories(path.toAbsolutePath().getParent());
    Files.deleteIfExists(path);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(path));
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    BiFunction<Caller, Consumer<String>, LocalCalls> calls =
        (caller, warnings) ->
            (verb, method, parameters) -> {
              Object data =
                  dispatcher.answer(
                      new Request(
                          verb,
                          method,
                          parameters,
                          caller,
                          null,
                          warning -> warnings.accept(warning.text())));
              return switch (data) {
                case Page page -> page.rows();
                case PlainText plain -> plain.text();
                case CachedAnswer prepared -> prepared.data();
                case null, default -> data;
              };
            };
    LocalServer out =
        new LocalServer(
            server,
            path,
            allowed,
            new LocalCallHandler(dispatcher),
            commands,
            new FrameSession.Setting(node, table.methods(), calls));
    Thread.ofPlatform().daemon().name("local-socket").start(out::accept);
    return out;
  }

  private void accept() {
    while (server.isOpen()) {
      try {
        places.acquire();
        SocketChannel channel = server.accept();
        // Not virtual: a few commands that wait for a hung /etc/pve would occupy all carriers.
        Thread.ofPlatform().daemon().name("local-session").start(() -> serve(channel));
      } catch (AsynchronousCloseException closed) {
        return;
      } catch (ClosedChannelException closed) {
        return;
      } catch (IOException e) {
        places.release();
        LOG.warn("cannot accept a connection on the local API socket: {}", ErrorText.describe(e));
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  private void serve(SocketChannel accepted) {
    try (SocketChannel channel = accepted) {
      UserPrincipal peer = channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
      if (!peer.equals(allowed)) {
        LOG.warn("denied access to user {} on {}", peer.getName(), path);
        return;
      }
      new LocalConnection(channel, answers, commands, setting).serve();
    } catch (IOException gone) {
      LOG.debug(
          "a session on the local API socket ended with an error: {}", ErrorText.describe(gone));
    } finally {
      places.release();
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    Files.deleteIfExists(path);
  }
}
