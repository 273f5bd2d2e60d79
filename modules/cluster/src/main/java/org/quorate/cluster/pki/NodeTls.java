package org.quorate.cluster.pki;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileDigest;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * The node's TLS identity as server and client. {@link #reload} loads new files without closing
 * connections: joining a cluster replaces the certificate and CA of the running daemon.
 */
public final class NodeTls {
  /** The cluster's certificate, which the other nodes know. */
  private static final String ALIAS = "node";

  /** The custom certificate, for clients that request it. */
  private static final String OWN = "own";

  /** The cluster's certificate with its CA. */
  private static final String CHAIN = "chain";

  /**
   * The server name by which another node or cluster asks for the node's certificate from the
   * cluster CA, followed by that CA, even if the node has a custom certificate.
   */
  public static final SNIHostName CLUSTER_IDENTITY = new SNIHostName("cluster.quorate.invalid");

  /** The peer's certificate is from a CA that has replaced this node's, or claims to be. */
  public static final class LaterAuthority extends CertificateException {
    private static final long serialVersionUID = 1L;

    LaterAuthority() {
      super("the certificate was not issued by this cluster's CA, but by a later one");
    }
  }

  /**
   * @param pairing see {@link ClusterKeys#pairingChain}
   */
  private record Identity(
      PrivateKey key,
      X509Certificate certificate,
      List<X509Certificate> authorities,
      List<X509Certificate> pairing,
      Optional<CustomCertificate> own,
      List<String> stamp) {

    /** Without the private key. */
    @Override
    public String toString() {
      return "identity of " + certificate.getSubjectX500Principal();
    }
  }

  private final ClusterKeys keys;
  private final NodeName node;
  private volatile Identity identity;

  private NodeTls(ClusterKeys keys, NodeName node, Identity identity) {
    this.keys = keys;
    this.node = node;
    this.identity = identity;
  }

  /**
   * Reads the node's files.
   *
   * @throws IOException when they are not there (call {@link ClusterKeys#ensure} first)
   */
  public static NodeTls load(ClusterKeys keys, NodeName node) throws IOException {
    return new NodeTls(keys, node, read(keys, node));
  }

  /**
   * Reads the files again if they changed.
   *
   * @return whether they did
   */
  public boolean reload() throws IOException {
    if (stamp(keys, node).equals(identity.stamp())) {
      return false;
    }
    identity = read(keys, node);
    return true;
  }

  public X509Certificate certificate() {
    return identity.certificate();
  }

  /**
   * Whether a client presented a node certificate that is still trusted. A connection or a resumed
   * session may be older than the current CA.
   */
  public boolean isNode(Certificate[] shown) {
    return shown.length > 0 && shown[0] instanceof X509Certificate leaf && issuer(leaf).isPresent();
  }

  /** This node's trust report for a CA renewal. */
  public Optional<CertificateAuthorityRenewal.TrustReport> trustReport() {
    Identity now = identity;
    Set<Fingerprint> trusted =
        now.authorities().stream().map(Fingerprint::of).collect(Collectors.toSet());
    return issuer(now.certificate())
        .map(
            issuer -> new CertificateAuthorityRenewal.TrustReport(trusted, Fingerprint.of(issuer)));
  }

  private Optional<X509Certificate> issuer(X509Certificate leaf) {
    return identity.authorities().stream()
        .filter(authority -> isSignedBy(leaf, authority))
        .findFirst();
  }

  private static boolean isSignedBy(X509Certificate leaf, X509Certificate authority) {
    try {
      leaf.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException other) {
      return false;
    }
  }

  /**
   * The server context: presents the node's certificate; a client's must be from the cluster CA.
   */
  public SSLContext serving() {
    return context(new Trust(null));
  }

  /**
   * The client context for one node, whose certificate must be from the cluster CA and carry its
   * name.
   */
  public SSLContext asking(NodeName other) {
    return context(new Trust(other));
  }

  /**
   * For a context of {@link #asking}. A node that has been away knows only the cluster CA, not the
   * others' present custom certificates. Releases up to 0.3.0 ignore the server name.
   */
  public static SSLParameters askingParameters(SSLContext context) {
    SSLParameters parameters = context.getDefaultSSLParameters();
    parameters.setServerNames(List.of(CLUSTER_IDENTITY));
    return parameters;
  }

