package org.quorate.ceph;

import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.config.CephConfig;

/** The {@code ceph.conf} that all nodes share, {@code /etc/pve/ceph.conf}. */
public interface SharedConfig {
  /** Empty before {@code pveceph init}. */
  Optional<CephConfig> read() throws IOException;

  /** Edits the file under the cluster lock; an empty file is removed. */
  void edit(UnaryOperator<CephConfig> change);
}
