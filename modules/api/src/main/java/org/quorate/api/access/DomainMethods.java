package org.quorate.api.access;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.access.realm.RealmEditor;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.realm.RealmOptions;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;

/** {@code /access/domains}: the realms that users can log in to. */
final class DomainMethods implements MethodSet {
  private static final String ALL = "/access/domains";
  private static final String ONE = ALL + "/{realm}";
  private static final Permission MAY_CHANGE = Permission.on("/access/realm", "Realm.Allocate");

  /** Parameters that are no settings of a realm. */
  private static final Set<String> NOT_KEPT =
      Set.of("realm", "type", "password", "delete", "digest", "check-connection");

  record RealmRow(
      String realm,
      String type,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String comment,
      @JsonProperty("default") @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean preselected) {}

  record RealmSettings(
      String type, @Nullable String digest, @JsonAnyGetter Map<String, String> options) {}

  private final RealmFile realms;
  private final RealmEditor editor;

  DomainMethods(RealmFile realms, RealmEditor editor) {
    this.realms = realms;
    this.editor = editor;
  }

  @Override
  public List<Method> methods() {
    Parameters.Builder add =
        Parameters.builder()
            .required("realm", Type.matching("[A-Za-z][A-Za-z0-9._-]{1,31}"), "Realm ID")
            .required(
                "type",
                Type.oneOf("ad", "ldap", "openid", "pam", "pve"),
                "Realm type: ad (Active Directory), ldap or openid")
            .optional(
                "username-claim",
                Type.matching("[A-Za-z0-9][A-Za-z0-9:/._-]{0,127}"),
                "OpenID claim to use as the user name: subject (default), username, email, …");
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            ALL,
            "List the authentication realms.",
            Parameters.none(),
            Permission.world(),
            Answering.withList(
                RealmRow.class, call -> realms.all().stream().map(DomainMethods::row).toList())),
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
            Answering.with(RealmSettings.class, this::read)),
        new Method(
            Verb.PUT,
            ONE,
            "Change a realm.",
            RealmParameters.declare(Parameters.builder())
                .optional(
                    "digest",
                    Type.text(64),
                    "Reject the change if the configuration no longer has this digest")
                .optional("delete", Type.LIST, "Settings to reset to their defaults")
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE, ONE, "Delete a realm.", Parameters.none(), MAY_CHANGE, this::delete));
  }

  private static RealmRow row(Section realm) {
    return new RealmRow(
        realm.id(),
        realm.type(),
        realm.get("comment").orElse(RealmFile.BUILT_IN.getOrDefault(realm.id(), "")),
        realm.get("default").flatMap(Flag::parse).orElse(false));
  }

  private RealmSettings read(Call call) {
    String name = call.path("realm");
    if (RealmFile.BUILT_IN.containsKey(name) && realms.realm(name).isEmpty()) {
      return new RealmSettings(name, null, Map.of());
    }
    Section section = editor.get(name);
    return new RealmSettings(section.type(), realms.digest(), RealmOptions.shown(section));
  }

  private @Nullable Object add(Call call) {
    editor.add(call.string("realm"), call.string("type"), settings(call));
    return null;
  }

  private @Nullable Object change(Call call) {
    editor.update(call.path("realm"), settings(call), call.list("delete"), call.optional("digest"));
    return null;
  }

  private @Nullable Object delete(Call call) {
    editor.delete(call.path("realm"));
    return null;
  }

  private static RealmEditor.Settings settings(Call call) {
    Map<String, String> options = new LinkedHashMap<>(call.all());
    options.keySet().removeAll(NOT_KEPT);
    return new RealmEditor.Settings(
        options, call.optional("password"), call.flag("check-connection", false));
  }
}
