package org.quorate.remote.pairing;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.ClusterIdentity;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.RemoteName;
import tools.jackson.databind.JsonNode;

/**
 * Creates, changes and removes pairings. The section is written first and removed last, so that an
 * interrupted command leaves no account or secret that {@link #remove} would miss.
 */
public final class PairingEditor {
  /** Tells the other cluster which cluster uses its token. */
  public static final String PAIR_PATH = "/cluster/remote-peer/pair";

  /** Their probes must fit into one status value. */
  private static final int MAX_REMOTES = 16;

  private final Pairings pairings;
  private final Tree tree;
  private final PeerAccounts accounts;
  private final Pairings.Connector connector;

  /**
   * The options of a command.
   *
   * @param storages those that the remote's guests may use here; likewise {@code bridges}
   */
  public record Edit(
      Map<String, String> options,
      List<String> deleted,
      Optional<List<String>> storages,
      Optional<List<String>> bridges) {
    private PeerAccounts.Change of(Pairing changed) {
      return new PeerAccounts.Change(storages, bridges, changed.section().get(RemoteOptions.POOL));
    }

    private boolean changesAccount() {
      return storages.isPresent()
          || bridges.isPresent()
          || options.containsKey(RemoteOptions.POOL)
          || deleted.contains(RemoteOptions.POOL);
    }
  }

  public PairingEditor(Pairings pairings, PeerAccounts accounts, Pairings.Connector connector) {
    this.pairings = pairings;
    this.tree = pairings.file().tree();
    this.accounts = accounts;
    this.connector = connector;
  }

  /**
   * Lets the remote call this cluster.
   *
   * @param rotate replaces the secret of an existing token
   * @return {@code USER@REALM!NAME=SECRET}
   */
  public Secret issue(RemoteName name, Edit edit, boolean rotate) throws IOException {
    Pairing present = current(name);
    UserId token = new UserId("remote-" + name, "pve", "incoming");
    if (present.account().isEmpty() && accounts.exists(token.owner())) {
      throw new Refused(
          Message.of(
              "remote.user-exists",
              "cannot create a token for remote '{remote}': the user {user} already exists. Delete it, or choose another name",
              name,
              token.owner()));
    } else if (accounts.exists(token) && !rotate) {
      throw new Refused(
          Message.of(
              "remote.token-exists",
              "remote '{remote}' already has a token: replace it with --rotate, or change its rights with 'quorate remote set {remote}'",
              name));
    } else if (!accounts.exists(token.owner()) && edit.storages().orElse(List.of()).isEmpty()) {
      throw Refused.parameter(
          "storage",
          Message.of("remote.storage-required", "name the storages that the remote may use"));
    }
    PeerAccounts.Change change = edit.of(present.withOptions(edit.options(), edit.deleted()));
    accounts.check(change);
    var unused = identity();
    change(name, pairing -> pairing.withOptions(edit.options(), edit.deleted()).withAccount(token));
    accounts.grant(token, change);
    return Secret.of(token + "=" + accounts.renew(token).reveal());
  }

  /** Verifies the endpoint, and lets this cluster call it. */
  public Greeting add(RemoteName name, Endpoint endpoint, Edit edit)
      throws IOException, InterruptedException {
    if (current(name).sends() && tree.exists(Pairings.secretPath(name))) {
      throw new Refused(
          Message.of(
              "remote.exists",
              "remote '{remote}' already exists: replace its token with 'quorate remote set {remote} --token TOKEN'",
              name));
    }
    return connect(name, endpoint, edit, pairing -> pairing.withEndpoint(endpoint));
  }

  /**
   * Changes a remote. It is called only to verify a new token.
   *
   * @param newCluster forgets the remote's identity and, with a token, its addresses
   */
  public void set(RemoteName name, Optional<Endpoint> token, Edit edit, boolean newCluster)
      throws IOException, InterruptedException {
    Pairing present = pairings.get(name);
    Optional<UserId> account = present.value(Pairing.ACCOUNT, UserId::parse);
    PeerAccounts.Change change = edit.of(present.withOptions(edit.options(), edit.deleted()));
    if (edit.changesAccount()) {
      if (account.filter(accounts::exists).isEmpty()) {
        throw new Refused(
            Message.of(
                "remote.no-account",
                "remote '{remote}' has no token for this cluster: create one with 'quorate remote token {remote}'",
                name));
      }
      accounts.check(change);
    }
    UnaryOperator<Pairing> forget = pairing -> newCluster ? pairing.withoutCluster() : pairing;
    if (token.isPresent()) {
      Endpoint endpoint =
          present.sends() && !newCluster && !edit.options().containsKey(RemoteOptions.ADDRESSES)
              ? token.get().at(present.endpoint(token.get().token()).addresses())
              : token.get();
      var unused =
          connect(name, endpoint, edit, pairing -> forget.apply(pairing).withEndpoint(endpoint));
    } else {
      // Without a pin, whoever could change the address would receive the stored token.
      if (edit.options().containsKey(RemoteOptions.ADDRESSES) && !present.isPinned()) {
        throw Refused.parameter(
            RemoteOptions.ADDRESSES,
            Message.of(
                "remote.addresses-need-token",
                "the remote has no fingerprint, so its addresses change only together with --token"));
      }
      change(name, pairing -> forget.apply(pairing).withOptions(edit.options(), edit.deleted()));
    }
    if (edit.changesAccount()) {
      accounts.grant(account.orElseThrow(), change);
    }
  }

