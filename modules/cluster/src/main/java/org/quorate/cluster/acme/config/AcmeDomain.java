package org.quorate.cluster.acme.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * One name of a certificate, in lower case; it may begin with {@code *.}.
 *
 * @param alias the domain to which a CNAME record delegates the DNS challenge
 */
public record AcmeDomain(String name, String plugin, Optional<String> alias) {
  public static final String WILDCARD = "*.";
  private static final String RECORD_PREFIX = "_acme-challenge.";

  /** The challenge's record must fit into the 253 characters of a DNS name. */
  private static final int LENGTH_MAX = 253 - RECORD_PREFIX.length();

  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?([a-z0-9][a-z0-9-]{0,62}\\.)*[a-z][a-z0-9-]{0,62}");
  private static final Pattern ALIAS = Pattern.compile("([a-z0-9_-]{1,63}\\.)*[a-z0-9_-]{1,63}");

  public AcmeDomain {
    name = checked(name, NAME);
    plugin = ConfigId.checked(plugin);
    alias = alias.map(other -> checked(other, ALIAS));
  }

  private static String checked(String text, Pattern syntax) {
    String name = text.toLowerCase(Locale.ROOT);
    if (name.length() > LENGTH_MAX || !syntax.matcher(name).matches()) {
      throw new InvalidInput(
          Message.of(
              "acme.invalid-domain",
              "'{name}' is not a valid domain: use a DNS name in ASCII, such as node1.example.org",
              Quoted.of(text)));
    }
    return name;
  }

  public boolean isWildcard() {
    return name.startsWith(WILDCARD);
  }

  /** The name of the TXT record for dns-01, without a final dot. */
  public String recordName() {
    return RECORD_PREFIX + alias.orElse(isWildcard() ? name.substring(WILDCARD.length()) : name);
  }
}
