package org.quorate.preflight;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.realm.RealmOptions;
import org.quorate.access.tfa.UnusableFactors;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.preflight.Reason.Topic;

/** Checks the authentication realms, and whether their users can still log in. */
record RealmChecks(SiteCopy site) {
  /** More user names than this make a line unreadable. */
  private static final int MAX_NAMED_USERS = 20;

  List<Item> all() throws IOException {
    SectionConfig config = site.sections(RealmFile.PATH);
    List<Section> realms = new ArrayList<>(config.sections());
    for (String name : List.of("pve", "pam")) {
      if (config.section(name).isEmpty()) {
        realms.addFirst(Section.of(name, name));
      }
    }
    return realms.stream().map(this::of).toList();
  }

  private Item of(Section realm) {
    Item.Draft draft = new Item.Draft();
    if (!RealmFile.isElsewhere(realm.type()) && !RealmFile.BUILT_IN.containsKey(realm.id())) {
      draft.reasons.add(
          Reason.stay(
              Topic.OPTION,
              "type '%s' is not supported: use pam, pve, ldap, ad or openid"
                  .formatted(Quoted.of(realm.type()))));
      return draft.item(Item.Kind.REALM, realm.id(), realm.type());
    }
    try {
      var unused = RealmOptions.checked(realm);
    } catch (Refused incomplete) {
      incomplete
          .parameters()
          .forEach((key, why) ->
              draft.reasons.add(Reason.change(Topic.OPTION, "set '" + key + "': " + why)));
    }
    for (String key : realm.properties().keySet()) {
      if (!RealmOptions.has(realm.type(), key) && !key.equals("tfa")) {
        draft.notes.add("option '" + Quoted.of(key) + "' has no effect");
      }
    }
    if (realm.get("tfa").filter(tfa -> tfa.contains("yubico")).isPresent()) {
      draft.reasons.add(
          Reason.change(
              Topic.SECOND_FACTOR,
              "it requires Yubico OTP, which is not supported: give its users TOTP factors"));
    }
    draft.check(Topic.SECOND_FACTOR, () -> secondFactors(realm, draft));
    if (realm.id().equals("pam")) {
      draft.unchecked.add("the Linux accounts of its users, which each host must have again");
    } else if (RealmFile.isElsewhere(realm.type())) {
      draft.unchecked.add("whether its server answers, and the hosts trust its certificate");
    }
    for (String key : List.of("capath", "cert", "certkey")) {
      realm
          .get(key)
          .filter(path -> !path.startsWith("/etc/pve/"))
          .ifPresent(
              path -> draft.unchecked.add(key + ": the hosts must have '" + Quoted.of(path) + "'"));
    }
    return draft.item(Item.Kind.REALM, realm.id(), realm.type());
  }

  private void secondFactors(Section realm, Item.Draft draft) throws IOException {
    List<String> users =
        UnusableFactors.users(site.text(UnusableFactors.PATH))
            .orElseThrow(
                () -> new IOException("cannot read " + UnusableFactors.PATH + ": it is corrupt"))
            .stream()
            .filter(user -> user.endsWith("@" + realm.id()))
            .toList();
    if (!users.isEmpty()) {
      draft.reasons.add(
          Reason.change(
              Topic.SECOND_FACTOR,
              "%s%s cannot log in with a password, because security keys and recovery keys from Proxmox VE cannot be verified: add a TOTP factor first"
                  .formatted(
                      String.join(", ", users.stream().limit(MAX_NAMED_USERS).toList()),
                      users.size() > MAX_NAMED_USERS
                          ? " and " + (users.size() - MAX_NAMED_USERS) + " more"
                          : "")));
    }
  }
}
