package org.quorate.access.ldap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import org.quorate.access.realm.RealmOptions;
import org.quorate.linux.tls.HostTrust;
import org.quorate.linux.tls.UnverifiedTls;
import org.quorate.linux.tls.VerifiedTls;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;

/**
 * The connection settings of a realm's directory, from its section of domains.cfg.
 *
 * @param addresses {@code ldap://host:port}, tried in order
 * @param verify whether to verify the server's certificate; empty if the realm does not say
 * @param authorities the trusted certificate authorities
 * @param proof the client certificate, for servers that request one
 */
record DirectoryServer(
    String realm,
    KnownServers known,
    List<String> addresses,
    boolean startTls,
    Optional<Boolean> verify,
    Path authorities,
    Optional<ClientCertificate> proof) {
  private static final int PLAIN = 389;
  private static final int TLS = 636;

  static DirectoryServer of(Section realm, KnownServers known) {
    String mode = RealmOptions.mode(realm);
    boolean tls = mode.equals("ldaps");
    int port =
        realm
            .get("port")
            .filter(text -> text.matches("[0-9]{1,5}"))
            .map(Integer::parseInt)
            .orElse(tls ? TLS : PLAIN);
    List<String> addresses = new ArrayList<>();
    for (String key : List.of("server1", "server2")) {
      Optional<String> host = realm.get(key).filter(one -> one.matches("[A-Za-z0-9.:_-]+"));
      host.ifPresent(name ->
          addresses.add(
              (tls ? "ldaps://" : "ldap://")
                  + (name.contains(":") ? "[" + name + "]" : name)
                  + ":"
                  + port));
    }
    return new DirectoryServer(
        realm.id(),
        known,
        addresses,
        !tls && !mode.equals("ldap"),
        realm.get("verify").map(value -> !Flag.isOff(value)),
        realm.get("capath").map(Path::of).orElse(HostTrust.USUAL),
        realm
            .get("cert")
            .flatMap(certificate ->
                realm
                    .get("certkey")
                    .map(key -> new ClientCertificate(Path.of(certificate), Path.of(key)))));
  }

  /** Connects; no password has been sent yet. */
  DirectoryConnection connect(String address) throws NamingException, IOException {
    KeyManager[] keys = proof.isPresent() ? proof.get().managers() : new KeyManager[0];
    if (!verify.orElse(true) || !(startTls || address.startsWith("ldaps"))) {
      return new DirectoryConnection(address, startTls, UnverifiedTls.context(keys), false);
    }
    try {
      DirectoryConnection trusted =
          new DirectoryConnection(address, startTls, HostTrust.context(authorities, keys), true);
      if (verify.isEmpty()) {
        known.trusted(realm, address);
      }
      return trusted;
    } catch (NamingException | IOException failed) {
      if (verify.isPresent()
          || (failed instanceof NamingException && !(failed.getCause() instanceof SSLException))) {
        throw failed;
      }
      return new DirectoryConnection(
          address, startTls, VerifiedTls.context(known.sameKey(realm, address), keys), false);
    }
  }
}