  private Greeting connect(
      RemoteName name, Endpoint endpoint, Edit edit, UnaryOperator<Pairing> addressed)
      throws IOException, InterruptedException {
    UnaryOperator<Pairing> edited =
        pairing -> addressed.apply(pairing).withOptions(edit.options(), edit.deleted());
    Pairing wanted = edited.apply(current(name));
    String own = identity();
    RemoteApi api = connector.to(name, wanted.endpoint(endpoint.token()));
    Greeting greeting = Greeting.of(name, api);
    greeting.requireCompatible(name);
    if (greeting.cluster().isPresent()) {
      requireSame(wanted, greeting.cluster().get(), own, pairings.all());
    }
    greeting.requireRights(wanted);
    JsonNode answer = api.call("POST", PAIR_PATH, Map.of("cluster", own), Greeting.LIMIT);
    if (!answer.isString() || !answer.asString().matches(Greeting.IDENTITY)) {
      throw Greeting.unsupported(name);
    }
    requireSame(wanted, answer.asString(), own, pairings.all());
    // The new addresses and pin may be another cluster's, which must never get the old token.
    tree.remove(Pairings.secretPath(name));
    bind(name, edited, answer.asString(), own);
    pairings.keep(name, endpoint.token());
    return greeting;
  }

  /** Answers another cluster's {@link Greeting#PATH}. */
  public Greeting greet(Peer peer, String version) throws IOException {
    return new Greeting(
        storedIdentity(),
        version,
        Greeting.PROTOCOL,
        Greeting.OLDEST_PROTOCOL,
        accounts.grants(peer));
  }

  /** Answers {@link #PAIR_PATH} with this cluster's identity. */
  public String pair(Peer peer, String cluster) throws IOException {
    String own = identity();
    if (!Pairings.isGenerated(peer.name())) {
      bind(peer.name(), UnaryOperator.identity(), cluster, own);
    }
    return own;
  }

  private void bind(RemoteName name, UnaryOperator<Pairing> edit, String cluster, String own) {
    pairings
        .file()
        .edit(
            Optional.empty(),
            file -> {
              Pairing edited = edit.apply(sectionIn(file, name));
              requireSame(edited, cluster, own, Pairing.in(file));
              return file.with(edited.withCluster(cluster).section());
            });
  }

  /** Ownership is recorded by name, so a name and a cluster must belong together. */
  private static void requireSame(Pairing pairing, String cluster, String own, List<Pairing> all) {
    if (cluster.equals(own)) {
      throw new Refused(
          Message.of(
              "remote.self",
              "cannot pair with remote '{remote}': the token belongs to this cluster. Use it on the other cluster",
              pairing.name()));
    }
    pairing.requireCluster(cluster);
    for (Pairing other : all) {
      if (!other.name().equals(pairing.name()) && other.cluster().equals(Optional.of(cluster))) {
        throw new Refused(
            Message.of(
                "remote.known-as",
                "cannot pair with remote '{remote}': that cluster is already known as '{other}'. Use one name for 'quorate remote token' and 'quorate remote add'",
                pairing.name(),
                other.name()));
      }
    }
  }

  /** Removes both halves, and so revokes the remote's token. */
  public void remove(RemoteName name) throws IOException {
    Pairing pairing = pairings.get(name);
    List<Message> uses = pairings.usesOf(name);
    if (!uses.isEmpty()) {
      throw new Refused(
          Message.of(
              "remote.in-use",
              "cannot remove remote '{remote}', which is in use: {uses}",
              name,
              Message.joined("; ", uses)));
    }
    pairing.value(Pairing.ACCOUNT, UserId::parse).ifPresent(accounts::remove);
    tree.remove(Pairings.secretPath(name));
    pairings.file().edit(Optional.empty(), file -> file.without(name.value()));
  }

  private Pairing current(RemoteName name) throws IOException {
    return sectionIn(pairings.file().read(), name);
  }

  private void change(RemoteName name, UnaryOperator<Pairing> edit) {
    pairings
        .file()
        .edit(Optional.empty(), file -> file.with(edit.apply(sectionIn(file, name)).section()));
  }

  /** The present section, or an empty one if it may be created. */
  private static Pairing sectionIn(SectionConfig file, RemoteName name) {
    List<Pairing> all = Pairing.in(file);
    Optional<Pairing> present = all.stream().filter(one -> one.name().equals(name)).findFirst();
    if (Pairings.isGenerated(name)) {
      throw new Refused(
          Message.of(
              "remote.reserved-name",
              "the name '{remote}' is reserved: use one that begins with neither 'endpoint-' nor 'token-'",
              name));
    } else if (present.isEmpty() && all.size() >= MAX_REMOTES) {
      throw new Refused(
          Message.of("remote.too-many", "a cluster can have at most {max} remotes", MAX_REMOTES));
    }
    return present.orElseGet(() -> Pairing.empty(name));
  }

  private Optional<String> storedIdentity() throws IOException {
    return new ClusterIdentity(tree.root()).read();
  }

  private String identity() throws IOException {
    return new ClusterIdentity(tree.root()).require();
  }
}
