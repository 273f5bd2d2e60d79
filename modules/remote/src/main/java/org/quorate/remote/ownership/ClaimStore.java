package org.quorate.remote.ownership;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Batch;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.ClaimFiles;
import org.quorate.tree.remote.ReplicaIndex;

/** The {@link ClaimFiles}. One lock serializes all their changes in the cluster. */
public final class ClaimStore {
  /** A change of the table. If it throws, nothing is written. */
  @FunctionalInterface
  interface Edit<T> {
    T apply(ClaimTable table) throws IOException;
  }

  private final Tree tree;
  private final FileLock lock;

  public ClaimStore(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  /** For a reader that has no lock. */
  public static List<ClaimStatus> statuses(Tree tree) throws IOException {
    FileLock none =
        (file, _) -> {
          throw new IllegalStateException("reading does not lock " + file);
        };
    return new ClaimStore(tree, none).statuses();
  }

  /** All claims, by VMID. */
  public List<ClaimStatus> statuses() throws IOException {
    ClaimTable table = read();
    List<ClaimStatus> all = new ArrayList<>();
    table.live().values().forEach(claim -> all.add(ClaimStatus.of(claim)));
    table.unreadable().forEach((vmid, why) -> all.add(ClaimStatus.unreadable(vmid, why)));
    all.sort(Comparator.comparing(ClaimStatus::vmid));
    return all;
  }

  /**
   * Ends the claim of an ID that has no guest, so that the next one does not inherit it. A replica
   * keeps both the claim and the ID.
   */
  public void vacate(VmId vmid) throws IOException {
    if (tree.exists(ClaimFiles.of(vmid)) && !hasReplica(vmid)) {
      edit(table -> {
        table.unreadable().remove(vmid);
        table.of(vmid).ifPresent(table::end);
        return true;
      });
    }
  }

  boolean hasReplica(VmId vmid) throws IOException {
    return tree.exists(ReplicaIndex.DIRECTORY + "/" + vmid);
  }

  /** Whether no guest has a claim, readable or not. */
  boolean isEmpty() throws IOException {
    return ClaimFiles.guests(tree).isEmpty();
  }

  /**
   * @throws Refused with the remedy, if the guest's claim is unreadable
   */
  Optional<StoredClaim> read(VmId vmid) throws IOException {
    Optional<StoredClaim> claim = unconfirmed(vmid);
    return claim.isEmpty() ? claim : Optional.of(confirmed(claim.get(), confirmations()));
  }

  ClaimTable read() throws IOException {
    ClaimTable table = new ClaimTable(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    Map<String, String> confirmations = confirmations();
    for (VmId vmid : ClaimFiles.guests(tree)) {
      try {
        unconfirmed(vmid)
            .ifPresent(claim -> table.live().put(vmid, confirmed(claim, confirmations)));
      } catch (Refused unreadable) {
        table.unreadable().put(vmid, unreadable.message());
      }
    }
    for (String line : lines(ClaimFiles.ENDED)) {
      try {
        table.ended().add(confirmed(ClaimText.claim(line), confirmations));
      } catch (InvalidInput damaged) {
        continue; // like one that newer entries have displaced
      }
    }
    return table;
  }

  /** Takes the lock only if the edit changes something, and then runs the edit again. */
  <T> T edit(Edit<T> edit) throws IOException {
    ClaimTable seen = read();
    ClaimTable trial = seen.copy();
    T unchanged = edit.apply(trial);
    if (trial.equals(seen)) {
      return unchanged;
    }
    List<T> result = new ArrayList<>();
    try {
      lock.hold(
          ClaimFiles.DIRECTORY,
          () -> {
            ClaimTable before = read();
            ClaimTable after = before.copy();
            result.add(edit.apply(after));
            write(before, after);
            return null;
          });
    } catch (IOException | RuntimeException failed) {
      throw failed;
    } catch (Exception failed) {
      if (failed instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IOException("cannot lock the claims: " + ErrorText.describe(failed), failed);
    }
    return result.getFirst();
  }

  /** After each step a claim is remembered, and at worst unconfirmed. */
  private void write(ClaimTable before, ClaimTable after) throws IOException {
    Batch batch = new Batch().directories(ClaimFiles.DIRECTORY);
    for (StoredClaim claim : after.live().values()) {
      String text = ClaimText.claim(claim);
      if (before.of(claim.vmid()).map(ClaimText::claim).filter(text::equals).isEmpty()) {
        batch.replace(ClaimFiles.of(claim.vmid()), text);
      }
    }
    String ended = joined(after.ended(), ClaimText::claim);
    if (!ended.equals(joined(before.ended(), ClaimText::claim))) {
      batch.replace(ClaimFiles.ENDED, ended);
    }
    List<VmId> gone = new ArrayList<>(before.live().keySet());
    gone.addAll(before.unreadable().keySet());
    gone.removeIf(vmid -> after.live().containsKey(vmid) || after.unreadable().containsKey(vmid));
    gone.forEach(vmid -> batch.remove(ClaimFiles.of(vmid)));
    List<StoredClaim> all = new ArrayList<>(after.live().values());
    after.ended().stream()
        .filter(claim -> !claim.state().confirmation().acknowledged().isEmpty())
        .forEach(all::add);
    long serial = ClaimFiles.serial(tree) + 1;
    tree.apply(
        batch.replace(
            ClaimFiles.CONFIRMATIONS, serial + "\n" + joined(all, ClaimText::confirmation)));
  }

  private Optional<StoredClaim> unconfirmed(VmId vmid) throws IOException {
    try {
      return tree.read(ClaimFiles.of(vmid))
          .map(ClaimText::claim)
          .map(claim ->
              new StoredClaim(
                  claim.identity(),
                  claim.remote(),
                  vmid,
                  claim.state(),
                  claim.ending(),
                  claim.migration(),
                  claim.incomplete()));
    } catch (InvalidInput damaged) {
      throw new Refused(
          Message.of(
              "ownership.unreadable",
              "the claim of guest {vmid} in /etc/pve/{path} is unreadable ({cause}), so the guest may belong to another cluster. Restore the file with 'quorate history', or make sure that the guest does not run there and run 'quorate remote forget {vmid}'",
              vmid,
              ClaimFiles.of(vmid),
              ErrorText.message(damaged)),
          damaged);
    }
  }

  private Map<String, String> confirmations() throws IOException {
    Map<String, String> byIdentity = new HashMap<>();
    for (String line : lines(ClaimFiles.CONFIRMATIONS)) {
      byIdentity.putIfAbsent(ClaimText.identityOf(line), line);
    }
    return byIdentity;
  }

  private static StoredClaim confirmed(StoredClaim claim, Map<String, String> confirmations) {
    String line = confirmations.get(claim.identity().value());
    try {
      return line == null ? claim : ClaimText.confirmed(claim, line);
    } catch (InvalidInput damaged) {
      return claim;
    }
  }

  private List<String> lines(String path) throws IOException {
    return tree.read(path).orElse("").lines().toList();
  }

  private static String joined(Collection<StoredClaim> claims, Function<StoredClaim, String> line) {
    return claims.stream().map(line).collect(Collectors.joining());
  }
}
