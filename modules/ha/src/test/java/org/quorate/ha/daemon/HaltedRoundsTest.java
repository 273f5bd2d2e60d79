package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.files.PublishedGuests;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.watch.Cluster;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A halted guest whose QEMU is still running is restarted; a paused one is not. */
class HaltedRoundsTest {
  private static final ServiceId GUEST = ServiceId.parse("vm:100");

  private final RemedyQueue remedies = new RemedyQueue(() -> Disturbances.NONE);
  private String shown = "running";
  private String actual = "running";

  private final Cluster cluster =
      new Cluster() {
        @Override
        public Optional<ClusterInfo> info() {
          return Optional.empty();
        }

        @Override
        public Optional<byte[]> published(NodeName node, String key) {
          return Optional.of(
              "{\"100\":{\"qmpstatus\":\"%s\"}}".formatted(shown).getBytes(StandardCharsets.UTF_8));
        }
      };

  private final Guests guests =
      new Guests() {
        @Override
        public Optional<String> haltedState(ServiceId sid) {
          return Optional.of(actual).filter(PublishedGuests.HALTED::contains);
        }

        @Override
        public Set<ServiceId> running(Set<ServiceId> services) {
          return services;
        }

        @Override
        public boolean start(ServiceId sid) {
          throw new AssertionError("only the LRM starts");
        }

        @Override
        public boolean stop(ServiceId sid, @Nullable Integer timeoutSeconds) {
          throw new AssertionError("only the LRM stops");
        }

        @Override
        public boolean move(ServiceId sid, NodeName target, boolean live) {
          throw new AssertionError("only the LRM moves");
        }
      };

  private final HaltedRounds rounds =
      new HaltedRounds(
          new NodeName("node1"), cluster, guests, () -> Set.of(GUEST), remedies, () -> {});

  private Map<ServiceId, Remedy> after(String published, String now) {
    shown = published;
    actual = now;
    rounds.run();
    return remedies.open();
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest-panicked", "internal-error", "shutdown"})
  void aHaltedGuestIsRestartedUnlessItRunsAgain(String state) {
    assertThat(after(state, state)).isEqualTo(Map.of(GUEST, Remedy.RESTART));
    assertThat(after(state, "running")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "paused", "io-error", "suspended", "watchdog"})
  void anyOtherIsLeftAlone(String state) {
    assertThat(after(state, state)).isEmpty();
  }
}
