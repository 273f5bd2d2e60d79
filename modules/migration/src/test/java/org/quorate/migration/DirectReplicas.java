package org.quorate.migration;

import java.io.IOException;
import java.util.Optional;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.blocks.stream.StreamEndpoint;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.model.VmId;

/** Calls the replication target directly, without a network. */
public class DirectReplicas implements ReplicaHost {
  private final WiredMigration there;

  public DirectReplicas(WiredMigration there) {
    this.there = there;
  }

  private interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  private static <T> T surely(Work<T> work) throws IOException {
    try {
      return work.run();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException(stop);
    }
  }

  @Override
  public ReplicaInventory holding(VmId guest) throws IOException {
    return there.replication().holding(guest);
  }

  @Override
  public Mirrors.Peer open(SyncRequest arrival, Optional<String> network) throws IOException {
    return surely(() -> there.replication().open(arrival, network));
  }

  @Override
  public Mirrors.Peer openMirrors(SyncRequest arrival, Optional<String> network)
      throws IOException {
    return surely(() -> there.replication().openMirrors(arrival, network));
  }

  @Override
  public void keep(VmId guest, SyncPoint point) throws IOException {
    var done =
        surely(() -> {
          there.replication().keep(guest, point);
          return true;
        });
  }

  @Override
  public ReplicaInventory complete(VmId guest, SyncPoint point) throws IOException {
    return there.replication().complete(guest, point);
  }

  @Override
  public void remove(VmId guest) throws IOException {
    var done =
        surely(() -> {
          there.replication().removeHere(guest);
          return true;
        });
  }

  @Override
  public StreamEndpoint openStream(SyncRequest arrival, Optional<String> network)
      throws IOException {
    return surely(() -> there.replication().openStream(arrival, network));
  }
}
