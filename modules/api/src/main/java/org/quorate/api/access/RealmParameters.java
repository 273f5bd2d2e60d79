package org.quorate.api.access;

import org.quorate.api.Parameters;
import org.quorate.api.Type;

/** The parameters that set the options of a realm. */
final class RealmParameters {
  private static final Type LINE = Type.matching("[^\\p{Cntrl}]{0,1024}");
  private static final Type FILE = Type.matching("/[!-~]{1,255}");
  private static final Type HOST = Type.matching("[A-Za-z0-9.:_-]{1,255}");
  private static final Type ATTRIBUTE = Type.matching("[A-Za-z][A-Za-z0-9-]{0,63}");

  private RealmParameters() {}

  static Parameters.Builder declare(Parameters.Builder to) {
    to.optional("comment", LINE, "Shown at the login")
        .optional("default", Type.BOOLEAN, "Chosen at the login")
        .optional("server1", HOST, "For ad and ldap: the server")
        .optional("server2", HOST, "Asked when it is away")
        .optional("port", Type.integer(1, 65_535), "Where it listens (default: 389 or 636)")
        .optional("mode", Type.oneOf("ldap", "ldaps", "ldap+starttls"), "How it is reached")
        .optional("secure", Type.BOOLEAN, "An older name of mode=ldaps")
        .optional("verify", Type.BOOLEAN, "Whether the server's certificate has to be trusted")
        .optional("capath", Type.matching("/[!-~]{1,255}"), "By whom (default: /etc/ssl/certs)")
        .optional("cert", FILE, "The cluster's own certificate, for a server that asks for one")
        .optional("certkey", FILE, "Its key, which only root may read")
        .optional(
            "sslversion",
            Type.oneOf("tlsv1", "tlsv1_1", "tlsv1_2", "tlsv1_3"),
            "Kept; the newest version that both have is used, 1.2 at least")
        .notHere(
            "to require a second factor, enroll the realm's users and then add 'tfa type=oath' to its section in /etc/pve/domains.cfg",
            "tfa")
        .optional("check-connection", Type.BOOLEAN, "Refuse it when the server does not answer")
        .optional("domain", Type.matching("[A-Za-z0-9.-]{1,255}"), "For ad: its domain")
        .optional("base_dn", LINE, "Where users are looked for")
        .optional("user_attr", ATTRIBUTE, "What has a user's name, as uid")
        .optional("bind_dn", LINE, "Who looks for them (default: nobody)")
        .optional("password", LINE, "Of bind_dn")
        .optional("case-sensitive", Type.BOOLEAN, "0: Anna may log in as anna")
        .optional("filter", LINE, "Which users are copied (an LDAP filter)")
        .optional("user_classes", LINE, "Classes of the entries that are users")
        .optional("group_classes", LINE, "Classes of the entries that are groups")
        .optional("group_dn", LINE, "Where groups are looked for (default: base_dn)")
        .optional("group_filter", LINE, "Which groups are copied (an LDAP filter)")
        .optional("group_name_attr", ATTRIBUTE, "What has a group's name (default: cn)")
        .optional("sync_attributes", LINE, "As email=mail,firstname=givenName")
        .optional("sync-defaults-options", LINE, "As scope=both,remove-vanished=entry;acl");
    return to.optional("issuer-url", Type.matching("https?://[!-~]{1,1000}"), "For openid: who")
        .optional("client-id", LINE, "How the provider calls this cluster")
        .optional("client-key", LINE, "The secret that it gave it")
        .optional("autocreate", Type.BOOLEAN, "Whether who comes from there becomes a user")
        .optional("scopes", LINE, "What is asked for (default: email profile)")
        .optional("prompt", LINE, "As login: the provider asks for the password again")
        .optional("acr-values", LINE, "How the provider shall make sure")
        .optional("audiences", LINE, "For whom its tokens may be as well")
        .optional("query-userinfo", Type.BOOLEAN, "Whether it is asked for more (default: 1)")
        .optional("groups-claim", LINE, "What has a user's groups")
        .optional("groups-autocreate", Type.BOOLEAN, "Whether groups are made that are not there")
        .optional("groups-overwrite", Type.BOOLEAN, "Whether a user leaves all others");
  }
}
