package org.quorate.access.ldap;

import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.access.store.AccessStore;
import org.quorate.linux.tls.VerifiedTls;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the servers of realms without the option {@code verify} have identified themselves. A server
 * whose certificate no trusted CA has issued is known by its first key, so that such a realm keeps
 * working, and no other server gets its passwords.
 */
final class KnownServers {
  /** {@code REALM ADDRESS IDENTITY} */
  private static final String PATH = "priv/quorate-ldap-servers.cfg";

  /** The identity of a server that once had a trusted certificate, and so always needs one. */
  private static final String TRUSTED = "trusted";

  private static final Logger LOG = LoggerFactory.getLogger(KnownServers.class);

  private final AccessStore files;

  KnownServers(AccessStore files) {
    this.files = files;
  }

  /** Accepts only the key that this server has presented first. */
  VerifiedTls.Check sameKey(String realm, String address) {
    return chain -> {
      String key = DigestUtils.sha256Hex(chain[0].getPublicKey().getEncoded());
      try {
        if (!first(realm, address, key).equals(key)) {
          throw new CertificateException(
              "the certificate has changed, and is not trusted: set 'capath' to its CA");
        }
      } catch (Refused unwritable) {
        throw new CertificateException(
            "cannot record the server's key: " + ErrorText.describe(unwritable), unwritable);
      }
    };
  }

  /** Without quorum the login goes on, and a later one records it. */
  void trusted(String realm, String address) {
    String prefix = realm + " " + address + " ";
    if (!find(files.text(PATH), prefix).equals(Optional.of(TRUSTED))) {
      try {
        files.editText(
            PATH,
            text ->
                text.lines()
                        .filter(line -> !line.startsWith(prefix))
                        .map(line -> line + "\n")
                        .collect(Collectors.joining())
                    + prefix
                    + TRUSTED
                    + "\n");
      } catch (Refused notNow) {
        LOG.info(
            "cannot record that {} has a trusted certificate: {}",
            address,
            ErrorText.describe(notNow));
      }
    }
  }

  private String first(String realm, String address, String key) {
    String prefix = realm + " " + address + " ";
    if (find(files.text(PATH), prefix).isEmpty()) {
      files.editText(
          PATH, text -> find(text, prefix).isPresent() ? text : text + prefix + key + "\n");
    }
    return find(files.text(PATH), prefix).orElse("");
  }

  private static Optional<String> find(String text, String prefix) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst();
  }
}
