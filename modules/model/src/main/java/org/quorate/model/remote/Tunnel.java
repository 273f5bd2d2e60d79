package org.quorate.model.remote;

import java.io.Closeable;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A stream of bytes between two clusters, inside TLS on the API port. Closing it ends blocked reads
 * and writes.
 */
public interface Tunnel extends Closeable {
  InputStream input();

  /** Unbuffered. */
  OutputStream output();
}
