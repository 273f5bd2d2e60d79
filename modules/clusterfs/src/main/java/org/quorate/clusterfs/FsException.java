package org.quorate.clusterfs;

/**
 * A failed operation on the tree. It definitely had no effect, unless the errno is EBUSY (outcome
 * unknown).
 */
public final class FsException extends Exception {
  private static final long serialVersionUID = 1L;

  private final Errno errno;

  public FsException(Errno errno, String path) {
    super(errno + ": " + path);
    this.errno = errno;
  }

  public Errno errno() {
    return errno;
  }
}
