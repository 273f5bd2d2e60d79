package org.quorate.api.rest;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;
import tools.jackson.databind.json.JsonMapper;

/** A software security key, and the browser that calls it (W3C, Web Authentication). */
final class SoftKey {
  private static final int PRESENT = 1;
  private static final int WITH_CREDENTIAL = 0x40;
  private static final int COORDINATE = 32;

  private final KeyPair pair;
  private final byte[] id = DigestUtils.sha256("a key");
  private final String domain;
  private int uses;

  SoftKey(String domain) throws GeneralSecurityException {
    this.domain = domain;
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    pair = generator.generateKeyPair();
  }

  private static String encoded(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] client(String type, String challenge, String origin) {
    return JsonMapper.shared()
        .writeValueAsBytes(
            Map.of("type", type, "challenge", challenge, "origin", origin, "crossOrigin", false));
  }

  private byte[] data(int flags, byte[] more) {
    return ByteBuffer.allocate(37 + more.length)
        .put(DigestUtils.sha256(domain))
        .put((byte) flags)
        .putInt(++uses)
        .put(more)
        .array();
  }

  private static byte[] coordinate(java.math.BigInteger number) {
    byte[] bytes = number.toByteArray();
    byte[] out = new byte[COORDINATE];
    int length = Math.min(bytes.length, COORDINATE);
    System.arraycopy(bytes, bytes.length - length, out, COORDINATE - length, length);
    return out;
  }

  /** The public key in COSE format: type 2, algorithm -7, curve 1, x and y. */
  private byte[] cose() {
    var point = ((ECPublicKey) pair.getPublic()).getW();
    return ByteBuffer.allocate(77)
        .put(new byte[] {(byte) 0xa5, 1, 2, 3, 0x26, 0x20, 1, 0x21, 0x58, COORDINATE})
        .put(coordinate(point.getAffineX()))
        .put(new byte[] {0x22, 0x58, COORDINATE})
        .put(coordinate(point.getAffineY()))
        .array();
  }

  /** The response to a page that registers a new key. */
  String made(String challenge, String origin) {
    byte[] cose = cose();
    byte[] credential =
        ByteBuffer.allocate(18 + id.length + cose.length)
            .put(new byte[16])
            .putShort((short) id.length)
            .put(id)
            .put(cose)
            .array();
    byte[] data = data(PRESENT | WITH_CREDENTIAL, credential);
    ByteArrayOutputStream object = new ByteArrayOutputStream();
    object.write(0xa3);
    object.writeBytes("cfmtdnonegattStmt".getBytes(StandardCharsets.US_ASCII));
    object.write(0xa0);
    object.writeBytes("hauthData".getBytes(StandardCharsets.US_ASCII));
    object.write(0x58);
    object.write(data.length);
    object.writeBytes(data);
    return credential(
        Map.of(
            "clientDataJSON",
            encoded(client("webauthn.create", challenge, origin)),
            "attestationObject",
            encoded(object.toByteArray())));
  }

  /** The response to a page that authenticates with this key. */
  String answer(String challenge, String origin) throws GeneralSecurityException {
    byte[] client = client("webauthn.get", challenge, origin);
    byte[] data = data(PRESENT, new byte[0]);
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(pair.getPrivate());
    signature.update(data);
    signature.update(DigestUtils.sha256(client));
    return credential(
        Map.of(
            "clientDataJSON",
            encoded(client),
            "authenticatorData",
            encoded(data),
            "signature",
            encoded(signature.sign())));
  }

  private String credential(Map<String, String> response) {
    return JsonMapper.shared()
        .writeValueAsString(
            Map.of(
                "type",
                "public-key",
                "id",
                encoded(id),
                "rawId",
                encoded(id),
                "response",
                response,
                "clientExtensionResults",
                Map.of()));
  }
}
