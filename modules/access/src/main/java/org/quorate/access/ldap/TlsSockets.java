package org.quorate.access.ldap;

import java.util.Objects;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Encrypted connections to directories. JNDI takes a socket factory by its class's name and calls
 * {@link #getDefault} on the thread that connects, so nobody needs an object of this class.
 */
public abstract class TlsSockets extends SocketFactory {
  /** Whom the server has to be trusted by; set while a connection is made. */
  private static final ThreadLocal<SSLContext> TRUST = new ThreadLocal<>();

  private TlsSockets() {}

  /** Called by JNDI. */
  public static SocketFactory getDefault() {
    return Objects.requireNonNull(TRUST.get()).getSocketFactory();
  }

  /** Makes a connection. */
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
