package org.quorate.ha.fencing.devices;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Arrays.copyOf;
import static java.util.Arrays.copyOfRange;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What ipmi_sim cannot be: a BMC on loopback that accepts only cipher suite 17, as OpenBMC does,
 * and only one session, which stays occupied until its logout. It speaks RMCP+ (IPMI 2.0, chapter
 * 13), and can be slow, silent or stuck.
 */
final class StrictBmc implements AutoCloseable {
  private static final byte[] RMCP = bytes(6, 0, 0xff, 7);
  private static final byte[] NOTHING = {};
  private static final int RMCP_PLUS = 6;
  private static final int ENCRYPTED = 0xc0;
  private static final int BLOCK = 16;

  /** RAKP-HMAC-SHA256, HMAC-SHA256-128, AES-CBC-128. */
  private static final byte[] SUITE_17 = bytes(3, 4, 1);

  private static final byte[] SESSION_ID = bytes(1, 2, 3, 4);

  /** Its random number, GUID and initialisation vector; nothing here has to be secret. */
  private static final byte[] CONSTANT = "0123456789abcdef".getBytes(UTF_8);

  /** How long the power takes to go off. */
  volatile Duration offTakes = Duration.ZERO;

  /** It acknowledges "off" and stays on. */
  volatile boolean stuck;

  /** It answers nothing, as without power. */
  volatile boolean silent;

  final AtomicInteger logins = new AtomicInteger();
  final AtomicInteger readsAfterOff = new AtomicInteger();
  final AtomicInteger offRequests = new AtomicInteger();

  /** The command lines of the test's processes during each login. */
  final List<String> commandLines = new CopyOnWriteArrayList<>();

  private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
  private final byte[] password = AgentHost.PASSWORD.getBytes(UTF_8);
  private volatile boolean goingOff;
  private volatile long offAtNanos;
  private volatile boolean occupied;

  // The session; only the server's thread uses these.
  private byte[] consoleId = NOTHING;
  private byte[] consoleRandom = NOTHING;
  private byte[] user = NOTHING;
  private byte[] sessionKey = NOTHING;
  private int sequence;

  StrictBmc() throws IOException {
    Thread.ofPlatform().daemon().start(this::serve);
  }

  /** Its address and login, as options of a device line. */
  String login() {
    return "ip=127.0.0.1 ipport="
        + socket.getLocalPort()
        + " username=admin password_file=password";
  }

  boolean isOn() {
    return !goingOff || System.nanoTime() - offAtNanos < 0;
  }

  boolean hasSession() {
    return occupied;
  }

