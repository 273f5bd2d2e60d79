package org.quorate.access.realm;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.DefaultValues;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.TextDigest;

/** Adds, changes and deletes realms. */
public final class RealmEditor {
  private static final DefaultValues DEFAULTS =
      new DefaultValues(
          Map.ofEntries(
              Map.entry("autocreate", "0"),
              Map.entry("capath", "/etc/ssl/certs"),
              Map.entry("case-sensitive", "1"),
              Map.entry("group_classes", "groupOfNames, group, univentionGroup, ipausergroup"),
              Map.entry("groups-autocreate", "0"),
              Map.entry("groups-overwrite", "0"),
              Map.entry("mode", "ldap"),
              Map.entry("query-userinfo", "1"),
              Map.entry("scopes", "email profile"),
              Map.entry("secure", "0"),
              Map.entry("user_classes", "inetorgperson, posixaccount, person, user"),
              Map.entry("verify", "0")));

  private final AccessStore files;
  private final RealmFile realms;
  private final ConnectionCheck servers;

  public RealmEditor(AccessStore files, RealmFile realms, ConnectionCheck servers) {
    this.files = files;
    this.realms = realms;
    this.servers = servers;
  }

  /**
   * What a client sets.
   *
   * @param options a blank value removes the option
   * @param password that of {@code bind_dn}; empty keeps the stored one
   * @param checkConnection refuse the change when the server does not answer
   */
  public record Settings(
      Map<String, String> options, Optional<String> password, boolean checkConnection) {
    @Override
    public String toString() {
      return options.keySet().toString();
    }
  }

  /** The section of a realm; refuses a name that has none. */
  public Section get(String name) {
    return find(realms.read(), name);
  }

  public void add(String name, String type, Settings settings) {
    if (!RealmFile.isElsewhere(type)) {
      throw Refused.parameter(
          "type",
          Message.of(
              "access.realm-type-unique",
              "a realm of type {type} already exists, and only one is allowed",
              type));
    }
    List<String> defaulted = List.of("mode", "verify");
    requireAnswer(settings, Section.of(type, name), defaulted);
    edit(
        Optional.empty(),
        config -> {
          if (RealmFile.BUILT_IN.containsKey(name) || config.section(name).isPresent()) {
            throw new Refused(
                Message.of("access.realm-exists", "realm '{realm}' already exists", name));
          }
          return config.with(set(Section.of(type, name), settings, defaulted));
        });
    keepPassword(settings, name);
  }

  /**
   * Changes a realm.
   *
   * @param removed options that return to their defaults
   * @param digest the digest that the file must have; empty when any will do
   */
  public void update(
      String name, Settings settings, List<String> removed, Optional<String> digest) {
    realms.realm(name).ifPresent(before -> requireAnswer(settings, before, removed));
    edit(
        digest,
        config -> {
          Section section =
              RealmFile.BUILT_IN.containsKey(name)
                  ? config.section(name).orElseGet(() -> Section.of(name, name))
                  : find(config, name);
          for (String gone : removed) {
            section = section.without(gone);
          }
          return config.with(set(section, settings, removed));
        });
    if (removed.contains("password")) {
      forgetPassword(name);
    }
    keepPassword(settings, name);
  }

  /** Deletes a realm without users, with its password and the permissions on it. */
  public void delete(String name) {
    if (files.file().all(UserEntry.User.class).stream()
        .anyMatch(u -> u.id().realm().equals(name))) {
      throw new Refused(
          Message.of(
              "access.realm-has-users",
              "realm '{realm}' still has users: delete them first",
              Quoted.of(name)));
    }
    edit(Optional.empty(), config -> config.without(find(config, name).id()));
    files.edit(file -> file.withoutObject("/access/realm/" + name));
    forgetPassword(name);
  }

  private void forgetPassword(String name) {
    if (!files.text(RealmFile.secret(name)).isEmpty()) {
      files.editText(RealmFile.secret(name), text -> "");
    }
  }

  private static Section find(SectionConfig config, String realm) {
    return config.section(realm).orElseThrow(() -> ObjectKind.REALM.missing(realm));
  }

  /** Runs outside the cluster lock, because a server may be slow. */
  private void requireAnswer(Settings settings, Section before, List<String> defaulted) {
    if (settings.checkConnection() && RealmFile.isDirectory(before.type())) {
      try {
        servers.checkConnection(set(before, settings, defaulted), settings.password());
      } catch (IOException away) {
        throw Refused.parameter("check-connection", ErrorText.message(away));
      }
    }
  }

  private static Section set(Section section, Settings settings, List<String> defaulted) {
    Section out = section;
    for (Map.Entry<String, String> one : settings.options().entrySet()) {
      String key = one.getKey();

      if (!RealmOptions.has(section.type(), key)) {
        if (DEFAULTS.isDefault(key, one.getValue())) {
          continue;
        }
        throw Refused.parameter(
            key,
            Message.of(
                "access.realm-option-unsupported",
                "not supported by realms of type {type}",
                section.type()));
      }
      String value = one.getValue();
      if (value.isBlank()) {
        out = out.without(key);
      } else {
        out =
            out.with(
                key,
                key.equals(RealmOptions.TFA) ? RealmOptions.tfaToStore(section, value) : value);
      }
    }
    return RealmOptions.checked(RealmOptions.withTlsDefaults(out, defaulted));
  }

  private void edit(Optional<String> seen, UnaryOperator<SectionConfig> edit) {
    files.editText(
        RealmFile.PATH,
        text -> {
          TextDigest.require(seen, text);
          return edit.apply(SectionConfig.parse(text)).text();
        });
  }

  private void keepPassword(Settings settings, String realm) {
    settings
        .password()
        .ifPresent(password -> files.editText(RealmFile.secret(realm), text -> password + "\n"));
  }
}
