package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.access.Canaries.Kind.CREDENTIAL;
import static org.quorate.lab.access.Canaries.Kind.SECRET;
import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Request.put;
import static org.quorate.lab.access.Tenant.NODE1;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.quorate.lab.TestLab;

/**
 * Puts a canary into each kind of secret of a cluster, and takes the secrets that the cluster
 * generated as canaries. All servers named here are the lab node's own loopback address.
 */
final class PlantedSecrets {
  private static final String BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  private static final String CRYPT_HASH = "\\$[56y]\\$[./\\w$=]+\\$([./\\w]{40,})";

  private final TestLab lab;
  private final Client root;
  private final NodeFiles files;
  private final Canaries canaries;

  PlantedSecrets(TestLab lab, Client root, NodeFiles files, Canaries canaries) {
    this.lab = lab;
    this.root = root;
    this.files = files;
    this.canaries = canaries;
  }

  /** Gives these users second factors, so they have to be logged in already. */
  void plant(List<String> users) throws IOException, GeneralSecurityException {
    String rootPassword = Files.readString(lab.paths.passwordFile()).strip();
    canaries.add("password of root", CREDENTIAL, rootPassword);
    for (String user : users) {
      plantSecondFactors(user, rootPassword);
    }
    plantServerPasswords();
    plantNotificationSecrets();
    plantCustomCertificate();
    root.require(post("/cluster/quorate/join-token"));
    plantInEditedFiles();
    collectGenerated();
  }

  private String secret(String label) {
    return canaries.create(label, SECRET);
  }

  private void plantSecondFactors(String user, String rootPassword)
      throws GeneralSecurityException {
    byte[] key = UUID.randomUUID().toString().substring(0, 20).getBytes(US_ASCII);
    String seed = base32(key);
    canaries.add("TOTP seed of " + user, SECRET, seed);
    Request add = post("/access/tfa/" + user, "password=" + rootPassword);
    root.require(
        add.with("type=totp", "totp=otpauth://totp/lab?secret=" + seed, "value=" + totp(key)));
    String recovery = root.require(add.with("type=recovery")).path("recovery").path(0).asString();
    canaries.add("recovery key of " + user, CREDENTIAL, recovery);
    root.require(put("/access/users/" + user, "keys=" + secret("'keys' of " + user)));
  }

