package org.quorate.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.account.RemovedUsers;
import org.quorate.access.account.UserEditor;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.tfa.Totp;
import org.quorate.model.UserId;
import org.quorate.tree.Tree;

/** What was recorded by a wrong clock locks nobody out, and admits nobody, once it is corrected. */
class WrongClockTest {
  private static final UserId ANNA = UserId.parse("anna@pve");
  private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);
  @TempDir private Path directory;
  private Instant now = NOON;
  private Tree tree;
  private AccessStore store;
  private UserEditor users;

  @BeforeEach
  void open() {
    tree = new Tree(directory, Tree.LIMIT);
    store = new AccessStore(tree, (_, edit) -> edit.call(), () -> now);
    users = new UserEditor(store, new RealmFile(store), new PveRealm(store));
    create();
  }

  @AfterEach
  void close() {
    tree.close();
  }

  private void create() {
    users.create(ANNA, user -> user, List.of(), Optional.empty());
  }

  @Test
  void aLockoutLastsAnHour() {
    SecondFactors factors = new SecondFactors(store, () -> now);
    now = NOON.plus(YEAR);
    for (int attempt = 0; attempt < 8; attempt++) {
      assertThat(factors.accepts(ANNA, "totp:000000", Map.of())).isFalse();
    }
    now = NOON;
    assertThat(factors.lockedUntil(ANNA)).isEqualTo(NOON.getEpochSecond() + 3600);
    now = NOON.plusSeconds(3601);
    assertThat(factors.lockedUntil(ANNA)).isZero();
  }

  @Test
  void aTotpCodeOfTheFutureDoesNotUseUpThePresentOnes() {
    Totp totp = Totp.parse("otpauth://totp/a?secret=" + "A".repeat(16));
    long step = NOON.getEpochSecond() / 30;
    assertThat(totp.step(totp.code(step), NOON.getEpochSecond(), step + 1)).isEmpty();
    assertThat(totp.step(totp.code(step), NOON.getEpochSecond(), step + 100_000)).hasValue(step);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void theTicketsOfARemovedUserEndWhenTheNameIsUsedAgain(int years) {
    now = NOON.plus(YEAR.multipliedBy(years));
    users.delete(ANNA);
    now = NOON;
    create();
    assertThat(RemovedUsers.ticketsValidFrom(store, ANNA)).isEqualTo(NOON.getEpochSecond() + 1);
  }

  @Test
  void aClockThatIsAheadForgetsNoRemoval() {
    users.delete(ANNA);
    now = NOON.plus(YEAR);
    RemovedUsers.revokeCredentials(store, List.of(UserId.parse("bert@pve")));
    now = NOON;
    assertThat(RemovedUsers.ticketsValidFrom(store, ANNA)).isEqualTo(NOON.getEpochSecond() + 1);
  }
}