  @Override
  public void close() {
    socket.close();
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
        socket.receive(packet);
        byte[] answer =
            silent ? NOTHING : answer(copyOfRange(packet.getData(), 4, packet.getLength()));
        if (answer.length > 0) {
          packet.setData(join(RMCP, answer));
          socket.send(packet);
        }
      }
    } catch (IOException | GeneralSecurityException failed) {
      if (!socket.isClosed()) {
        throw new IllegalStateException(failed);
      }
    }
  }

  private byte[] answer(byte[] packet) throws GeneralSecurityException {
    if (packet[0] != RMCP_PLUS) {
      byte[] message = message(copyOfRange(packet, 10, packet.length));
      return join(new byte[9], bytes(message.length), message);
    }
    byte[] payload = copyOfRange(packet, 12, 12 + (packet[10] & 0xff));
    return switch (packet[1] & 0xff) {
      case 0 -> plain(0, message(payload));
      case 0x10 -> plain(0x11, openSession(payload));
      case 0x12 -> plain(0x13, rakp2(payload));
      case 0x14 -> rakp4(payload);
      case ENCRYPTED ->
          encrypted(
              message(
                  aes(
                      Cipher.DECRYPT_MODE,
                      copyOf(payload, BLOCK),
                      copyOfRange(payload, BLOCK, payload.length))));
      default -> NOTHING;
    };
  }

  private byte[] openSession(byte[] request) {
    byte[] console = copyOfRange(request, 4, 8);
    boolean suite17 = Arrays.equals(bytes(request[12], request[20], request[28]), SUITE_17);
    if (!suite17 || occupied) {
      return join(bytes(request[0], suite17 ? 0x01 : 0x11, 0, 0), console);
    }
    consoleId = console;
    commandLines.addAll(AgentHost.commandLines());
    return join(bytes(request[0], 0, 4, 0), console, SESSION_ID, copyOfRange(request, 8, 32));
  }

  private byte[] rakp2(byte[] request) throws GeneralSecurityException {
    consoleRandom = copyOfRange(request, 8, 24);
    user = join(bytes(request[24]), copyOfRange(request, 27, 28 + request[27]));
    byte[] code = hmac(password, consoleId, SESSION_ID, consoleRandom, CONSTANT, CONSTANT, user);
    return join(bytes(request[0], 0, 0, 0), consoleId, CONSTANT, CONSTANT, code);
  }

  private byte[] rakp4(byte[] request) throws GeneralSecurityException {
    byte[] code = copyOfRange(request, 8, request.length);
    if (!Arrays.equals(code, hmac(password, CONSTANT, consoleId, user))) {
      return plain(0x15, join(bytes(request[0], 0x0f, 0, 0), consoleId));
    }
    occupied = true;
    logins.incrementAndGet();
    sessionKey = hmac(password, consoleRandom, CONSTANT, user);
    byte[] check = copyOf(hmac(sessionKey, consoleRandom, SESSION_ID, CONSTANT), BLOCK);
    return plain(0x15, join(bytes(request[0], 0, 0, 0), consoleId, check));
  }

  private byte[] message(byte[] request) {
    int function = (request[1] & 0xff) >> 2;
    byte[] data =
        switch ((function << 8) | (request[5] & 0xff)) {
          case 0x0001 -> chassisStatus();
          case 0x0002 -> chassisControl(request[6] == 1);
          case 0x0601 -> bytes(0, 0x20, 1, 1, 0, 2, 0, 0, 0, 0, 0, 0); // Get Device ID
          case 0x0638 -> bytes(0, 1, 0x80, 4, 2, 0, 0, 0, 0); // authentication capabilities
          case 0x063b -> bytes(0, 4); // Set Session Privilege Level
          case 0x063c -> closeSession();
          case 0x0654 -> bytes(0, 1, 0xc0, 17, 0x03, 0x44, 0x81); // Get Channel Cipher Suites
          default -> bytes(0xc1); // invalid command
        };
    return join(
        withChecksum(bytes(request[3], (function + 1) << 2)),
        withChecksum(join(bytes(request[0], request[4], request[5]), data)));
  }

  private byte[] chassisStatus() {
    readsAfterOff.addAndGet(offRequests.get() > 0 ? 1 : 0);
    return bytes(0, isOn() ? 1 : 0, 0, 0);
  }

  private byte[] chassisControl(boolean on) {
    if (on) {
      goingOff = false;
    } else {
      offRequests.incrementAndGet();
      offAtNanos = goingOff ? offAtNanos : System.nanoTime() + offTakes.toNanos();
      goingOff = !stuck;
    }
    return bytes(0);
  }

  private byte[] closeSession() {
    occupied = false;
    return bytes(0);
  }

  private static byte[] plain(int type, byte[] payload) {
    return join(bytes(RMCP_PLUS, type), new byte[8], bytes(payload.length, 0), payload);
  }

  private byte[] encrypted(byte[] message) throws GeneralSecurityException {
    int fill = BLOCK - 1 - message.length % BLOCK;
    byte[] padded =
        join(
            message,
            copyOf(bytes(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15), fill),
            bytes(fill));
    byte[] payload = join(CONSTANT, aes(Cipher.ENCRYPT_MODE, CONSTANT, padded));
    sequence++;
    byte[] signed =
        join(
            bytes(RMCP_PLUS, ENCRYPTED),
            consoleId,
            bytes(sequence, sequence >> 8, 0, 0, payload.length, 0),
            payload,
            bytes(0xff, 0xff, 2, 7));
    return join(signed, copyOf(hmac(key(1), signed), BLOCK));
  }

  private byte[] aes(int mode, byte[] vector, byte[] data) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/CBC/NoPadding");
    cipher.init(mode, new SecretKeySpec(key(2), 0, BLOCK, "AES"), new IvParameterSpec(vector));
    return cipher.doFinal(data);
  }

  /** K1 signs, K2 encrypts. */
  private byte[] key(int number) throws GeneralSecurityException {
    byte[] constant = new byte[20];
    Arrays.fill(constant, (byte) number);
    return hmac(sessionKey, constant);
  }

  private static byte[] hmac(byte[] key, byte[]... parts) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(join(parts));
  }

  private static byte[] withChecksum(byte[] data) {
    int sum = 0;
    for (byte octet : data) {
      sum += octet;
    }
    return join(data, bytes(-sum));
  }

  private static byte[] bytes(int... octets) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Arrays.stream(octets).forEach(out::write);
    return out.toByteArray();
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
