package org.quorate.api.ha;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.users.UserFile;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.enrolment.EnrolmentSurvey;
import org.quorate.ha.manage.enrolment.Standing;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;

/** {@code /cluster/ha/quorate/default}: which guests are put under HA automatically. */
public record HaDefaultMethods(HaResources resources, ClusterView cluster, InstantSource clock)
    implements MethodSet {
  private static final String DEFAULT = HaMethod.OWN + "/default";

  /**
   * @param enable the cluster's setting, 0 or 1
   */
  public record HaDefaultListing(
      int enable, List<HaDefaultPoolRow> pools, List<HaDefaultGuestRow> guests) {}

  /**
   * @param problem why the setting has no effect; empty if it has
   */
  public record HaDefaultPoolRow(String pool, int enable, Message problem) {}

  /** As {@link Standing}. */
  public record HaDefaultGuestRow(String sid, String node, String state, Message reason) {}

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        HaMethod.read(
            DEFAULT,
            "Show where HA by default applies, and why guests in its scope are not under HA.",
            Parameters.none(),
            Answering.with(HaDefaultListing.class, _ -> listing())),
        HaMethod.write(
            Verb.POST,
            DEFAULT,
            "Enable or disable HA by default for the cluster or a pool.",
            Parameters.builder()
                .required(
                    "action",
                    Type.oneOf("enable", "disable", "inherit"),
                    "The new setting; inherit removes that of a pool")
                .optional("pool", Type.text(255), "The pool (default: the whole cluster)")
                .build(),
            this::setScope),
        HaMethod.write(
            Verb.POST,
            DEFAULT + "/{sid}",
            "Exclude a guest from HA by default, or include it again.",
            Parameters.builder()
                .required(
                    "action",
                    Type.oneOf("exclude", "include"),
                    "exclude also removes a resource that was added automatically")
                .build(),
            this::setGuest));
  }

  private HaDefaultListing listing() throws IOException {
    DefaultsFile file = DefaultsFile.read(resources.files());
    UserFile users = users();
    return new HaDefaultListing(
        file.covers(Optional.empty()) ? 1 : 0,
        file.pools().stream()
            .map(pool ->
                new HaDefaultPoolRow(
                    pool,
                    file.covers(Optional.of(pool)) ? 1 : 0,
                    users.pool(pool).isPresent()
                        ? Message.EMPTY
                        : Message.of("enrolment.pool-missing", "the pool does not exist")))
            .toList(),
        survey().of(resources.files().homes()).stream()
            .map(guest ->
                new HaDefaultGuestRow(
                    guest.sid().toString(),
                    guest.node().value(),
                    guest.state().text(),
                    guest.reason()))
            .toList());
  }

  /** What HA by default has to do with a guest, as a sentence for {@code why}. */
  Optional<Message> explain(ServiceId sid) throws IOException {
    NodeName node =
        resources.files().tree().exists(DefaultsFile.PATH)
            ? resources.files().homes().get(sid)
            : null;
    return node == null
        ? Optional.empty()
        : survey().of(Map.of(sid, node)).stream()
            .filter(guest -> guest.state() != Standing.State.MANUAL)
            .findFirst()
            .map(guest ->
                guest.state() == Standing.State.ENROLLED
                    ? Message.of("why.enrolled", "HA by default has added it")
                    : Message.of(
                        "why.not-enrolled",
                        "HA by default has not added it: {why}",
                        guest.reason()));
  }

  private EnrolmentSurvey survey() throws IOException {
    return new EnrolmentSurvey(
        resources.files(),
        cluster,
        () -> GuestPools.byGuest(resources.files().tree()),
        clock.instant());
  }

  private UserFile users() throws IOException {
    return UserFile.parse(resources.files().tree().read(UserFile.PATH).orElse(""));
  }

  private @Nullable Object setScope(Call call) throws IOException {
    // An empty name, as from an unset variable, must not stand for the whole cluster.
    Optional<String> pool = Optional.ofNullable(call.all().get("pool"));
    boolean inherit = call.string("action").equals("inherit");
    if (inherit && pool.isEmpty()) {
      throw Refused.parameter(
          "pool",
          Message.of(
              "enrolment.inherit-needs-pool",
              "only a pool can inherit: name one, or use 'disable'"));
    }
    if (pool.isPresent()
        && users().pool(pool.get()).isEmpty()
        && !(inherit && DefaultsFile.read(resources.files()).pools().contains(pool.get()))) {
      throw Refused.parameter(
          "pool",
          Message.of(
              "enrolment.unknown-pool", "pool '{pool}' does not exist", Quoted.of(pool.get())));
    }
    resources
        .defaults()
        .setScope(
            pool, inherit ? Optional.empty() : Optional.of(call.string("action").equals("enable")));
    return null;
  }

  private @Nullable Object setGuest(Call call) throws IOException {
    ServiceId sid = resources.resolve(call.path("sid"));
    if (call.string("action").equals("exclude")) {
      resources.defaults().exclude(sid);
    } else {
      resources.defaults().include(sid);
    }
    return null;
  }
}
