package org.quorate.access.ldap;

import java.io.IOException;
import java.util.Map;
import org.quorate.access.account.RemovedUsers;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.AccessStore;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.config.Section;
import org.quorate.operations.tasks.Tasks;

/** Copies the users and groups of a directory into {@code user.cfg}. */
public final class RealmSynchronizer {
  static final String TASK_TYPE = "auth-realm-sync";

  private final RealmFile realms;
  private final AccessStore users;

  public RealmSynchronizer(RealmFile realms, AccessStore users) {
    this.realms = realms;
    this.users = users;
  }

  /**
   * Validates the options and starts the sync as a task of the user.
   *
   * @param options those that override the realm's defaults
   * @param dryRun only logs what would change
   */
  public Upid start(
      Tasks tasks, UserId user, String name, Map<String, String> options, boolean dryRun) {
    Section realm = directory(name);
    SyncOptions checked = SyncOptions.of(realm, options);
    return tasks.start(TASK_TYPE, realm.id(), user, log -> sync(realm.id(), checked, dryRun, log));
  }

  Section directory(String name) {
    return realms
        .directory(name)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "access.unknown-directory",
                    "LDAP or Active Directory realm '{realm}' does not exist",
                    Quoted.of(name))));
  }

  /**
   * Syncs now, with the realm's current settings.
   *
   * @param dry only reports what would change
   */
  void sync(String name, SyncOptions wish, boolean dry, Progress log) throws IOException {
    Section realm = directory(name);
    log.line("reading the directory of realm '" + name + "'");
    DirectoryListing listing =
        new DirectoryReader(realm, realms.password(name), new KnownServers(users)).read();
    log.line(
        "found " + listing.users().size() + " users and " + listing.groups().size() + " groups");
    listing.skipped().forEach(log::warn);
    if (dry) {
      RealmSync.of(users.file(), name, listing, wish).lines().forEach(log::line);
      log.line("nothing was changed: this was a dry run");
      return;
    }

    RealmSync[] done = new RealmSync[1];
    users.edit(file -> {
      done[0] = RealmSync.of(file, name, listing, wish);
      return done[0].file();
    });
    done[0].lines().forEach(log::line);
    RemovedUsers.revokeCredentials(users, done[0].gone());
  }
}
