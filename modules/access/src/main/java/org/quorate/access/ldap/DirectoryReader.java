package org.quorate.access.ldap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.AuthenticationException;
import javax.naming.InvalidNameException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.LdapName;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.users.UserFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.UserId;
import org.quorate.model.config.PropertyString;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** Reads the users and groups of a realm's directory. */
final class DirectoryReader {
  private static final List<String> USER_CLASSES =
      List.of("inetorgperson", "posixaccount", "person", "user");
  private static final List<String> GROUP_CLASSES =
      List.of("groupOfNames", "group", "univentionGroup", "ipausergroup");

  /** The member attributes: DNs in an LDAP group, user names in a POSIX group. */
  private static final List<String> MEMBERS = List.of("member", "uniqueMember");

  private static final String MEMBER_NAMES = "memberUid";

  /** Requested even if {@code sync_attributes} does not list them. */
  private static final List<String> USUAL = List.of("firstname", "lastname", "email", "comment");

  private final Section realm;
  private final String secret;
  private final KnownServers known;

  /**
   * @param secret the password of bind_dn
   */
  DirectoryReader(Section realm, String secret, KnownServers known) {
    this.known = known;
    this.realm = realm;
    this.secret = secret;
  }

  /**
   * Lists all users and groups from the first server that responds.
   *
   * @throws IOException when none responds, or the result is partial
   */
  DirectoryListing read() throws IOException {
    return ask(this::read);
  }

  /**
   * Checks that the directory is readable.
   *
   * @throws IOException with the reason when it is not
   */
  void check() throws IOException {
    var unused = ask(connection -> true);
  }

  private interface Question<T> {
    T ask(DirectoryConnection connection) throws NamingException, IOException;
  }

  private <T> T ask(Question<T> question) throws IOException {
    DirectoryServer server = DirectoryServer.of(realm, known);
    IOException last =
        new ExplainedIOException(
            Message.of(
                "access.ldap-no-server", "realm '{realm}' has no server configured", realm.id()));
    for (String address : server.addresses()) {
      try (DirectoryConnection connection = server.connect(address)) {
        String searcher = realm.get("bind_dn").orElse("");
        if (!searcher.isEmpty()) {
          connection.login(searcher, secret);
        }
        return question.ask(connection);
      } catch (AuthenticationException refused) {
        throw new ExplainedIOException(
            Message.of(
                "access.ldap-bind-rejected", "{address} rejected bind_dn or its password", address),
            refused);
      } catch (NamingException | IOException failed) {
        last =
            new ExplainedIOException(
                Message.of(
                    "access.ldap-failed",
                    "LDAP request to {address} failed: {cause}",
                    address,
                    DirectoryConnection.describe(failed)),
                failed);
      }
    }
    throw last;
  }

