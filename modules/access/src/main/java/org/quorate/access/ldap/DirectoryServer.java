package org.quorate.access.ldap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.quorate.linux.tls.HostTrust;
import org.quorate.linux.tls.UnverifiedTls;
import org.quorate.model.config.Section;

/**
 * The connection settings of a realm's directory, from its section of domains.cfg.
 *
 * @param addresses {@code ldap://host:port}, tried in order
 * @param verify whether to verify the server's certificate
 * @param authorities the trusted certificate authorities
 * @param proof the client certificate, for servers that request one
 */
record DirectoryServer(
    List<String> addresses,
    boolean startTls,
    boolean verify,
    Path authorities,
    Optional<ClientCertificate> proof) {
  private static final int PLAIN = 389;
  private static final int TLS = 636;

  static DirectoryServer of(Section realm) {
    String mode =
        realm
            .get("mode")
            .orElseGet(() -> realm.flag("secure", false) ? "ldaps" : "ldap")
            .toLowerCase(Locale.ROOT);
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
        addresses,
        mode.equals("ldap+starttls"),
        realm.flag("verify", false),
        realm.get("capath").map(Path::of).orElse(HostTrust.USUAL),
        realm
            .get("cert")
            .flatMap(certificate ->
                realm
                    .get("certkey")
                    .map(key -> new ClientCertificate(Path.of(certificate), Path.of(key)))));
  }

  SSLContext trust() throws IOException {
    KeyManager[] keys = proof.isPresent() ? proof.get().managers() : new KeyManager[0];
    return verify ? HostTrust.context(authorities, keys) : UnverifiedTls.context(keys);
  }
}
