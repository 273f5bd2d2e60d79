package org.quorate.cluster.rekey;

import java.io.IOException;
import java.time.Duration;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.model.io.ErrorText;

/** The Corosync of this host, through its libraries. */
public final class InstalledCorosync implements LocalCorosyncKey.Daemon {
  /** The members reload in the order of messages; the new key takes two more rounds of them. */
  private static final Duration SETTLE = Duration.ofSeconds(1);

  /** {@code CS_OK} of corotypes.h. */
  private static final String OK = "1";

  @Override
  public void reload() throws IOException, InterruptedException {
    try (Cfg cfg = Cfg.connect()) {
      cfg.reload();
    } catch (CorosyncUnavailable failed) {
      throw new IOException("cannot reload Corosync: " + ErrorText.describe(failed), failed);
    }
    Thread.sleep(SETTLE);
  }

  @Override
  public boolean hasReloaded() throws IOException {
    try (Cmap cmap = Cmap.connect()) {
      return cmap.get("config.reload_status").map(OK::equals).orElse(true);
    } catch (CorosyncUnavailable failed) {
      throw new IOException("cannot query Corosync: " + ErrorText.describe(failed), failed);
    }
  }
}
