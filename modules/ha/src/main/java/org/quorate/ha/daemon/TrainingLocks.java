package org.quorate.ha.daemon;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentMap;
import org.quorate.ha.locks.LockStore;

/**
 * One node's view of the locks of a {@link TrainingCluster}; they never expire.
 *
 * @param all shared by the nodes, by path
 */
record TrainingLocks(ConcurrentMap<String, Owner> all, int nodeid) implements LockStore {
  @Override
  public Optional<Owner> owner(String path) {
    return Optional.ofNullable(all.get(path));
  }

  @Override
  public boolean create(String path) {
    return all.putIfAbsent(path, fresh()) == null;
  }

  @Override
  public void refresh(String path) {
    all.computeIfPresent(path, (_, owner) -> owner.nodeid() == nodeid ? fresh() : owner);
  }

  @Override
  public void dropIfOutlived(String path) {}

  @Override
  public void remove(String path) {
    all.remove(path);
  }

  @Override
  public boolean breakLock(String path, String digest) {
    return owner(path)
        .filter(owner -> owner.digest().equals(digest) && all.remove(path, owner))
        .isPresent();
  }

  private Owner fresh() {
    return new Owner(nodeid, UUID.randomUUID().toString());
  }
}
