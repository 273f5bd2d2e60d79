package org.quorate.ha.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.lease.Lease;
import org.quorate.ha.profile.RingFacts.Voting;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.PropertyString;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The chosen profile is as fast as the cluster allows, and never faster. */
class ProfileChoiceTest {
  private static final RingFacts THREE_NODES = new RingFacts(Voting.MAJORITY, 3_650, 0);
  private static final ProfileChoice.Facts PURE =
      new ProfileChoice.Facts(Optional.empty(), THREE_NODES, false, false, true, true);

  private static ProfileSettings settings(String line) {
    return ProfileSettings.of(PropertyString.parse(line, "profile").asMap());
  }

  @Test
  void aPureClusterIsFastAndStopsGuestsBeforeHosts() {
    ProfileChoice choice = ProfileChoice.of(ProfileSettings.DEFAULTS, PURE);
    assertThat(choice.profile()).isEqualTo(Profile.FAST);
    assertThat(choice.promiseMs()).hasValue(29_850);
    assertThat(choice.lease().victimEndMs()).isEqualTo(choice.promiseMs().orElseThrow());
    assertThat(choice.guestsFirst()).isTrue();
    assertThat(Lease.deadlineMs(choice.promiseMs().orElseThrow())).isLessThan(32_000);
  }

  @Test
  void aLostNodeOfAnOrdinaryClusterIsWaitedForLessThan25Seconds() {
    ProfileChoice choice = ProfileChoice.of(ProfileSettings.DEFAULTS, ordinary(true));
    assertThat(Lease.deadlineMs(choice.promiseMs().orElseThrow())).isLessThan(25_000);
  }

  @Test
  void whereTheKernelDoesNotEndTheDaemonInTimeTheOthersWaitLonger() {
    ProfileChoice choice = ProfileChoice.of(ProfileSettings.DEFAULTS, ordinary(false));
    assertThat(choice.profile()).isEqualTo(Profile.FAST);
    assertThat(choice.promiseMs()).hasValue(42_000);
  }

  /** Three nodes with the timeouts of a cluster created by 'pvecm create'. */
  private static ProfileChoice.Facts ordinary(boolean killedInTime) {
    return new ProfileChoice.Facts(
        Optional.empty(),
        new RingFacts(Voting.MAJORITY, 1_125, 0),
        false,
        false,
        killedInTime,
        true);
  }

  @Test
  void aForeignManagerForcesTheCompatibleProfileWhateverIsConfigured() {
    var facts =
        new ProfileChoice.Facts(
            Optional.of("node3 runs pmxcfs"), THREE_NODES, false, false, true, true);
    ProfileChoice choice = ProfileChoice.of(settings("profile=fast"), facts);
    assertThat(choice.profile()).isEqualTo(Profile.COMPATIBLE);
    assertThat(choice.reason()).isEqualTo("node3 runs pmxcfs");
    assertThat(choice.promiseMs()).isEmpty();
    assertThat(choice.guestsFirst()).isFalse();
    assertThat(choice.lease()).isEqualTo(Lease.compatible(10_000));
  }