  private void plantNotificationSecrets() {
    String endpoints = "/cluster/notifications/endpoints/";
    root.require(
        post(endpoints + "smtp", "name=mail", "server=127.0.0.1", "disable=1", "username=lab")
            .with("from-address=lab@example.org", "mailto=admin@example.org")
            .with("password=" + secret("SMTP password")));
    root.require(
        post(endpoints + "gotify", "name=push", "server=http://127.0.0.1", "disable=1")
            .with("token=" + secret("Gotify token")));
    String encoded =
        Base64.getEncoder()
            .encodeToString(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
    canaries.add("webhook secret", SECRET, encoded);
    root.require(
        post(endpoints + "webhook", "name=hook", "method=post", "url=http://127.0.0.1", "disable=1")
            .with("secret=name=key,value=" + encoded));
  }

  private void plantServerPasswords() {
    root.require(
        post("/access/domains", "realm=corp", "type=ldap", "server1=127.0.0.1", "user_attr=uid")
            .with("base_dn=dc=lab", "bind_dn=cn=reader,dc=lab")
            .with("password=" + secret("LDAP bind password")));
    root.require(
        post("/access/domains", "realm=sso", "type=openid", "issuer-url=https://127.0.0.1/sso")
            .with("client-id=lab", "client-key=" + secret("OpenID client key")));
    root.require(
        post("/cluster/ha/quorate/fence", "device=spare", "agent=fence_ipmilan", "nodes=node2")
            .with("ip=127.0.0.1", "username=admin", "password=" + secret("fence password")));
    root.require(
        post("/cluster/metrics/server/influx", "type=influxdb", "server=127.0.0.1", "port=8086")
            .with("influxdbproto=http", "disable=1", "token=" + secret("metric server token")));
    root.require(
        post("/storage", "storage=filer", "type=cifs", "server=127.0.0.1", "share=lab")
            .with("disable=1", "username=lab", "password=" + secret("storage password")));
    String proxy = "http://lab:" + secret("http_proxy password") + "@127.0.0.1:3128";
    root.require(put("/cluster/options", "http_proxy=" + proxy));
  }

  private void plantCustomCertificate() {
    String openssl = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node2 -days 2";
    lab.run(NODE1, (openssl + " -keyout /root/custom.key -out /root/custom.pem").split(" ", -1));
    root.require(
        post("/nodes/node2/certificates/custom", "key=" + files.read("/root/custom.key"))
            .with("certificates=" + files.read("/root/custom.pem")));
  }

  /** What administrators write with an editor, typing errors included, or bring from Proxmox VE. */
  private void plantInEditedFiles() {
    files.append(
        "/etc/pve/ha/fence.cfg",
        """
        device edited fence_ipmilan ip=127.0.0.1 username=admin password=%s hexadecimal_kg=%s
        connect edited:2 node=node2
        devise mistyped fence_ipmilan ip=127.0.0.1 password=%s
        """
            .formatted(
                secret("password in fence.cfg"),
                secret("IPMI key in fence.cfg"),
                secret("password in an invalid line of fence.cfg")));
    files.append(
        "/etc/pve/storage.cfg",
        "\ncifs: edited\n\tserver 127.0.0.1\n\tshare lab\n\tdisable\n\tpassword %s\n"
            .formatted(secret("password in storage.cfg")));
    files.append(
        "/etc/pve/user.cfg",
        "user:norealm:1:0:::::%s:\n".formatted(secret("'keys' in an invalid line of user.cfg")));
    files.append(
        "/etc/pve/priv/token.cfg",
        "bob@pve!old %s\n%s\n"
            .formatted(secret("secret in token.cfg"), secret("invalid line of token.cfg")));
    files.append(
        "/etc/pve/recovery-plans.cfg",
        "\nplan: shop\n\tremote branch\n\tguests 100\n\tready 100=http://192.0.2.1/?key=%s\n"
            .formatted(secret("URL in a recovery plan")));
    files.append("/etc/pve/remotes.cfg", "\nremote: branch\n\tcomment Not paired yet\n");
    files.write(
        "/etc/pve/priv/remotes/branch.token",
        "remote-lab@pve!incoming=%s\n".formatted(secret("token for a remote")));
    files.write(
        "/etc/pve/priv/ceph/external.keyring",
        "[client.admin]\n\tkey = %s\n".formatted(secret("Ceph keyring")));
  }

  private void collectGenerated() {
    List<String> keys =
        files.below("/etc/pve").stream().filter(file -> file.endsWith(".key")).toList();
    assertThat(keys)
        .as("two node keys, the custom key, and the CA, ticket and CSRF keys")
        .hasSizeGreaterThanOrEqualTo(6);
    for (String key : keys) {
      // The first lines of an RSA key hold the public modulus; those of an EC key are private.
      List<String> lines = files.read(key).lines().filter(line -> !line.startsWith("-")).toList();
      canaries.add(key, SECRET, lines.get(lines.size() > 10 ? lines.size() * 3 / 4 : 0));
    }
    canaries.add("Corosync authkey", SECRET, files.read("/etc/corosync/authkey").substring(0, 24));
    canaries.add("BMC password", SECRET, files.read("/etc/pve/priv/fence/bmc").strip());
    collect("/etc/pve/priv/shadow.cfg", CRYPT_HASH);
    collect("/etc/pve/nodes/node1/qemu-server/" + OtherTenant.RUNNING + ".conf", CRYPT_HASH);
    collect("/etc/pve/priv/quorate-token.cfg", "([\\w+/]{40,})");
    collect("/etc/pve/priv/quorate-tfa.json", "(\\p{XDigit}{64})");
    collect("/etc/pve/priv/quorate-join-tokens", "(\\p{XDigit}{64})");
  }

  private void collect(String file, String pattern) {
    List<String> hashes =
        Pattern.compile(pattern)
            .matcher(files.read(file))
            .results()
            .map(hash -> hash.group(1))
            .distinct()
            .toList();
    assertThat(hashes).as("hashes in %s", file).isNotEmpty();
    hashes.forEach(hash -> canaries.add("hash in " + file, SECRET, hash));
  }

  /** RFC 4648, for a multiple of five bytes. */
  private static String base32(byte[] bytes) {
    BigInteger bits = new BigInteger(1, bytes);
    StringBuilder text = new StringBuilder();
    for (int shift = bytes.length * 8 - 5; shift >= 0; shift -= 5) {
      text.append(BASE32.charAt(bits.shiftRight(shift).intValue() & 31));
    }
    return text.toString();
  }

  /** The current code by RFC 6238. */
  private static String totp(byte[] key) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec(key, "HmacSHA1"));
    long step = Instant.now().getEpochSecond() / 30;
    byte[] hash = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(step).array());
    int code = ByteBuffer.wrap(hash).getInt(hash[hash.length - 1] & 15) & Integer.MAX_VALUE;
    return "%06d".formatted(code % 1_000_000);
  }
}
