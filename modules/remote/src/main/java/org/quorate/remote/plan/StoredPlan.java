package org.quorate.remote.plan;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.json.StoredJson;
import org.quorate.model.remote.NameMapping;
import org.quorate.model.remote.RemoteName;
import org.quorate.model.tree.TextDigest;

/**
 * A plan that this cluster knows.
 *
 * @param definedHere false if the remote has sent it
 * @param since epoch seconds when it was first stored with its present test schedule
 */
public record StoredPlan(
    PlanName name,
    RemoteName remote,
    boolean definedHere,
    long since,
    ResolvedPlan plan,
    Delivery delivery) {
  /**
   * What the remote has of a plan that is defined here.
   *
   * @param digest of the last version that it has confirmed; empty text for none
   * @param networkChecks whether it runs TCP and HTTP checks outside of tests
   * @param error why the last attempt failed
   */
  public record Delivery(String digest, boolean networkChecks, Optional<Message> error) {
    public static final Delivery NONE = new Delivery("", false, Optional.empty());
  }

  public StoredPlan {
    Stream.of(name, remote, plan, delivery).forEach(Objects::requireNonNull);
  }

  /** The next version of a plan, or its first. */
  static StoredPlan of(
      Optional<StoredPlan> before,
      PlanName name,
      RemoteName remote,
      boolean definedHere,
      ResolvedPlan plan,
      Instant now) {
    return new StoredPlan(
        name,
        remote,
        definedHere,
        before
            .filter(old -> old.plan.testSchedule().equals(plan.testSchedule()))
            .map(StoredPlan::since)
            .orElse(now.getEpochSecond()),
        plan,
        before.map(StoredPlan::delivery).orElse(Delivery.NONE));
  }

  String digest() {
    return TextDigest.of(StoredJson.text(plan));
  }

  /** Whether both clusters have this version. */
  @JsonIgnore
  public boolean isDelivered() {
    return !definedHere || delivery.digest().equals(digest());
  }

  /** A guest that returns to the cluster that defined the plan keeps its old bridges. */
  public NameMapping bridges() {
    return definedHere ? NameMapping.SAME : NameMapping.parse(plan.bridgeMap());
  }

  StoredPlan with(Delivery changed) {
    return new StoredPlan(name, remote, definedHere, since, plan, changed);
  }
}