  private static ProfileChoice withQuorum(String quorum, boolean guarded) {
    RingFacts ring =
        RingFacts.of("totem {\n token: 1000\n}\nquorum {\n" + quorum.replace("; ", "\n") + "\n}");
    return ProfileChoice.of(
        settings("fast"),
        new ProfileChoice.Facts(Optional.empty(), ring, false, false, true, guarded));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "two_node: 1",
        "device {; model: net; net {; algorithm: lms; }; }",
        "device {; model: other; }",
        "two_node: 1; device {; model: net; }",
        "auto_tie_breaker: 1; device {; model: net; }",
        "last_man_standing: 1; device {; model: net; }"
      })
  void votesThatTwoPartitionsCanHaveGiveNoPromise(String quorum) {
    ProfileChoice choice = withQuorum(quorum, true);
    assertThat(choice.profile()).isEqualTo(Profile.COMPATIBLE);
    assertThat(choice.promiseMs()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "device {; model: net; }, 19000",
    "device {; model: net; timeout: 3000; net {; algorithm: ffsplit; }; }, 11000",
    "device {; model: net; timeout: 20000; }, 31000",
    "device {; model: net; heuristics {; mode: sync; }; }, 34000",
    "device {; model: net; heuristics {; mode: on; sync_timeout: 2000; }; }, 21000"
  })
  void theLeaseOutlastsTheWaitForTheDevicesVote(String quorum, long stopGuestsMs) {
    ProfileChoice choice = withQuorum(quorum, true);
    assertThat(choice.lease().stopGuestsMs()).isEqualTo(stopGuestsMs);
    assertThat(choice.promiseMs()).hasValue(stopGuestsMs + 11_900);
  }

  @ParameterizedTest
  @CsvSource({"2, 12000", "4, 16000"})
  void nodesThatCanOutliveTheDeviceAlsoWaitUntilTheyMissIt(int nodes, long waitMs) {
    String list = "nodelist {\n" + "node {\nquorum_votes: 1\n}\n".repeat(nodes) + "}\n";
    assertThat(RingFacts.of(list + "quorum {\ndevice {\nmodel: net\n}\n}\n").deviceWaitMs())
        .isEqualTo(waitMs);
  }

  @Test
  void aDeviceThatIsNotGuardedOrTooSlowGivesNoPromise() {
    assertThat(withQuorum("device {; model: net; }", false))
        .returns(Profile.COMPATIBLE, ProfileChoice::profile)
        .returns(
            "quorate-clusterfs cannot monitor the connection to the QDevice",
            ProfileChoice::reason);
    assertThat(withQuorum("device {; model: net; timeout: 100000; }", true))
        .returns(Profile.COMPATIBLE, ProfileChoice::profile)
        .returns("the QDevice's timeout is too long for a shorter lease", ProfileChoice::reason);
  }

  @Test
  void theMultiplexerAndNoWatchdogGiveNoPromise() {
    var behind = new ProfileChoice.Facts(Optional.empty(), THREE_NODES, true, false, true, true);
    assertThat(ProfileChoice.of(settings("fast"), behind).lease())
        .isEqualTo(Lease.behindMultiplexer());
    ProfileChoice without = ProfileChoice.of(settings("fast,watchdog=none"), PURE);
    assertThat(without.reason()).contains("watchdog is disabled");
    assertThat(without.promiseMs()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1000,12000,true", "3000,16000,true", "3000,16000,false", "6900,0,true"})
  void aLeaseBehindTheMultiplexerOutlastsTheFailureOfAnotherNode(
      long tokenMs, long deviceMs, boolean managersOurs) {
    var ring = new RingFacts(deviceMs > 0 ? Voting.FFSPLIT : Voting.MAJORITY, tokenMs, deviceMs);
    var facts =
        new ProfileChoice.Facts(Optional.of("pmxcfs"), ring, true, managersOurs, true, false);
    Lease lease = ProfileChoice.of(settings("guests-first=1"), facts).lease();
    long ageMs = lease.renewMs() + Math.max(deviceMs, 3 * tokenMs) + 3_000;
    assertThat(lease.mustStopGuests(ageMs)).isFalse();
    assertThat(lease.mayFeed(ageMs)).isTrue();
    assertThat(lease.fitsTheLock()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "1000,0,true",
    "1000,12000,true",
    "1000,21000,true",
    "1000,30000,false",
    "3000,0,false"
  })
  void proxmoxVeHostsStopGuestsFirstOnlyIfNoOtherNodeCanCauseThat(
      long tokenMs, long deviceMs, boolean guestsFirst) {
    var ring = new RingFacts(deviceMs > 0 ? Voting.FFSPLIT : Voting.MAJORITY, tokenMs, deviceMs);
    var facts = new ProfileChoice.Facts(Optional.of("pmxcfs"), ring, true, true, true, false);
    assertThat(ProfileChoice.of(settings("profile=auto"), facts).guestsFirst())
        .isEqualTo(guestsFirst);
  }

  @Test
  void aCompatibleLeaseWithASlowWatchdogOutlastsTheWaitForTheQDevice() {
    var ring = new RingFacts(Voting.FFSPLIT, 3_000, 16_000);
    var facts = new ProfileChoice.Facts(Optional.empty(), ring, false, false, true, true);
    Lease lease =
        ProfileChoice.of(settings("profile=compatible,watchdog-timeout=28"), facts).lease();
    assertThat(lease.mustStopGuests(lease.renewMs() + 16_000 + 3_000)).isFalse();
    assertThat(lease.fitsTheLock()).isTrue();
  }

  @Test
  void hostsThatKeepProxmoxVeAreFastWhenAllGaveTheirHaAway() {
    Optional<String> files = Optional.of("a node runs pmxcfs");
    var last =
        new ProfileChoice.Facts(
            files, new RingFacts(Voting.MAJORITY, 1_650, 0), true, true, true, true);
    ProfileChoice choice = ProfileChoice.of(ProfileSettings.DEFAULTS, last);
    assertThat(choice.profile()).isEqualTo(Profile.FAST);
    assertThat(choice.lease()).isEqualTo(Lease.behindMultiplexer());
    assertThat(choice.promiseMs()).as("their file system acknowledges nothing").isEmpty();
    assertThat(choice.guestsFirst()).isTrue();
    var slow = new ProfileChoice.Facts(files, THREE_NODES, true, true, true, true);
    assertThat(ProfileChoice.of(ProfileSettings.DEFAULTS, slow).guestsFirst())
        .as("the loss of another node would stop guests")
        .isFalse();
    assertThat(ProfileChoice.of(settings("compatible"), last).profile())
        .isEqualTo(Profile.COMPATIBLE);
    var both = new ProfileChoice.Facts(files, THREE_NODES, true, false, true, true);
    assertThat(ProfileChoice.of(ProfileSettings.DEFAULTS, both).profile())
        .isEqualTo(Profile.COMPATIBLE);
  }

  @Test
  void aRingThatReformsTooSlowlyHasTheLocksOnly() {
    var facts =
        new ProfileChoice.Facts(
            Optional.empty(), new RingFacts(Voting.MAJORITY, 40_000, 0), false, false, true, true);
    ProfileChoice choice = ProfileChoice.of(settings("fast"), facts);
    assertThat(choice.profile()).isEqualTo(Profile.COMPATIBLE);
    assertThat(choice.reason()).contains("token timeout is too long");
  }

  @Test
  void aSlowWatchdogAndALongLeaseHaveTheLocksOnly() {
    ProfileChoice choice =
        ProfileChoice.of(settings("lease=60,watchdog-timeout=28"), ordinary(false));
    assertThat(choice.profile()).isEqualTo(Profile.COMPATIBLE);
    assertThat(choice.reason())
        .isEqualTo("the sum of the options 'lease' and 'watchdog-timeout' is too large");
    assertThat(choice.lease().fitsTheLock()).isTrue();
  }

  @Test
  void aShorterBudgetRecoversSooner() {
    ProfileChoice choice = ProfileChoice.of(settings("fast,lease=10,watchdog-timeout=4"), PURE);
    assertThat(choice.lease().stopGuestsMs())
        .as("3 s to the next refresh, 3 tokens, 4 s for a write in flight")
        .isEqualTo(17_950);
    assertThat(choice.promiseMs()).hasValue(23_850);
  }

  @Test
  void whatIsWrongIsNamed() {
    assertThatThrownBy(() -> settings("profile=quick"))
        .hasMessage(
            "option 'profile' of 'ha' in quorate.cfg has the invalid value 'quick': use auto,"
                + " compatible or fast");
    assertThatThrownBy(() -> settings("lease=5")).hasMessageContaining("10 to 60 seconds");
    assertThatThrownBy(() -> settings("watchdog=/etc/passwd")).hasMessageContaining("below /dev");
    assertThatThrownBy(() -> settings("guests-first=perhaps")).hasMessageContaining("0 or 1");
    assertThat(settings("auto,unknown=1")).isEqualTo(ProfileSettings.DEFAULTS);
  }

  @Test
  void theRingsFactsAreReadFromCorosyncsConfiguration() {
    String conf =
        """
        totem {
          version: 2
          token: 1000
          token_coefficient: 100
          interface {
            linknumber: 0
          }
        }
        nodelist {
          node {
            name: node1
          }
          node {
            name: node2
          }
          node {
            name: node3
          }
          node {
            name: node4
          }
        }
        quorum {
          provider: corosync_votequorum
        }
        """;
    assertThat(RingFacts.of(conf)).isEqualTo(new RingFacts(Voting.MAJORITY, 1_200, 0));
    assertThat(RingFacts.of("")).isEqualTo(new RingFacts(Voting.MAJORITY, 3_000, 0));
  }

  @Property(tries = 300)
  void anyTextIsReadOrRefusedInOneSentence(@ForAll String text) {
    RingFacts.of(text);
    RingFacts.of("quorum {\n" + text + "\n}\ntotem {\ntoken: " + text);
    try {
      ProfileSettings.of(Map.of("profile", text, "lease", text));
      ProfileSettings.of(PropertyString.parse(text, "profile").asMap());
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).doesNotContain("\n");
    }
  }
}
