package org.quorate.api.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.AccessControl;
import org.quorate.access.realm.PasswordCheck;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.token.ApiTokens;
import org.quorate.access.users.UserEntry;
import org.quorate.api.access.TestAccess;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.restore.ConfigRestore;
import org.quorate.cluster.restore.RestoreSelection;
import org.quorate.cluster.restore.RestoredFile;
import org.quorate.cluster.restore.SavedFiles;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.UserId;
import org.quorate.tree.Tree;
import org.quorate.tree.restore.RestoreMode;

/** No restore brings back a credential that was revoked, and each repairs a file that was lost. */
class RevocationsTest {
  private static final UserId ANNA = UserId.parse("anna@pve");
  private static final UserId BERT = UserId.parse("bert@pam");
  private static final List<String> FILES =
      List.of("user.cfg", "priv/shadow.cfg", "priv/quorate-token.cfg", "priv/quorate-tfa.json");

  /** How the files come back. */
  enum Route {
    COPY,
    HISTORY,
    /** The present files were deleted by accident. */
    COPY_AFTER_A_LOSS,
    /** A node that keeps no list of revocations has made the change. */
    HISTORY_WITHOUT_THE_LIST
  }

  @TempDir private Path pve;
  @TempDir private Path copy;
  private Tree tree;
  private AccessControl access;
  private String token = "";
  private List<String> codes = List.of();

  @BeforeEach
  void save() throws IOException {
    tree = new Tree(pve, Tree.LIMIT);
    access = TestAccess.withoutLogins(tree, (_, edit) -> edit.call());
    access.users().create(ANNA, user -> user, List.of(), Optional.of("first password"));
    access.users().create(BERT, user -> user, List.of(), Optional.empty());
    token =
        "anna@pve!ci="
            + access.tokens().create(ANNA, "ci", one -> one, UserId.ROOT).secret().reveal();
    codes = access.factors().newCodes(ANNA);
    Files.createDirectory(copy.resolve("priv"));
    for (String file : FILES) {
      Files.copy(pve.resolve(file), copy.resolve(file));
    }
  }

  @AfterEach
  void close() {
    tree.close();
  }

  private void restore(Route route) throws IOException {
    ConfigRestore restore = LocalRestore.in(pve);
    if (route == Route.HISTORY_WITHOUT_THE_LIST) {
      Files.deleteIfExists(pve.resolve("priv/quorate-revocations"));
    }
    if (route == Route.COPY_AFTER_A_LOSS) {
      for (String file : FILES) {
        Files.delete(pve.resolve(file));
      }
    }
    if (route == Route.COPY || route == Route.COPY_AFTER_A_LOSS) {
      restore.runLogged(SavedFiles.read(copy), selection(List.of(), false), Progress.SILENT);
      return;
    }
    for (String file : FILES) {
      restore.runLogged(
          SavedFiles.of(file, Files.readAllBytes(copy.resolve(file))),
          selection(List.of(file), true),
          Progress.SILENT);
    }
  }

  private static RestoreSelection selection(List<String> paths, boolean undo) {
    return new RestoreSelection(
        paths, new RestoreMode(false, false, undo), false, Optional.empty(), Set.of());
  }

  private boolean works(String text) {
    return new ApiTokens(access.store(), () -> false).find(text).isPresent();
  }

  private boolean isPassword(String text) {
    return new PveRealm(access.store()).check("anna", text, "")
        instanceof PasswordCheck.Answer.Right;
  }

  private boolean isCode(String code) {
    return access.factors().accepts(ANNA, "recovery:" + code, Map.of());
  }