  private SSLContext context(Trust trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {new Keys()}, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot set up TLS: " + ErrorText.describe(e), e);
    }
  }

  private static Identity read(ClusterKeys keys, NodeName node) throws IOException {
    List<String> stamp = stamp(keys, node);
    X509Certificate certificate = keys.readCertificate(node);
    return new Identity(
        Pem.privateKey(ReadLimit.DEFAULT.readString(keys.key(node)), keys.key(node).toString()),
        certificate,
        keys.trustedCas(),
        keys.pairingChain(node, certificate),
        keys.customCertificate(node),
        stamp);
  }

  /** Times in /etc/pve are whole seconds, and a CA may be added and removed within one. */
  private static List<String> stamp(ClusterKeys keys, NodeName node) throws IOException {
    List<String> out = new ArrayList<>();
    for (Path file : List.of(keys.key(node), keys.certificate(node), keys.caCertificate())) {
      out.add(stamp(file));
    }
    for (Path file : keys.customCertificateFiles(node)) {
      // A renewed certificate has the size of the old one.
      out.add(Files.exists(file) ? FileDigest.of(ReadLimit.DEFAULT.readBytes(file)) : "");
    }
    return out;
  }

  private static String stamp(Path file) throws IOException {
    return Files.getLastModifiedTime(file) + " " + Files.size(file);
  }

  /** Always the newest key. */
  private final class Keys extends X509ExtendedKeyManager {
    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String chooseClientAlias(
        String[] keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return ALIAS;
    }

    @Override
    public String chooseEngineClientAlias(
        String[] keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return ALIAS;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
      return new String[] {ALIAS, OWN, CHAIN};
    }

    @Override
    public @Nullable String chooseServerAlias(
        String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return serving(keyType, socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
        String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return serving(keyType, engine == null ? null : engine.getHandshakeSession());
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      Identity now = identity;
      if (alias.equals(CHAIN) && !now.pairing().isEmpty()) {
        // Another cluster verifies the first by the last, and a node looks for its own in between.
        return new X509Certificate[] {
          now.pairing().getFirst(), now.certificate(), now.pairing().getLast()
        };
      }
      if (alias.equals(CHAIN)) {
        return Stream.concat(Stream.of(now.certificate()), issuer(now.certificate()).stream())
            .toArray(X509Certificate[]::new);
      }
      return own(now, alias)
          .map(own -> own.chain().toArray(X509Certificate[]::new))
          .orElseGet(() -> new X509Certificate[] {now.certificate()});
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      Identity now = identity;
      return own(now, alias).map(CustomCertificate::key).orElse(now.key());
    }

    private static Optional<CustomCertificate> own(Identity now, String alias) {
      return now.own().filter(own -> alias.equals(OWN));
    }

    private @Nullable String serving(String keyType, @Nullable SSLSession handshake) {
      Identity now = identity;
      if (handshake instanceof ExtendedSSLSession session
          && session.getRequestedServerNames().contains(CLUSTER_IDENTITY)) {
        return isOf(keyType, now.key()) ? CHAIN : null;
      }
      if (now.own().isPresent()) {
        return isOf(keyType, now.own().get().key()) ? OWN : null;
      }
      return isOf(keyType, now.key()) ? ALIAS : null;
    }

    private static boolean isOf(String keyType, PrivateKey key) {
      return keyType.equals(key.getAlgorithm().equals("ECDSA") ? "EC" : key.getAlgorithm());
    }
  }

  /**
   * Trusts certificates from the cluster CA, or from both CAs during a renewal. It verifies the
   * expected node name instead of the address, which may change.
   */
  private final class Trust extends X509ExtendedTrustManager {
    private final @Nullable NodeName wanted;

    Trust(@Nullable NodeName wanted) {
      this.wanted = wanted;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(
        X509Certificate[] chain, String authType, @Nullable Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(
        X509Certificate[] chain, String authType, @Nullable Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(
        X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(
        X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    /** Named in the handshake, so that browsers do not offer certificates of others. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return identity.authorities().toArray(X509Certificate[]::new);
    }

    /** A node's custom certificate is in the shared files. */
    private boolean isOwnOf(NodeName other, X509Certificate leaf) {
      return keys.customCertificate(other)
          .filter(own -> own.chain().getFirst().equals(leaf))
          .isPresent();
    }

    private void check(X509Certificate[] chain) throws CertificateException {
      X509Certificate leaf = chain[0];
      if (wanted != null && isOwnOf(wanted, leaf)) {
        return;
      }
      if (wanted != null
          && chain.length > 2
          && chain[1].getPublicKey().equals(leaf.getPublicKey())) {
        leaf = chain[1]; // the first is for paired clusters
      }
      X509Certificate shown = leaf;
      if (identity.authorities().stream()
          .allMatch(own -> CertificateAuthority.isFromSuccessor(shown, own))) {
        throw new LaterAuthority();
      }
      leaf.checkValidity();
      if (issuer(leaf).isEmpty()) {
        throw new CertificateException("the certificate was not issued by this cluster's CA");
      }
      if (leaf.getBasicConstraints() >= 0) {
        throw new CertificateException("a CA certificate cannot be used as a node certificate");
      }
      if (wanted != null && !CertificateNames.of(leaf).contains(wanted.value())) {
        throw new CertificateException("the certificate does not belong to node " + wanted);
      }
    }
  }
}
