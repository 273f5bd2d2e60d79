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
    to.optional("comment", LINE, "Comment, shown in the login dialog")
        .optional("default", Type.BOOLEAN, "Preselect this realm in the login dialog")
        .optional("server1", HOST, "Server address (AD and LDAP)")
        .optional("server2", HOST, "Fallback server address")
        .optional("port", Type.integer(1, 65_535), "Server port (default: 389 or 636)")
        .optional(
            "mode",
            Type.oneOf("ldap", "ldaps", "ldap+starttls"),
            "LDAP connection mode (default: ldap+starttls)")
        .optional("secure", Type.BOOLEAN, "Deprecated alias of mode=ldaps")
        .optional("verify", Type.BOOLEAN, "Verify the server's TLS certificate (default: 1)")
        .optional(
            "capath",
            Type.matching("/[!-~]{1,255}"),
            "Path of the trusted CA certificates (default: /etc/ssl/certs)")
        .optional("cert", FILE, "Path of the TLS client certificate")
        .optional(
            "certkey", FILE, "Path of the client certificate's key; must be readable only by root")
        .optional(
            "sslversion",
            Type.oneOf("tlsv1", "tlsv1_1", "tlsv1_2", "tlsv1_3"),
            "Stored but ignored: the highest common TLS version is used, at least 1.2")
        .optional(
            "tfa",
            LINE,
            "Require a second factor of the realm's users: type=oath. Users without one cannot log in")
        .optional(
            "check-connection",
            Type.BOOLEAN,
            "Test the connection and reject the configuration if the server is unreachable")
        .optional("domain", Type.matching("[A-Za-z0-9.-]{1,255}"), "Active Directory domain")
        .optional("base_dn", LINE, "Base DN for user searches")
        .optional("user_attr", ATTRIBUTE, "LDAP attribute that holds the user name, such as uid")
        .optional("bind_dn", LINE, "Bind DN for searches (default: anonymous bind)")
        .optional("password", LINE, "Password for bind_dn")
        .optional("case-sensitive", Type.BOOLEAN, "Treat user names as case-sensitive")
        .optional("filter", LINE, "LDAP filter that selects the users to sync")
        .optional("user_classes", LINE, "LDAP object classes of users")
        .optional("group_classes", LINE, "LDAP object classes of groups")
        .optional("group_dn", LINE, "Base DN for group searches (default: base_dn)")
        .optional("group_filter", LINE, "LDAP filter that selects the groups to sync")
        .optional(
            "group_name_attr", ATTRIBUTE, "LDAP attribute that holds the group name (default: cn)")
        .optional(
            "sync_attributes",
            LINE,
            "Mapping of user properties to LDAP attributes, such as email=mail,firstname=givenName")
        .optional(
            "sync-defaults-options",
            LINE,
            "Default sync options, such as scope=both,remove-vanished=entry;acl");
    return to.optional("issuer-url", Type.matching("https?://[!-~]{1,1000}"), "OpenID issuer URL")
        .optional("client-id", LINE, "OpenID client ID")
        .optional("client-key", LINE, "OpenID client secret")
        .optional("autocreate", Type.BOOLEAN, "Create users automatically at their first login")
        .optional("scopes", LINE, "OpenID scopes to request (default: email profile)")
        .optional("prompt", LINE, "OpenID prompt parameter; 'login' forces reauthentication")
        .optional("acr-values", LINE, "Authentication context class (ACR) values to request")
        .optional("audiences", LINE, "Additional audiences to accept in ID tokens")
        .optional(
            "query-userinfo",
            Type.BOOLEAN,
            "Query the userinfo endpoint for additional claims (default: 1)")
        .optional("groups-claim", LINE, "OpenID claim that lists the user's groups")
        .optional("groups-autocreate", Type.BOOLEAN, "Create missing groups automatically")
        .optional(
            "groups-overwrite", Type.BOOLEAN, "Replace the user's group memberships at each login");
  }
}
