package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/** The claims of two whole daemons, through their commands. */
@Tag(Suite.SLOW)
class RemoteGuestsTest {
  @Test
  void aClusterReturnsAfterAFailover(@TempDir Path directory) throws Exception {
    try (TwoClusters clusters = TwoClusters.paired(directory)) {
      Site east = clusters.east();
      Site west = clusters.west();
      east.run("qm create 100 --memory 16");
      claim(east, "vmid=100,role=owner,generation=1,remote=west");
      claim(west, "vmid=100,role=owner,generation=3,remote=east,conflicts=1");
      clusters.cut();
      east.restart();

      assertThat(east.refusal("qm start 100 --skiplock")).contains("remote start-guests west");
      assertThat(east.json("pvesh get /nodes/east1/qemu/100/start-check").toString())
          .contains("\"kind\":\"claim\"");
      assertThat(east.refusal("quorate remote remove west")).contains("remote abandon west");
      assertThat(east.refusal("quorate remote start-guests wset")).contains("wset");
      east.run("quorate remote set west --if-unreachable start --unreachable-delay 0");
      await().until(() -> status(east).path("state").asString().equals("unconfirmed"));
      assertThat(east.run("quorate remote start-guests west")).contains("No guest waits");

      clusters.heal();
      await().until(() -> status(east).path("state").asString().equals("superseded"));
      assertThat(status(east).path("both-ran").asInt()).isEqualTo(1);
      assertThat(east.run("quorate remote guests")).contains("superseded", "old disks are kept");
      assertThat(east.refusal("qm start 100")).contains("taken over by remote 'west'");
      await().until(() -> east.attempt("quorate doctor").toString().contains("ran both here and"));
      assertThat(east.attempt("quorate doctor").toString()).contains("The remote owns the guest");
      assertThat(east.run("pvenode startall --force")).contains("VM 100: not started");
      assertThat(east.json("pvesh get /nodes/east1/remote-guests/witness").path("witness").asInt())
          .isEqualTo(1);

      east.run("quorate remote resolve 100 --keep there");
      assertThat(status(east).path("both-ran").asInt()).isZero();
      east.run("qm destroy 100");
      assertThat(east.json("quorate remote guests")).isEmpty();
      assertThat(west.run("quorate remote abandon east")).contains("100");

      east.run("qm create 100 --memory 16");
      east.run("qm create 101 --memory 16");
      claim(east, "damaged");
      Files.writeString(
          east.etcPve().resolve("remote-replication.cfg"),
          "job: both\n\tremote west\n\tguests 100,101\n\tdisable 1\n");
      assertThat(east.json("quorate remote jobs").findValuesAsString("guest"))
          .as("an unreadable claim affects only its guest")
          .containsExactly("101");
    }
  }

  private static void claim(Site site, String fields) throws IOException {
    Path claims = Files.createDirectories(site.etcPve().resolve("remote-guests"));
    Files.writeString(claims.resolve("100"), "0123456789abcdef," + fields + "\n");
  }

  private static JsonNode status(Site site) throws IOException {
    return site.json("quorate remote guests").path(0);
  }
}
