package org.quorate.remote.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.tree.JsonFile;
import org.quorate.tree.remote.Peer;

/** The resolved plans of this cluster and of its remotes. They share one namespace. */
public final class StoredPlans {
  private static final String SUFFIX = ".plan";

  private final RecoveryFiles files;

  record Stored(Optional<StoredPlan> current) {}

  public StoredPlans(RecoveryFiles files) {
    this.files = files;
  }

  /** A damaged file is left out, until the defining cluster replaces it. */
  public List<StoredPlan> all() throws IOException {
    List<StoredPlan> plans = new ArrayList<>();
    for (PlanName name : files.plans(SUFFIX)) {
      find(name).ifPresent(plans::add);
    }
    return plans;
  }

  public Optional<StoredPlan> find(PlanName name) throws IOException {
    return file(name).read().current();
  }

  public StoredPlan get(PlanName name) throws IOException {
    Optional<StoredPlan> plan = find(name);
    if (plan.isEmpty() && files.tree().exists(file(name).path())) {
      throw new Refused(
          Message.of(
              "recovery.damaged",
              "'/etc/pve/{file}' is damaged: wait until the remote sends the plan again, or create one here",
              file(name).path()));
    }
    return plan.orElseThrow(() -> missing(name));
  }

  /** Another remote's plan counts as missing. */
  public StoredPlan get(PlanName name, Peer peer) throws IOException {
    return find(name)
        .filter(plan -> plan.remote().equals(peer.name()))
        .orElseThrow(() ->
            Refused.missing(
                Message.of(
                    "recovery.missing-there",
                    "recovery plan '{plan}' does not exist there. If that cluster was rebuilt, create a new plan in the cluster that runs the guests, and use 'switchover'",
                    name)));
  }

  public void edit(PlanName name, UnaryOperator<Optional<StoredPlan>> change) throws IOException {
    file(name).edit(files.lock(), before -> new Stored(change.apply(before.current())));
  }

  static Refused missing(PlanName name) {
    return Refused.missing(
        Message.of("recovery.missing", "recovery plan '{plan}' does not exist", name));
  }

  private JsonFile<Stored> file(PlanName name) {
    return files.file(name + SUFFIX, Stored.class, new Stored(Optional.empty()));
  }
}
