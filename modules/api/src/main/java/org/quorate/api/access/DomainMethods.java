package org.quorate.api.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.realm.RealmOptions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.tree.TextDigest;

/** {@code /access/domains}: the realms that users can log in to. */
public final class DomainMethods implements MethodSet {
  private static final String ALL = "/access/domains";
  private static final String ONE = ALL + "/{realm}";
  private static final Permission MAY_CHANGE = Permission.on("/access/realm", "Realm.Allocate");

  /** Parameters that are no settings of a realm. */
  private static final Set<String> NOT_KEPT =
      Set.of("realm", "type", "password", "delete", "digest", "check-connection");

  private static final Map<String, String> BUILT_IN =
      Map.of("pam", "Linux PAM standard authentication", "pve", "Proxmox VE authentication server");

  private final AccessStore files;
  private final RealmFile realms;

  public DomainMethods(AccessStore files, RealmFile realms) {
    this.files = files;
    this.realms = realms;
  }

  @Override
  public List<Method> methods() {
    Parameters.Builder add =
        Parameters.builder()
            .required("realm", Type.matching("[A-Za-z][A-Za-z0-9._-]{1,31}"), "Its name")
            .required(
                "type",
                Type.oneOf("ad", "ldap", "openid", "pam", "pve"),
                "ad for Active Directory, ldap, or openid")
            .optional(
                "username-claim",
                Type.matching("[A-Za-z0-9][A-Za-z0-9:/._-]{0,127}"),
                "For openid: what names a user: subject (default), username, email, …");
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The realms users can log in to.",
            Parameters.none(),
            Permission.world(),
            call -> list()),
        new Method(
            Verb.POST,
            ALL,
            "Add a realm.",
            RealmParameters.declare(add).build(),
            MAY_CHANGE,
            this::add),
        new Method(
            Verb.GET,
            ONE,
            "A realm's settings.",
            Parameters.none(),
            Permission.anyOn("/access/realm", "Realm.Allocate", "Sys.Audit"),
            this::read),
        new Method(
            Verb.PUT,
            ONE,
            "Change a realm.",
            RealmParameters.declare(Parameters.builder())
                .optional("digest", Type.text(64), "Only change what the caller has seen")
                .optional("delete", Type.LIST, "Settings to go back to their defaults")
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE, ONE, "Delete a realm.", Parameters.none(), MAY_CHANGE, this::delete));
  }

  private Object list() {
    List<Map<String, Object>> rows = new ArrayList<>();
    SectionConfig config = realms.read();
    Set<String> names = new LinkedHashSet<>(List.of("pam", "pve"));
    config.sections().stream()
        .filter(one -> RealmFile.isElsewhere(one.type()))
        .forEach(one -> names.add(one.id()));
    for (String name : names) {
      Map<String, Object> row = new LinkedHashMap<>();
      Section section = config.section(name).orElseGet(() -> Section.of(name, name));
      row.put("realm", name);
      row.put("type", section.type());
      String comment = section.get("comment").orElse(BUILT_IN.getOrDefault(name, ""));
      if (!comment.isEmpty()) {
        row.put("comment", comment);
      }
      if (Flag.parse(section.get("default").orElse("0")).orElse(false)) {
        row.put("default", 1);
      }
      rows.add(row);
    }
    return rows;
  }

  private static Section find(SectionConfig config, String realm) {
    return config
        .section(realm)
        .orElseThrow(() -> ApiException.failed("realm '" + Quoted.of(realm) + "' does not exist"));
  }

  private Object read(Call call) {
    String name = call.path("realm");
    if (BUILT_IN.containsKey(name) && realms.realm(name).isEmpty()) {
      return Map.of("type", name);
    }
    Section section = find(realms.read(), name);
    Map<String, Object> row = RealmOptions.shown(section);
    row.put("digest", TextDigest.of(files.text(RealmFile.PATH)));
    return row;
  }

  private @Nullable Object add(Call call) {
    String type = call.string("type");
    String name = call.string("realm");
    if (!RealmFile.isElsewhere(type)) {
      throw ApiException.parameter("type", "there is one realm " + type + " already, and no more");
    }
    requireAnswer(call, Section.of(type, name));
    edit(
        Optional.empty(),
        config -> {
          if (BUILT_IN.containsKey(name) || config.section(name).isPresent()) {
            throw ApiException.failed("realm '" + name + "' already exists");
          }
          return config.with(set(Section.of(type, name), call));
        });
    keepPassword(call, name);
    return null;
  }

  /** Outside of the cluster's lock: a server may take its time. */
  private void requireAnswer(Call call, Section before) {
    if (call.flag("check-connection", false) && RealmFile.isDirectory(before.type())) {
      realms.requireAnswer(set(before, call), call.optional("password"));
    }
  }

  private static Section set(Section section, Call call) {
    Section out = section;
    for (Map.Entry<String, String> one : call.all().entrySet()) {
      String key = one.getKey();
      if (NOT_KEPT.contains(key)) {
        continue;
      }
      if (!RealmOptions.has(section.type(), key)) {
        throw ApiException.parameter(key, "a realm of type " + section.type() + " has no such");
      }
      out = one.getValue().isBlank() ? out.without(key) : out.with(key, one.getValue());
    }
    return RealmOptions.checked(out);
  }

  private @Nullable Object change(Call call) {
    String name = call.path("realm");
    realms.realm(name).ifPresent(before -> requireAnswer(call, before));
    edit(
        call.optional("digest"),
        config -> {
          Section section =
              BUILT_IN.containsKey(name)
                  ? config.section(name).orElseGet(() -> Section.of(name, name))
                  : find(config, name);
          for (String gone : call.list("delete")) {
            section = section.without(gone);
          }
          return config.with(set(section, call));
        });
    keepPassword(call, name);
    return null;
  }

  private @Nullable Object delete(Call call) {
    String name = call.path("realm");
    if (files.file().all(UserEntry.User.class).stream()
        .anyMatch(u -> u.id().realm().equals(name))) {
      throw ApiException.failed("realm '" + Quoted.of(name) + "' has users: delete them first");
    }
    edit(Optional.empty(), config -> config.without(find(config, name).id()));
    files.edit(file -> file.withoutObject("/access/realm/" + name));
    if (!files.text(RealmFile.secret(name)).isEmpty()) {
      files.editText(RealmFile.secret(name), text -> "");
    }
    return null;
  }

  private void edit(Optional<String> seen, UnaryOperator<SectionConfig> edit) {
    files.editText(
        RealmFile.PATH,
        text -> {
          TextDigest.require(seen, text);
          return edit.apply(SectionConfig.parse(text)).text();
        });
  }

  private void keepPassword(Call call, String realm) {
    call.optional("password")
        .ifPresent(password -> files.editText(RealmFile.secret(realm), text -> password + "\n"));
  }
}
