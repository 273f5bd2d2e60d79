package org.quorate.remote.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.remote.GuestIdentity;
import org.quorate.model.tree.JsonFile;

/**
 * The guests that this cluster is taking over, and whose recovery point is not their disks yet.
 * Only they are activated, so that a repeated run never overwrites a guest that has run.
 */
public final class PendingActivations {
  private static final String FILE = "activations.json";

  private final RecoveryFiles files;

  record Stored(List<GuestIdentity> guests) {
    Stored {
      guests = guests.stream().distinct().sorted().toList();
    }
  }

  public PendingActivations(RecoveryFiles files) {
    this.files = files;
  }

  public List<GuestIdentity> all() throws IOException {
    return file().read().guests();
  }

  public void set(GuestIdentity guest, boolean pending) throws IOException {
    file()
        .edit(
            files.lock(),
            before -> {
              List<GuestIdentity> guests = new ArrayList<>(before.guests());
              guests.remove(guest);
              if (pending) {
                guests.add(guest);
              }
              return new Stored(guests);
            });
  }

  private JsonFile<Stored> file() {
    return files.file(FILE, Stored.class, new Stored(List.of()));
  }
}
