package org.quorate.access.ldap;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.PartialResultException;
import javax.naming.directory.SearchControls;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.Control;
import javax.naming.ldap.InitialLdapContext;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.PagedResultsControl;
import javax.naming.ldap.PagedResultsResponseControl;
import javax.naming.ldap.StartTlsRequest;
import javax.naming.ldap.StartTlsResponse;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;

/** A connection to an LDAP directory; anonymous until {@link #login}. */
final class DirectoryConnection implements AutoCloseable {
  /** The longest that a login page waits. */
  private static final int LIMIT_MS = 5000;

  /** Active Directory returns at most 1000 entries per response. */
  private static final int PAGE = 500;

  private final SSLContext trust;
  private final InitialLdapContext context;
  private final Optional<StartTlsResponse> tls;

  /**
   * @param verifyName whether the certificate must be for the address's host
   */
  DirectoryConnection(String address, boolean startTls, SSLContext trust, boolean verifyName)
      throws NamingException, IOException {
    Hashtable<String, String> settings = new Hashtable<>();
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.ldap.LdapCtxFactory");
    settings.put(Context.PROVIDER_URL, address);
    settings.put(Context.SECURITY_AUTHENTICATION, "none");
    settings.put(Context.REFERRAL, "ignore");
    settings.put("com.sun.jndi.ldap.connect.timeout", Integer.toString(LIMIT_MS));
    settings.put("com.sun.jndi.ldap.read.timeout", Integer.toString(LIMIT_MS));
    if (address.startsWith("ldaps")) {
      settings.put("java.naming.ldap.factory.socket", TlsSockets.class.getName());
    }
    this.trust = trust;
    context = TlsSockets.trusting(trust, () -> new InitialLdapContext(settings, null));
    tls = startTls ? Optional.of(encrypted(verifyName)) : Optional.empty();
  }

  private StartTlsResponse encrypted(boolean verifyName) throws NamingException, IOException {
    try {
      StartTlsResponse response =
          (StartTlsResponse) context.extendedOperation(new StartTlsRequest());
      if (!verifyName) {
        response.setHostnameVerifier((host, session) -> true);
      }
      negotiate(response);
      return response;
    } catch (NamingException unsupported) {
      context.close();
      throw new NamingException(
          "the server refuses STARTTLS ("
              + ErrorText.describe(unsupported)
              + "): use the mode ldaps, or the mode ldap to send passwords unencrypted");
    } catch (IOException refused) {
      context.close();
      throw refused;
    }
  }

  /** JNDI's timeouts do not cover this. The interrupt of a virtual thread closes its socket. */
  private void negotiate(StartTlsResponse response) throws IOException {
    FutureTask<?> handshake = new FutureTask<>(() -> response.negotiate(trust.getSocketFactory()));
    Thread.ofVirtual().name("ldap-starttls").start(handshake);
    try {
      var session = handshake.get(LIMIT_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
    } catch (TimeoutException silent) {
      throw new SocketTimeoutException("the TLS handshake timed out");
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the TLS handshake was interrupted");
    } finally {
      handshake.cancel(true);
    }
  }

  /** JNDI's own message is often only the server's address. */
  static Message describe(Exception failure) {
    Message cause = ErrorText.message(ErrorText.innermost(failure));
    return failure instanceof SSLException || failure.getCause() instanceof SSLException
        ? Message.of(
            "access.ldap-tls",
            "TLS failed ({cause}): check the server's certificate, and that the mode matches the port (ldaps: 636, others: 389)",
            cause)
        : cause;
  }

  void login(String name, String password) throws NamingException {
    context.addToEnvironment(Context.SECURITY_AUTHENTICATION, "simple");
    context.addToEnvironment(Context.SECURITY_PRINCIPAL, name);
    context.addToEnvironment(Context.SECURITY_CREDENTIALS, password);
    TlsSockets.<@Nullable Object>trusting(
        trust,
        () -> {
          context.reconnect(null);
          return null;
        });
  }

  /** The names of up to two entries whose attribute has this value; "more" stands for the rest. */
  @SuppressWarnings(
      "BanJNDI") // no attributes are requested, so the JDK builds no objects from them
  List<String> find(String base, String attribute, String value) throws NamingException {
    SearchControls controls = below();
    controls.setCountLimit(2);
    controls.setReturningAttributes(new String[0]);
    List<String> found = new ArrayList<>();
    NamingEnumeration<SearchResult> results =
        context.search(
            new LdapName(base), "(" + attribute + "={0})", new Object[] {value}, controls);
    try {
      while (results.hasMore()) {
        found.add(results.next().getNameInNamespace());
      }
    } catch (javax.naming.SizeLimitExceededException more) {
      found.add("more");
    } catch (PartialResultException elsewhere) {
      // Active Directory ends a search from a domain's root with references to other partitions.
    } finally {
      results.close();
    }
    return found;
  }

  /**
   * Visits every entry below {@code base} that matches the filter (RFC 4515).
   *
   * @throws NamingException also when the server returns a partial result
   */
  @SuppressWarnings("BanJNDI") // setReturningObjFlag is false: attributes stay text
  void each(String base, String filter, List<String> attributes, Consumer<SearchResult> entry)
      throws NamingException, IOException {
    SearchControls controls = below();
    controls.setReturningAttributes(attributes.toArray(String[]::new));
    byte @Nullable [] rest = null;
    do {
      context.setRequestControls(
          new Control[] {new PagedResultsControl(PAGE, rest, Control.NONCRITICAL)});
      NamingEnumeration<SearchResult> results =
          context.search(new LdapName(base), filter, controls);
      try {
        while (results.hasMore()) {
          entry.accept(results.next());
        }
      } catch (PartialResultException elsewhere) {
        // Active Directory ends a response with referrals to other domains' servers.
      } finally {
        results.close();
      }
      rest = cookie(context.getResponseControls());
    } while (rest != null && rest.length > 0);
  }

  private static SearchControls below() {
    SearchControls controls = new SearchControls();
    controls.setSearchScope(SearchControls.SUBTREE_SCOPE);
    controls.setReturningObjFlag(false);
    return controls;
  }

  private static byte @Nullable [] cookie(Control @Nullable [] controls) {
    for (Control control : controls == null ? new Control[0] : controls) {
      if (control instanceof PagedResultsResponseControl page) {
        return page.getCookie();
      }
    }
    return null;
  }

  /** The base DN that Active Directory reports. */
  @SuppressWarnings("BanJNDI") // one attribute, as text
  Optional<String> root() throws NamingException {
    var attribute =
        context
            .getAttributes("", new String[] {"defaultNamingContext"})
            .get("defaultNamingContext");
    return Optional.ofNullable(attribute == null ? null : attribute.get()).map(Object::toString);
  }

  @Override
  public void close() throws NamingException, IOException {
    if (tls.isPresent()) {
      tls.get().close();
    }
    context.close();
  }
}