  @Test
  void lostFilesComeBackWhole() throws IOException {
    restore(Route.COPY_AFTER_A_LOSS);
    FILES.forEach(file -> assertThat(pve.resolve(file)).hasSameBinaryContentAs(copy.resolve(file)));
    Files.delete(pve.resolve("user.cfg"));
    restore(Route.HISTORY);
    assertThat(works(token)).isTrue();
    assertThat(access.store().active(BERT)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aRemovedTokenStaysRemoved(Route route) throws IOException {
    access.tokens().delete(ANNA, "ci");
    restore(route);
    assertThat(works(token)).isFalse();
    assertThat(access.store().file().tokensOf(ANNA)).isEmpty();
    assertThat(isPassword("first password")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRenewedCaIsStillTheSameClusterAndANewOneIsNot(boolean renewed, @TempDir Path rebuilt)
      throws IOException {
    NodeName node = new NodeName("node1");
    ClusterKeys keys = new ClusterKeys(pve);
    var _ = keys.ensure(node, List.of(), Instant.now());
    if (!renewed) {
      var _ = new ClusterKeys(rebuilt).ensure(node, List.of(), Instant.now());
    }
    Files.copy(
        new ClusterKeys(renewed ? pve : rebuilt).caCertificate(), copy.resolve("pve-root-ca.pem"));
    access.tokens().delete(ANNA, "ci");
    Files.delete(pve.resolve("priv/quorate-revocations")); // 0.4.0 kept none
    keys.announceCa(Instant.now());
    keys.switchCa();
    keys.retireCa();
    restore(Route.COPY);
    assertThat(works(token)).isEqualTo(!renewed);
  }

  @ParameterizedTest
  @EnumSource
  void replacedSecretsStayReplaced(Route route) throws Exception {
    String next = "anna@pve!ci=" + access.tokens().regenerate(ANNA.withToken("ci")).reveal();
    access.users().setPassword(ANNA, "second password", () -> {});
    restore(route);
    assertThat(List.of(works(token), isPassword("first password"))).containsOnly(false);
    assertThat(List.of(works(next), isPassword("second password")))
        .containsOnly(route != Route.COPY_AFTER_A_LOSS);
  }

  @ParameterizedTest
  @EnumSource
  void removedUsersComeBackDisabledAndWithoutCredentials(Route route) throws IOException {
    access.users().delete(ANNA);
    access.users().delete(BERT);
    restore(route);
    assertThat(List.of(ANNA, BERT))
        .allSatisfy(
            user -> assertThat(access.store().file().requireUser(user).enabled()).isFalse());
    assertThat(List.of(works(token), isPassword("first password"), isCode(codes.getFirst())))
        .containsOnly(false);
  }

  @ParameterizedTest
  @EnumSource
  void aDisabledUserStaysDisabled(Route route) throws IOException {
    access.users().update(BERT, _ -> UserEntry.User.of(BERT, false), Optional.empty(), false);
    restore(route);
    assertThat(access.store().active(BERT)).isFalse();
    assertThat(access.store().active(ANNA)).isTrue();
  }

  @Test
  void aUserWhoWasEnabledAgainIsRestoredEnabled() throws IOException {
    access.users().update(BERT, _ -> UserEntry.User.of(BERT, false), Optional.empty(), false);
    access.users().update(BERT, _ -> UserEntry.User.of(BERT, true), Optional.empty(), false);
    restore(Route.COPY_AFTER_A_LOSS);
    assertThat(access.store().active(BERT)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aUsedRecoveryKeyStaysUsed(Route route) throws IOException {
    assertThat(isCode(codes.getFirst())).isTrue();
    restore(route);
    assertThat(isCode(codes.getFirst())).isFalse();
    assertThat(isCode(codes.getLast())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"priv/pve-root-ca.key", "authkey.pub.old", "priv/authorized_keys"})
  void theHistoryRestoresAReplacedKeyOnlyByForce(String path) throws IOException {
    Files.writeString(pve.resolve(path), "new");
    assertThat(
            LocalRestore.in(pve)
                .run(
                    SavedFiles.of(path, "old".getBytes(UTF_8)),
                    selection(List.of(path), true),
                    _ -> {}))
        .extracting(RestoredFile::action)
        .containsExactly(RestoredFile.SKIP);
    assertThat(pve.resolve(path)).hasContent("new");
  }

  @Test
  void aReplacedCustomKeyIsRestoredOnlyByName() throws IOException {
    for (Path root : List.of(pve, copy)) {
      Files.writeString(
          Files.createDirectories(root.resolve("nodes/node1")).resolve("pveproxy-ssl.key"),
          root.toString());
    }
    restore(Route.COPY);
    assertThat(pve.resolve("nodes/node1/pveproxy-ssl.key")).hasContent(pve.toString());
  }
}
