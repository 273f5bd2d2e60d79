package org.quorate.api.access;

import java.io.IOException;
import java.util.List;
import org.quorate.access.account.RemovedUsers;
import org.quorate.access.ldap.DirectoryListing;
import org.quorate.access.ldap.DirectoryReader;
import org.quorate.access.ldap.RealmSync;
import org.quorate.access.ldap.SyncOptions;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.AccessStore;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.config.Section;

/** {@code /access/domains/{realm}/sync}: copies users and groups of a directory. */
public final class SyncMethods implements MethodSet {
  static final String TYPE = "auth-realm-sync";

  private final RealmFile realms;
  private final AccessStore users;

  public SyncMethods(RealmFile realms, AccessStore users) {
    this.realms = realms;
    this.users = users;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/access/domains/{realm}/sync",
            "Copy the users and groups of a directory.",
            declareOptions(Parameters.builder())
                .optional("dry-run", Type.BOOLEAN, "Only tell what would change")
                .optional("full", Type.BOOLEAN, "Older: remove-vanished=entry;properties")
                .optional("purge", Type.BOOLEAN, "Older: remove-vanished=acl")
                .build(),
            SyncRights.OF_REALM,
            this::start));
  }

  private Object start(Call call) {

    Section realm = directory(call.path("realm"));
    SyncOptions wish = SyncOptions.of(realm, call.all());
    boolean dry = call.flag("dry-run", false);
    return call.tasks()
        .start(TYPE, realm.id(), call.user(), log -> sync(realm.id(), wish, dry, log))
        .toString();
  }

  Section directory(String name) {
    return realms
        .directory(name)
        .orElseThrow(
            () -> ApiException.failed("there is no directory realm '" + Quoted.of(name) + "'"));
  }

  /**
   * Copies now, with the realm's settings of now.
   *
   * @param dry only tells what would change
   */
  void sync(String name, SyncOptions wish, boolean dry, Progress log) throws IOException {
    Section realm = directory(name);
    log.line("reading the directory of realm '" + name + "'");
    DirectoryListing listing = new DirectoryReader(realm, realms.password(name)).read();
    log.line(
        "it has " + listing.users().size() + " users and " + listing.groups().size() + " groups");
    listing.skipped().forEach(log::warn);
    if (dry) {
      RealmSync.of(users.file(), name, listing, wish).lines().forEach(log::line);
      log.line("nothing was changed: this was a dry run");
      return;
    }

    RealmSync[] done = new RealmSync[1];
    users.edit(
        file -> {
          done[0] = RealmSync.of(file, name, listing, wish);
          return done[0].file();
        });
    done[0].lines().forEach(log::line);
    RemovedUsers.revokeCredentials(users, done[0].gone());
  }

  static Parameters.Builder declareOptions(Parameters.Builder to) {
    return to.optional(
            SyncOptions.SCOPE,
            Type.oneOf("users", "groups", "both"),
            "What is copied (default: the realm's)")
        .optional(
            SyncOptions.ENABLE_NEW,
            Type.BOOLEAN,
            "Whether new users may log in at once (default: 1)")
        .optional(
            SyncOptions.REMOVE_VANISHED,
            Type.matching(SyncOptions.REMOVED.pattern()),
            "What goes with those whom the directory no longer has: entry;acl;properties");
  }
}