  private DirectoryListing read(DirectoryConnection connection)
      throws NamingException, IOException {
    Optional<String> given = realm.get("base_dn");
    String base = given.isPresent() ? given.get() : connection.root().orElse("");
    DirectoryListing all =
        new DirectoryListing(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    Map<LdapName, String> names = new LinkedHashMap<>();
    String attribute = attribute("user_attr", realm.type().equals("ad") ? "sAMAccountName" : "uid");
    Map<String, String> properties = properties();
    connection.each(
        base,
        filter("user_classes", USER_CLASSES, "filter"),
        Stream.concat(Stream.of(attribute), properties.values().stream()).toList(),
        entry -> user(entry, attribute, properties, names, all));
    String groupName = attribute("group_name_attr", "cn");
    connection.each(
        realm.get("group_dn").orElse(base),
        filter("group_classes", GROUP_CLASSES, "group_filter"),
        Stream.concat(MEMBERS.stream(), Stream.of(MEMBER_NAMES, groupName)).toList(),
        entry -> group(entry, groupName, names, all));
    return all;
  }

  private String attribute(String key, String fallback) throws NamingException {
    String name = realm.get(key).orElse(fallback);
    if (!RealmFile.isAttribute(name)) {
      throw new NamingException(
          "'" + Quoted.of(name) + "' (" + key + ") is not a valid attribute name");
    }
    return name;
  }

  /** Maps properties to attributes: {@code email=mail,comment=description}. */
  private Map<String, String> properties() throws NamingException {
    Map<String, String> all = new TreeMap<>();
    USUAL.forEach(name -> all.put(name, name));
    PropertyString.parse(realm.get("sync_attributes").orElse(""), "").asMap().forEach(all::put);
    for (Map.Entry<String, String> one : all.entrySet()) {
      if (!DirectoryListing.PROPERTIES.contains(one.getKey())
          || !RealmFile.isAttribute(one.getValue())) {
        throw new NamingException(
            "invalid entry '"
                + Quoted.of(one.getKey() + "=" + one.getValue())
                + "' in sync_attributes");
      }
    }
    return all;
  }

  private String filter(String classes, List<String> usual, String more) throws NamingException {
    List<String> names =
        realm
            .get(classes)
            .map(text -> Stream.of(text.split("[,; ]+")).filter(one -> !one.isEmpty()).toList())
            .orElse(usual);
    if (!names.stream().allMatch(RealmFile::isAttribute)) {
      throw new NamingException(
          "invalid value '" + Quoted.of(names.toString()) + "' for " + classes);
    }
    String any =
        names.stream().map(one -> "(objectClass=" + one + ")").collect(Collectors.joining());
    String own = realm.get(more).orElse("").strip();
    return "(&(|"
        + any
        + ")"
        + (own.isEmpty() || own.startsWith("(") ? own : "(" + own + ")")
        + ")";
  }

  private void user(
      SearchResult entry,
      String attribute,
      Map<String, String> wanted,
      Map<LdapName, String> names,
      DirectoryListing all) {
    String entryName = entry.getNameInNamespace();
    List<String> own = values(entry.getAttributes().get(attribute));
    if (own.isEmpty()) {
      all.skipped().add("LDAP entry " + Quoted.of(entryName) + " has no attribute " + attribute);
      return;
    }
    String name = own.getFirst();
    try {
      if (!new UserId(name, realm.id()).fitsInList()) {
        throw new InvalidInput(
            Message.of("access.ldap-name-comma", "the user name contains a comma"));
      }
      names.put(new LdapName(entryName), name);
    } catch (InvalidInput | InvalidNameException refused) {
      all.skipped().add("'" + Quoted.of(name) + "' is not a valid user name");
      return;
    }
    Map<String, String> properties = new TreeMap<>();
    wanted.forEach((property, from) ->
        values(entry.getAttributes().get(from)).stream()
            .findFirst()
            .map(text -> text.replaceAll("\\p{Cntrl}+", " ").strip())
            .filter(text -> !text.isEmpty())
            .ifPresent(text -> properties.put(property, text)));
    all.users().put(name, properties);
  }

  private void group(
      SearchResult entry, String attribute, Map<LdapName, String> users, DirectoryListing all) {
    String entryName = entry.getNameInNamespace();
    String name;
    Set<String> members = new TreeSet<>();
    try {
      LdapName parts = new LdapName(entryName);
      List<String> own = values(entry.getAttributes().get(attribute));
      name =
          own.isEmpty()
              ? String.valueOf(parts.getRdn(parts.size() - 1).getValue())
              : own.getFirst();
      for (String kind : MEMBERS) {
        for (String member : values(entry.getAttributes().get(kind))) {
          String user = users.get(new LdapName(member));
          if (user != null) {
            members.add(user);
          }
        }
      }
    } catch (InvalidNameException odd) {
      all.skipped().add("group " + Quoted.of(entryName) + ": " + ErrorText.describe(odd));
      return;
    }
    for (String member : values(entry.getAttributes().get(MEMBER_NAMES))) {
      if (all.users().containsKey(member)) {
        members.add(member);
      }
    }
    if (!UserFile.isName(name + "-" + realm.id())) {
      all.skipped().add("'" + Quoted.of(name) + "' is not a valid group name");
    } else if (entry.getAttributes().get("member;range=0-1499") != null) {
      all.skipped()
          .add("group '" + name + "' has more members than the server returns in one response");
    } else {
      all.groups().put(name, members);
    }
  }

  private static List<String> values(@org.jspecify.annotations.Nullable Attribute attribute) {
    List<String> out = new ArrayList<>();
    if (attribute == null) {
      return out;
    }
    try {
      NamingEnumeration<?> values = attribute.getAll();
      while (values.hasMore()) {
        if (values.next() instanceof String text) {
          out.add(text);
        }
      }
    } catch (NamingException impossible) {
      throw new IllegalStateException(impossible); // the values are in memory
    }
    return out;
  }
}
