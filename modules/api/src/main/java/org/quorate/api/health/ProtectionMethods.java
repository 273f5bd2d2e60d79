package org.quorate.api.health;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.access.pool.GuestPools;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.health.protection.GuestLoss;
import org.quorate.health.protection.GuestProtection;
import org.quorate.health.protection.RecoveryStatements;
import org.quorate.health.protection.RecoveryTargets;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.SectionFile;

/**
 * The guests' recovery statements and targets.
 *
 * @param file protection.cfg
 * @param hasSecondSite whether the cluster has a remote, or spans several sites
 */
public record ProtectionMethods(
    RecoveryStatements protection, SectionFile file, Callable<Boolean> hasSecondSite)
    implements MethodSet {
  private static final String PATH = "/cluster/protection";
  private static final Type DURATION = Type.text(16);

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            PATH,
            "Show what a host failure, a site failure and a deletion would cost each guest.",
            Parameters.builder().optional("vmid", Type.VMID, "Only this guest").build(),
            ProtectionRights.READ,
            Answering.withList(GuestProtection.class, this::statements)),
        new Method(
                Verb.PUT,
                PATH,
                "Set the recovery targets of a guest or pool, which the health checks then monitor.",
                Parameters.builder()
                    .optional("vmid", Type.VMID, "The guest")
                    .optional("pool", Type.text(255), "The pool, instead of a guest")
                    .optional(
                        "rto",
                        DURATION,
                        "The longest downtime, such as 90s, 15m, 4h or 2d; none removes it")
                    .optional("rpo", DURATION, "The longest span of lost writes; none removes it")
                    .optional(
                        "for",
                        Type.LIST,
                        "The losses that they apply to: host, site, deletion (default: host, and site if there is a second one; for none, all)")
                    .emptyAs("rto", RecoveryTargets.UNSET)
                    .emptyAs("rpo", RecoveryTargets.UNSET)
                    .build(),
                Permission.on("/", "Sys.Modify"),
                this::set)
            .changing(ChangeScope.CLUSTER));
  }

  private List<GuestProtection> statements(Call call) throws Exception {
    Optional<VmId> only = call.optional("vmid").map(VmId::parse);
    only.ifPresent(this::requireGuest);
    return protection.of(
        vmid -> only.map(vmid::equals).orElseGet(() -> call.may("/vms/" + vmid, "VM.Audit")));
  }

  private void requireGuest(VmId vmid) {
    if (!protection.cluster().resources().homes().containsKey(vmid)) {
      throw Refused.parameter(
          "vmid", Message.of("protection.unknown-guest", "guest {vmid} does not exist", vmid));
    }
  }

  private @Nullable Object set(Call call) throws Exception {
    Map<String, String> values = new TreeMap<>();
    for (String objective : List.of("rto", "rpo")) {
      Optional<String> given = call.optional(objective).map(String::strip);
      if (given.isPresent()) {
        boolean removes = given.get().equals(RecoveryTargets.UNSET);
        if (!removes && RecoveryTargets.seconds(given.get()).isEmpty()) {
          throw Refused.parameter(objective, RecoveryTargets.invalid(given.get()));
        }
        losses(call, removes)
            .forEach(loss -> values.put(RecoveryTargets.key(loss, objective), given.get()));
      }
    }
    if (values.isEmpty()) {
      throw Refused.parameter(
          "rto", Message.of("protection.no-target", "give an RTO, an RPO or both"));
    }
    String id = subject(call, values.values().stream().allMatch(RecoveryTargets.UNSET::equals));
    RecoveryTargets.set(file, id, values);
    return null;
  }

  private List<GuestLoss> losses(Call call, boolean removes) throws Exception {
    if (call.list("for").isEmpty()) {
      return removes
          ? List.of(GuestLoss.values())
          : hasSecondSite.call()
              ? List.of(GuestLoss.HOST, GuestLoss.SITE)
              : List.of(GuestLoss.HOST);
    }
    return call.list("for").stream()
        .map(word ->
            Stream.of(GuestLoss.values())
                .filter(loss -> loss.word().equals(word))
                .findAny()
                .orElseThrow(() ->
                    Refused.parameter(
                        "for",
                        Message.of(
                            "protection.unknown-loss",
                            "'{value}' is not one of host, site, deletion",
                            Quoted.of(word)))))
        .toList();
  }

  /** The targets of a guest or pool that is gone can still be removed. */
  private String subject(Call call, boolean removes) throws IOException {
    Optional<VmId> guest = call.optional("vmid").map(VmId::parse);
    Optional<String> pool = call.optional("pool");
    if (guest.isPresent() == pool.isPresent()) {
      throw Refused.parameter(
          "vmid", Message.of("protection.no-subject", "name either a guest or a pool"));
    }
    String id =
        guest.map(VmId::toString).orElseGet(() -> RecoveryTargets.POOL + pool.orElseThrow());
    if (removes && file.read().section(id).isPresent()) {
      return id;
    }
    guest.ifPresent(this::requireGuest);
    if (pool.isPresent() && !new GuestPools(file.tree(), file.lock()).exists(pool.get())) {
      throw Refused.parameter(
          "pool",
          Message.of(
              "enrolment.unknown-pool", "pool '{pool}' does not exist", Quoted.of(pool.get())));
    }
    return id;
  }
}
