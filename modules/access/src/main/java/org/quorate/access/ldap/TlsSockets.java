package org.quorate.access.ldap;

import java.util.Objects;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS connections to directories. JNDI takes a socket factory by class name and calls {@link
 * #getDefault} on the connecting thread, so this class is never instantiated.
 */
public abstract class TlsSockets extends SocketFactory {
  /** The TLS context that verifies the server; set while connecting. */
  private static final ThreadLocal<SSLContext> TRUST = new ThreadLocal<>();

  private TlsSockets() {}

  /** Called by JNDI. */
  public static SocketFactory getDefault() {
    return Objects.requireNonNull(TRUST.get()).getSocketFactory();
  }

  /** Opens a connection. */
  interface Connecting<T extends @Nullable Object> {
    T connect() throws javax.naming.NamingException;
  }

  static <T extends @Nullable Object> T trusting(SSLContext trust, Connecting<T> connecting)
      throws javax.naming.NamingException {
    TRUST.set(trust);
    try {
      return connecting.connect();
    } finally {
      TRUST.remove();
    }
  }
}
