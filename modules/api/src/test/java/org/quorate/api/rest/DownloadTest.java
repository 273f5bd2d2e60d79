package org.quorate.api.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Call;
import org.quorate.api.DownloadAnswer;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.datastore.BackupContentMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.boottest.BootTests;
import org.quorate.backup.filerestore.BackupBrowser;
import org.quorate.backup.scratch.ScratchSpace;
import org.quorate.datastore.Datastore;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;

/** A download is complete or visibly broken, also through another node. */
class DownloadTest {
  @TempDir private static Path directory;
  private static TestNode one;
  private static TestNode two;
  private static Accounts accounts;
  private static String ticket;

  /** Lets a body of the kind "waits" end. */
  private static final Semaphore RECEIVED = new Semaphore(0);

  @BeforeAll
  static void start() throws IOException {
    Path pve = directory.resolve("pve");
    MethodSet files =
        () ->
            List.of(
                new Method(
                    Verb.GET,
                    "/nodes/{node}/file/{size}/{kind}",
                    "A file.",
                    Parameters.builder().build(),
                    Permission.rootOnly(),
                    DownloadTest::file));
    GuestSettings settings = GuestSettings.of(new NodeName("one"), pve, directory.resolve("run"));
    Storages storages = new Storages(pve.resolve("storage.cfg"), settings.node());
    ScratchSpace scratch = new ScratchSpace(settings);
    one =
        new TestNode(
            "one",
            pve,
            directory,
            files,
            new BackupContentMethods(
                storages,
                new BackupBrowser(settings, storages, scratch),
                new BootTests(
                    settings,
                    storages,
                    GuestModulesWiring.unguarded(
                            settings, storages, ClusterPeers.ALONE, Quorum.of(() -> true))
                        .vms
                        .configuration
                        .launchPlanner
                        .names(),
                    scratch,
                    InstantSource.system())));
    two = new TestNode("two", pve, directory, files);
    one.peers.put(two.name, two.address());
    accounts = new Accounts(one, pve);
    ticket = String.valueOf(Accounts.ok(accounts.login("root@pam")).get("ticket"));
  }

  @AfterAll
  static void stop() {
    one.close();
    two.close();
  }

  private static DownloadAnswer file(Call call) {
    int size = Integer.parseInt(call.path("size"));
    String kind = call.path("kind");
    return new DownloadAnswer(
        "é \"\r\n",
        "application/zip",
        kind.contains("sized") ? OptionalLong.of(size) : OptionalLong.empty(),
        out -> {
          if (Thread.currentThread().isVirtual()) {
            throw new IOException("a hung datastore would occupy a carrier");
          }
          out.write(content(size));
          if (kind.contains("waits")) {
            RECEIVED.acquire();
          }
          if (kind.contains("fails")) {
            throw new IOException("a chunk is missing");
          }
        });
  }

  private static byte[] content(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private static HttpResponse<InputStream> get(String node, int size, String kind)
      throws Exception {
    URI uri =
        URI.create(
            "https://127.0.0.1:%d/api2/json/nodes/%s/file/%d/%s"
                .formatted(one.port(), node, size, kind));
    return HttpClient.newBuilder()
        .sslContext(one.tls.asking(one.name))
        .build()
        .send(
            HttpRequest.newBuilder(uri).header("Cookie", "PVEAuthCookie=" + ticket).build(),
            HttpResponse.BodyHandlers.ofInputStream());
  }

  @ParameterizedTest
  @CsvSource({"one,sized", "one,chunked", "two,sized", "two,chunked"})
  void itArrivesWhileItIsWritten(String node, String kind) throws Exception {
    for (int size : new int[] {0, 1, 65536, 1_000_000}) {
      HttpResponse<InputStream> reply = get(node, size, kind);
      assertThat(reply.body().readAllBytes()).isEqualTo(content(size));
      assertThat(reply.headers().firstValue("Content-Disposition").flatMap(DownloadAnswer::nameIn))
          .contains("é \"\r\n");
    }
    InputStream unfinished = get(node, 1_000_000, kind + "-waits").body();
    unfinished.skipNBytes(500_000);
    RECEIVED.release();
    assertThat(unfinished.readAllBytes()).hasSize(500_000);
  }

  @ParameterizedTest
  @CsvSource({"one,sized", "one,chunked", "two,sized", "two,chunked"})
  void aFailureIsAnErrorOrBreaksTheConnection(String node, String kind) throws Exception {
    HttpResponse<InputStream> early = get(node, 100, kind + "-fails");
    assertThat(early.statusCode()).isEqualTo(500);
    assertThat(early.body()).asString(UTF_8).contains("a chunk is missing");

    InputStream late = get(node, 1 << 20, kind + "-waits-fails").body();
    RECEIVED.release();
    assertThatThrownBy(late::readAllBytes).isInstanceOf(IOException.class);
  }

  @Test
  void aBackupsContentNeedsThePermissionToRestoreIt() throws IOException {
    Datastore.create(Files.createDirectory(directory.resolve("ds")));
    accounts.write("storage.cfg", "datastore: ds\n\tpath " + directory + "/ds\n");
    accounts.create("anna@pve");
    accounts.onHost(
        Verb.PUT,
        "/access/acl",
        "path",
        "/storage/ds",
        "users",
        "anna@pve",
        "roles",
        "PVEDatastoreUser");
    accounts.onHost(
        Verb.PUT, "/access/acl", "path", "/vms/100", "users", "anna@pve", "roles", "PVEVMUser");
    RawHttps anna = accounts.session("anna@pve");
    String storage = "/api2/json/nodes/one/storage/ds/";
    Map.of(
            "backup/vm/100",
            "does not exist",
            "backup/vm/101",
            "VM.Backup",
            "backup/host/c",
            "Permission check failed",
            "other:backup/vm/100",
            "not a backup on this storage")
        .forEach((group, answer) -> {
          String volume = "volume=" + group + "/2026-01-01T00:00:00Z";
          assertThat(
                  List.of(
                      anna.get(storage + "file-restore/list?filepath=/&" + volume),
                      anna.get(storage + "file-restore/download?filepath=/&" + volume),
                      anna.send("POST", storage + "boot-test", volume)))
              .allSatisfy(reply -> assertThat(reply.body()).contains(answer));
        });
  }
}
