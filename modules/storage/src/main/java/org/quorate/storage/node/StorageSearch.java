package org.quorate.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.process.BoundedQueries;

/**
 * Access to storages that an operation only searches, for a guest's leftover volumes or for other
 * names of a volume. One that fails or hangs is skipped, so that it blocks no guest that does not
 * use it.
 */
final class StorageSearch {
  /** Listing can take several program runs on a busy node. */
  private static final Duration LIST_LIMIT = Duration.ofSeconds(20);

  private static final Duration STAT_LIMIT = Duration.ofSeconds(5);

  private record Listing(List<Volume> volumes, Optional<String> failure) {}

  private final Storages storages;
  private final BoundedQueries<Object, Listing> listings = new BoundedQueries<>();
  private final BoundedQueries<Path, Long> places = new BoundedQueries<>();

  StorageSearch(Storages storages) {
    this.storages = storages;
  }

  /**
   * The guest's volumes on these storages.
   *
   * @param skipped receives a warning for each storage that cannot be listed
   */
  List<VolumeId> volumes(VmId vmid, List<StorageDefinition> asked, Consumer<String> skipped)
      throws IOException {
    OperationGuard.await();
    Map<StorageId, BoundedQueries.Pending<Listing>> pending = new LinkedHashMap<>();
    for (StorageDefinition storage : asked) {
      // A key of its own, because an earlier answer may lack a new volume.
      pending.put(
          storage.id(),
          listings.start(
              new VolumeProbe.Group(storage), new Object(), LIST_LIMIT, () -> list(storage)));
    }
    List<VolumeId> found = new ArrayList<>();
    for (var one : pending.entrySet()) {
      Listing listing =
          await(one.getValue()).orElse(new Listing(List.of(), Optional.of("it does not respond")));
      listing
          .failure()
          .ifPresent(why ->
              skipped.accept(
                  "storage '%s' was not searched for volumes of guest %s: %s"
                      .formatted(one.getKey(), vmid, why)));
      listing.volumes().stream()
          .map(Volume::id)
          .filter(id -> id.owner().equals(Optional.of(vmid)))
          .forEach(found::add);
    }
    return found;
  }

  private Listing list(StorageDefinition storage) {
    try {
      return new Listing(storages.storage(storage).list(), Optional.empty());
    } catch (IOException | UncheckedIOException | InvalidInput failed) {
      return new Listing(List.of(), Optional.of(ErrorText.describe(failed)));
    }
  }

  /** Whether the path's file system answers statfs(2), which no cache serves; an error counts. */
  boolean responds(Path path) throws IOException {
    return await(places.start(path, path, STAT_LIMIT, path.toFile()::getTotalSpace)).isPresent();
  }

  /** The wait is bounded, and the cleanup of a cancelled task needs its result too. */
  private static <V> Optional<V> await(BoundedQueries.Pending<V> query) throws IOException {
    return Uninterruptible.get(query::get);
  }
}
