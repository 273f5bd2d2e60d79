package org.quorate.tree.remote;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.Tree;

/**
 * Decides from files alone whether a guest's claim lets it run on this node, for {@code
 * quorate-api} and {@code quorate-ha} alike.
 *
 * @param run normally {@code /run/quorate}
 * @param uptimeMs the host's monotonic clock, which all its processes share
 */
public record StartPermit(Tree tree, Path run, LongSupplier uptimeMs) {
  /** Longer than a restart of the daemons, and shorter than a person's decision to fail over. */
  public static final Duration GAP_MAX = Duration.ofMinutes(2);

  /** A claim and its confirmation both begin with these fields. */
  private static final Pattern OWNED =
      Pattern.compile("[0-9a-f]{16},vmid=[0-9]+,role=owner,generation=[0-9]+,");

  private static final Pattern PASSIVE =
      Pattern.compile("[0-9a-f]{16},vmid=[0-9]+,role=(standby|superseded),");

  private static final Pattern WITNESSED = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18})\n");

  /** What a claim means for its guest. */
  public enum Status {
    GRANTED,
    /** It is not known which cluster may run the guest. */
    UNDECIDED,
    /** The guest is the other cluster's, so waiting does not help. */
    AWAY
  }

  public Status status(VmId guest) throws IOException {
    if (isGranted(guest)) {
      return Status.GRANTED;
    }
    return isAway(tree, guest) ? Status.AWAY : Status.UNDECIDED;
  }

  /** Whether the guest belongs to another cluster. */
  public static boolean isAway(Tree tree, VmId guest) throws IOException {
    return PASSIVE.matcher(tree.read(ClaimFiles.of(guest)).orElse("")).lookingAt();
  }

  /** True for a guest without a claim. */
  public boolean isGranted(VmId guest) throws IOException {
    Optional<String> claim = tree.read(ClaimFiles.of(guest));
    if (claim.isEmpty()) {
      return true;
    }
    Matcher owned = OWNED.matcher(claim.get());
    // In this order: a node discards the confirmations before it becomes a witness.
    return owned.lookingAt()
        && isWitness()
        && tree.read(ClaimFiles.CONFIRMATIONS)
            .orElse("")
            .lines()
            .anyMatch(line ->
                line.startsWith(owned.group() + "status=confirmed")
                    || line.startsWith(owned.group() + "status=assumed"));
  }

  /**
   * Whether this node knows that, since the confirmations, the cluster has not been down and its
   * database has not been replaced by an older one.
   */
  public boolean isWitness() throws IOException {
    Matcher last;
    try {
      last = WITNESSED.matcher(ReadLimit.DEFAULT.readString(witness()));
    } catch (NoSuchFileException none) {
      return false;
    }
    if (!last.matches()) {
      return false;
    }
    long gap = uptimeMs.getAsLong() - Long.parseLong(last.group(1));
    return gap >= 0
        && gap < GAP_MAX.toMillis()
        && ClaimFiles.serial(tree) >= Long.parseLong(last.group(2));
  }

  /** Records that this node was a witness at that time of {@link #uptimeMs}. */
  public void witnessed(long atMs) throws IOException {
    DurableFile.writeUnsynced(witness(), atMs + " " + ClaimFiles.serial(tree) + "\n");
  }

  private Path witness() {
    return run.resolve("claims-witness");
  }
}
