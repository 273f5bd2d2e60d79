package org.quorate.notifications.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** An SMTP server on loopback. It refuses the recipient "gone" and every password but "s3cret". */
final class SmtpReceiver implements AutoCloseable {
  final List<String> commands = new CopyOnWriteArrayList<>();
  final List<String> mails = new CopyOnWriteArrayList<>();
  private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private final SSLContext tls;
  private final String mode;

  SmtpReceiver(String mode, SSLContext tls) throws IOException {
    this.mode = mode;
    this.tls = tls;
    Thread.ofPlatform().daemon().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try (Socket plain = listener.accept()) {
        Socket socket = mode.equals("tls") ? secure(plain) : plain;
        reply(socket, "220 ready");
        serve(socket);
      } catch (IOException closed) {
        // The client or the test has ended.
      }
    }
  }

  private Socket secure(Socket socket) throws IOException {
    return tls.getSocketFactory().createSocket(socket, null, true);
  }

  private void serve(Socket socket) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      commands.add(line);
      if (line.startsWith("EHLO")) {
        reply(
            socket,
            "250-hello\r\n"
                + (mode.equals("starttls") ? "250-STARTTLS\r\n" : "")
                + "250 AUTH PLAIN");
      } else if (line.equals("STARTTLS")) {
        reply(socket, "220 go ahead");
        serve(secure(socket));
        return;
      } else if (line.startsWith("AUTH PLAIN ")) {
        String login = new String(Base64.getDecoder().decode(line.substring(11)), UTF_8);
        reply(socket, login.endsWith("\0s3cret") ? "235 ok" : "535 refused: " + line + " " + login);
      } else if (line.equals("DATA")) {
        reply(socket, "354 go ahead");
        mails.add(
            in.lines()
                .takeWhile(text -> !text.equals("."))
                .map(text -> text.replaceFirst("^\\.", ""))
                .collect(Collectors.joining("\n")));
        reply(socket, "250 queued");
      } else {
        reply(socket, line.contains("<gone@") ? "550 no such user" : "250 ok");
      }
    }
  }

  private static void reply(Socket socket, String text) throws IOException {
    socket.getOutputStream().write((text + "\r\n").getBytes(UTF_8));
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
