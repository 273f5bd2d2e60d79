package org.quorate.access;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.quorate.access.account.GroupEditor;
import org.quorate.access.account.UserEditor;
import org.quorate.access.acl.AclEditor;
import org.quorate.access.acl.RoleEditor;
import org.quorate.access.ldap.DirectoryRealm;
import org.quorate.access.ldap.RealmSynchronizer;
import org.quorate.access.ldap.SyncJobs;
import org.quorate.access.login.LoginLog;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.login.PasswordLogin;
import org.quorate.access.login.Realms;
import org.quorate.access.openid.OpenIdLogin;
import org.quorate.access.pool.PoolEditor;
import org.quorate.access.realm.PasswordCheck;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.realm.RealmEditor;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.FactorEditor;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.token.ApiTokens;
import org.quorate.access.token.TokenEditor;
import org.quorate.linux.tls.TicketKeys;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** The parts of this module, wired together. */
public record AccessControl(
    AccessStore store,
    Sessions sessions,
    LoginLog log,
    PasswordLogin passwordLogin,
    OpenIdLogin openIdLogin,
    PasswordConfirmation confirmation,
    UserEditor users,
    GroupEditor groups,
    RoleEditor roles,
    AclEditor acls,
    PoolEditor pools,
    TokenEditor tokens,
    SecondFactors factors,
    FactorEditor factorEditor,
    RealmFile realmFile,
    RealmEditor realms,
    RealmSynchronizer sync,
    SyncJobs syncJobs) {

  /**
   * What the module needs from the node.
   *
   * @param pam checks the passwords of the host's users
   * @param foreignNodes whether the cluster has nodes that run Proxmox VE
   * @param refusalDelay how long a wrong confirmation password is delayed
   */
  public record Node(
      Supplier<TicketKeys> ticketKeys,
      PasswordCheck pam,
      LoginLog log,
      BooleanSupplier foreignNodes,
      Duration refusalDelay) {}

  /** Wires the module. It reads no file and starts no thread. */
  public static AccessControl of(Tree tree, FileLock lock, Node node, InstantSource clock) {
    AccessStore store = new AccessStore(tree, lock, clock);
    ApiTokens tokens = new ApiTokens(store, node.foreignNodes());
    Sessions sessions = new Sessions(node.ticketKeys(), store, tokens, clock);
    RealmFile realmFile = new RealmFile(store);
    PveRealm pve = new PveRealm(store);
    DirectoryRealm directories = new DirectoryRealm(realmFile, store);
    Realms realms = new Realms(node.pam(), pve, directories);
    SecondFactors factors = new SecondFactors(store, clock);
    RealmSynchronizer sync = new RealmSynchronizer(realmFile, store);
    return new AccessControl(
        store,
        sessions,
        node.log(),
        new PasswordLogin(store, realmFile, realms, sessions, factors, node.log()),
        new OpenIdLogin(realmFile, store, sessions, node.log()),
        new PasswordConfirmation(realms, node.log(), node.refusalDelay()),
        new UserEditor(store, realmFile, pve),
        new GroupEditor(store),
        new RoleEditor(store),
        new AclEditor(store),
        new PoolEditor(store),
        new TokenEditor(store, tokens),
        factors,
        new FactorEditor(factors),
        realmFile,
        new RealmEditor(store, realmFile, directories),
        sync,
        new SyncJobs(new SectionFile(tree, lock, "jobs.cfg"), sync, clock));
  }
}
