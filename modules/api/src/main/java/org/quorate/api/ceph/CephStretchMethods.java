package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;
import static org.quorate.api.ceph.CommonMethods.get;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.Stretch;
import org.quorate.ceph.StretchPlan;
import org.quorate.ceph.Tiebreaker;

/** Ceph's stretch mode: two sites, either of which may fail. */
final class CephStretchMethods {
  private static final String PATH = "/cluster/ceph/stretch";

  private final CephNode place;

  CephStretchMethods(CephNode place) {
    this.place = place;
  }

  List<Method> methods() {
    return List.of(
        get(
            PATH,
            "Get the stretch mode status, its unmet prerequisites, and the changes that enabling"
                + " it would make.",
            Answering.with(StretchStatus.class, call -> status())),
        new Method(
            Verb.POST,
            PATH,
            "Enable stretch mode: each of two sites stores two replicas and tolerates the"
                + " failure of the other.",
            Parameters.none(),
            MAY_CHANGE,
            call ->
                call.tasks()
                    .start("cephstretch", "", call.user(), log -> new Stretch(place).enable(log))
                    .toString()),
        new Method(
            Verb.POST,
            PATH + "/tiebreaker",
            "Create the tiebreaker monitor for two sites on a host outside the cluster.",
            Parameters.builder()
                .required(
                    "address",
                    Type.matching("[0-9a-fA-F.:]{2,45}"),
                    "Address of the tiebreaker host")
                .optional(
                    "manual",
                    Type.BOOLEAN,
                    "Do not use SSH; print the commands to run on the tiebreaker host")
                .build(),
            Permission.rootOnly(),
            Answering.with(TiebreakerSetup.class, this::tiebreaker)));
  }

  private StretchStatus status() throws IOException {
    StretchPlan plan = new Stretch(place).plan();
    return new StretchStatus(
        plan.enabled(), plan.tiebreaker().orElse(""), plan.obstacles(), plan.steps());
  }

  private TiebreakerSetup tiebreaker(Call call) throws IOException {
    Tiebreaker witness = new Tiebreaker(call.string("address"));
    if (call.flag("manual", false)) {
      return new TiebreakerSetup.TiebreakerCommand(witness.command(place));
    }
    return new TiebreakerSetup.TiebreakerTask(
        call.tasks()
            .start("cephtiebreaker", "", call.user(), log -> witness.make(place, log))
            .toString());
  }
}
