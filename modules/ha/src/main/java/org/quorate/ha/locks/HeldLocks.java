package org.quorate.ha.locks;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/**
 * Caches which locks this node holds, so that a refresh need not query the owner: the refresh
 * itself fails if another node holds the lock.
 */
public final class HeldLocks implements LockStore {
  private static final String OWN = "own";

  private final LockStore store;
  private final IntSupplier self;

  /** Acquired or refreshed by this process, and neither released nor refused since. */
  private final Set<String> held = ConcurrentHashMap.newKeySet();

  /**
   * @param self this node's id
   */
  public HeldLocks(LockStore store, IntSupplier self) {
    this.store = store;
    this.self = self;
  }

  @Override
  public Optional<Owner> owner(String path) throws IOException {
    return held.contains(path) ? Optional.of(new Owner(self.getAsInt(), OWN)) : store.owner(path);
  }

  @Override
  public boolean create(String path) throws IOException {
    boolean taken = store.create(path);
    if (taken) {
      held.add(path);
    }
    return taken;
  }

  @Override
  public void refresh(String path) throws IOException {
    held.remove(path);
    store.refresh(path);
    held.add(path);
  }

  @Override
  public void dropIfOutlived(String path) throws IOException {
    store.dropIfOutlived(path);
  }

  @Override
  public void remove(String path) throws IOException {
    held.remove(path);
    store.remove(path);
  }

  @Override
  public boolean breakLock(String path, String digest) throws IOException {
    held.remove(path);
    return store.breakLock(path, digest);
  }
}
