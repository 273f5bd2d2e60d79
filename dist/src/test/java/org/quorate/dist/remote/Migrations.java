package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.linux.process.Program;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;

/** What the tests of remote migrations observe of a site, and their faults at a phase. */
final class Migrations {
  private Migrations() {}

  /** The phases of the migrations in the site's journal. */
  static List<String> phases(Site site) {
    try (Journal journal = journal(site)) {
      return Stream.concat(
              journal.list(RemoteMigrationRecords.OUTGOING).stream(),
              journal.list(RemoteMigrationRecords.INCOMING).stream())
          .map(Operation::phase)
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /**
   * Cuts the link instead of carrying the first data for which the condition holds. West cannot
   * call east from now on, because its exchange of claims might tell east the outcome.
   */
  static void cutWhen(TwoClusters clusters, Callable<Boolean> condition) {
    clusters.east().link().cut();
    clusters.west().link().cutWhen(condition);
  }

  /**
   * Whether the site has a migration in that phase, as a condition of {@link #cutWhen}. It holds
   * the link's data back while the site accepts a guest, so that east's own exchange of claims
   * cannot learn of the acceptance before the guest has arrived.
   */
  static boolean reaches(Site site, String phase) {
    if (isAccepting(site)) {
      await().until(() -> !isAccepting(site));
    }
    return phases(site).contains(phase);
  }

  private static boolean isAccepting(Site site) {
    List<String> phases = phases(site);
    return phases.contains(RemoteMigrationRecords.ACCEPTING)
        || phases.contains(RemoteMigrationRecords.STARTING);
  }

  private static Journal journal(Site site) throws IOException {
    return Journal.ofNode(
        site.directory().resolve("state"), site.directory().resolve("run"), (_, _) -> {});
  }

  /** Boots the target as if it had failed before its record left that phase. */
  static void bootIn(Site target, String phase) throws IOException {
    target.stop();
    try (Journal journal = journal(target)) {
      journal.write(journal.list(RemoteMigrationRecords.INCOMING).getFirst().inPhase(phase));
    }
    Files.delete(target.directory().resolve("run/quorate/claims-witness"));
    target.start();
  }

  /** Waits until neither side has a record, and checks that no claim is left. */
  static void awaitEnd(TwoClusters clusters) throws IOException {
    await().until(() -> phases(clusters.east()).isEmpty() && phases(clusters.west()).isEmpty());
    for (Site site : List.of(clusters.east(), clusters.west())) {
      assertThat(site.call("GET", "/cluster/remote-guests", Map.of()).get("data")).isEmpty();
    }
  }

  /** Waits until the site has neither a configuration nor a volume with that ID. */
  static void awaitAbsent(Site site, int vmid) {
    await()
        .untilAsserted(() -> {
          assertThat(site.run("pvesm list local")).doesNotContain("-" + vmid + "-");
          assertThat(site.run("qm list") + site.run("pct list"))
              .doesNotContainPattern("(?m)^ *" + vmid + " ");
        });
  }

  static String program(String... argv) throws IOException, InterruptedException {
    Program.Result result = Program.run(List.of(argv), Duration.ofMinutes(2));
    assertThat(result.exitCode())
        .as("%s: %s%s", List.of(argv), result.output(), result.errors())
        .isZero();
    return result.output();
  }
}
