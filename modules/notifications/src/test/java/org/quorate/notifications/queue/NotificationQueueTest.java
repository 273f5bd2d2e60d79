package org.quorate.notifications.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.notifications.Fixture.event;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Fixture;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.WebReceiver;
import org.quorate.notifications.config.NotificationConfig;
import org.quorate.notifications.send.TargetSender;
import org.quorate.tree.FileLock;

/** Three nodes share a queue; each target gets each notification despite failures. */
class NotificationQueueTest implements NotificationQueue.Membership {
  private static final List<NodeName> NODES =
      Stream.of("node1", "node2", "node3").map(NodeName::new).toList();
  @TempDir Path dir;
  private Fixture site;
  private WebReceiver web;
  private final List<NotificationQueue> queues = new ArrayList<>();
  private final List<String> clusterLog = new ArrayList<>();
  private volatile List<NodeName> senders = NODES;
  private volatile boolean writable = true;
  private volatile boolean clockAgrees = true;
  private Instant now = Fixture.NOW;

  @Override
  public List<NodeName> senders() {
    return senders;
  }

  @Override
  public void log(Severity severity, String line) {
    clusterLog.add(line);
  }

  @Override
  public boolean clockAgrees() {
    return clockAgrees;
  }

  @BeforeEach
  void start() throws IOException {
    site = new Fixture(dir.resolve("pve"));
    web = new WebReceiver();
    configure(web.address());
    NODES.forEach(node -> queues.add(queue(node)));
  }

  private void configure(String addressOfA) throws IOException {
    String hook = "webhook: %1$s\n\tmethod post\n\turl http://%2$s/%1$s/{{title}}?s3cret\n\n";
    site.write(
        NotificationConfig.FILE,
        hook.formatted("a", addressOfA)
            + hook.formatted("b", web.address())
            + "matcher: m\n\ttarget a\n\ttarget b\n");
  }

  private NotificationQueue queue(NodeName node) {
    FileLock lock =
        (_, edit) -> {
          if (!writable) {
            throw new IOException("no quorum");
          }
          edit.call();
        };
    return new NotificationQueue(
        node,
        site.tree,
        lock,
        dir.resolve(node.value()),
        this,
        new TargetSender(node, site.tree, _ -> Optional.empty(), dir.resolve("sendmail")),
        () -> now);
  }

  @AfterEach
  void stop() {
    web.close();
    site.close();
  }

  /** Lets time pass, then runs the jobs of every node once. */
  private void after(int seconds) throws Exception {
    now = now.plusSeconds(seconds);
    for (NotificationQueue queue : queues) {
      queue.handOver();
    }
    for (NotificationQueue queue : queues) {
      queue.deliver();
    }
  }

  private List<String> requests() {
    return web.requests.stream().map(request -> request.uri().replace("?s3cret", "")).toList();
  }

  @Test
  void anEventThatEveryNodeReportsIsDeliveredOnce() throws Exception {
    for (int round = 0; round < 2; round++) {
      queues.forEach(queue ->
          queue.post(event("x", "").withData(Map.of("size", 1L, "rows", List.of(List.of("a"))))));
      after(10);
    }
    assertThat(requests()).containsExactly("/a/x", "/b/x");
    assertThat(clusterLog).containsExactly("x");
    assertThat(queues.getFirst().pending()).isEmpty();
  }

  @Test
  void onlyTheFailedTargetIsRetriedAndNoLogShowsItsUrl() throws Exception {
    web.status = request -> request.uri().startsWith("/a") ? 500 : 200;
    queues.getLast().post(event("x", ""));
    PrintStream original = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      after(0);
    } finally {
      System.setErr(original);
    }
    assertThat(log.toString(UTF_8)).contains("HTTP status 500").doesNotContain("s3cret");
    after(4);
    assertThat(requests()).containsExactly("/a/x", "/b/x");
    after(1);
    assertThat(queues.getFirst().pending()).extracting(Delivery::sender).containsExactly("node2");
    web.status = _ -> 200;
    after(10);
    assertThat(requests()).containsExactly("/a/x", "/b/x", "/a/x", "/a/x");
    assertThat(queues.getFirst().pending()).isEmpty();
  }

  @Test
  void anotherNodeTakesOverFromALostSender() throws Exception {
    queues.getFirst().postShared(event("x", ""));
    web.status =
        request -> {
          writable = request.uri().startsWith("/a");
          return writable ? 200 : 500;
        };
    assertThatThrownBy(queues.removeFirst()::deliver).isInstanceOf(Refused.class);
    web.status = _ -> 200;
    writable = true;
    after(10);
    assertThat(requests()).containsExactly("/a/x", "/b/x");
    senders = NODES.subList(1, 3);
    after(0);
    assertThat(requests()).containsExactly("/a/x", "/b/x", "/b/x");
    assertThat(queues.getFirst().pending()).isEmpty();
  }

  @Test
  void aNodeWithoutQuorumSendsItselfAlsoAfterARestart() throws Exception {
    senders = List.of();
    writable = false;
    web.status = request -> request.uri().startsWith("/a") ? 500 : 200;
    queues.getFirst().post(event("x", ""));
    after(0);
    web.status = _ -> 200;
    queues.set(0, queue(Fixture.NODE));
    after(5);
    assertThat(requests()).containsExactly("/a/x", "/b/x", "/a/x");
    assertThat(clusterLog).containsExactly("x");
    assertThat(dir.resolve("node1")).isEmptyDirectory();
  }

  @Test
  void aNotificationWaitsWhileTheConfigurationIsNotMounted() throws Exception {
    senders = List.of();
    site.tree.remove(NotificationConfig.FILE);
    queues.getFirst().post(event("x", ""));
    after(0);
    after(5);
    configure(web.address());
    after(10);
    assertThat(requests()).containsExactly("/a/x", "/b/x");
    assertThat(clusterLog).containsExactly("x");
  }

  @Test
  void aBacklogCostsOneAttemptPerPassAndARefusedMessageBlocksNoOther() throws Exception {
    senders = List.of(Fixture.NODE);
    web.status = request -> request.uri().startsWith("/a") ? 500 : 200;
    for (int number = 0; number < 5; number++) {
      queues.getFirst().post(event("x" + number, ""));
    }
    for (int pass = 0; pass < 5; pass++) {
      web.requests.clear();
      after(300);
      assertThat(requests()).filteredOn(uri -> uri.startsWith("/a")).hasSize(1);
    }
    String refused = requests().getFirst();
    web.status = request -> request.uri().startsWith(refused) ? 400 : 200;
    after(300);
    after(3);
    assertThat(queues.getFirst().pending()).hasSize(1);
    after(86_400);
    assertThat(queues.getFirst().pending()).as("a step of the clock drops nothing").hasSize(1);
    clockAgrees = false;
    for (int pause = 0; pause < 288; pause++) {
      after(300);
    }
    assertThat(queues.getFirst().pending()).as("nor does a clock that disagrees").hasSize(1);
    clockAgrees = true;
    after(300);
    assertThat(queues.getFirst().pending()).isEmpty();
    assertThat(clusterLog.getLast()).contains("could not be sent to a within a day");
  }

  @Test
  void aTargetWithAnInvalidUrlWaitsForItsCorrection() throws Exception {
    configure("127.0.0.1:99999");
    queues.getFirst().post(event("x", ""));
    after(0);
    configure(web.address());
    after(5);
    assertThat(requests()).containsExactly("/b/x", "/a/x");
  }

  @Test
  void damagedEntriesAreDropped() throws Exception {
    List<String> texts =
        List.of(
            "",
            "null",
            "{",
            "{}",
            "{\"delivered\":[],\"errors\":{},\"attempts\":0,\"sender\":\"\",\"sending\":false,\"changedMs\":0}");
    for (int number = 0; number < texts.size(); number++) {
      site.write("priv/notification-queue/" + number + ".json", texts.get(number));
    }
    queues.getFirst().post(event("x", ""));
    after(0);
    assertThat(requests()).hasSize(2);
    assertThat(site.tree.list("priv/notification-queue")).containsExactly("finished");
  }

  @Test
  void aFullQueueDropsTheLeastSevere() throws Exception {
    NotificationQueue queue = queues.getFirst();
    queue.postShared(
        Notification.of(
            "i", now.plusSeconds(1), Severity.INFO, EventType.VZDUMP, Fixture.NODE, "i", ""));
    for (int number = 0; number < SharedQueue.PENDING_MAX; number++) {
      queue.postShared(event("x" + number, ""));
    }
    assertThat(queue.pending())
        .hasSize(SharedQueue.PENDING_MAX)
        .allMatch(one -> one.notification().severity() == Severity.ERROR);
  }

  @Test
  void aRecoveryWaitsForItsFailureOnlyAtTheTargetThatLacksIt() throws Exception {
    web.status = request -> request.uri().startsWith("/a/failed") ? 500 : 200;
    queues.getFirst().postShared(event("failed", "").correlated("one", 1));
    after(0);
    queues.getFirst().postShared(event("back", "").correlated("one", 2));
    after(1);
    assertThat(requests()).containsExactly("/a/failed", "/b/failed", "/b/back");
    web.status = _ -> 200;
    after(10);
    assertThat(requests()).hasSize(5).endsWith("/a/failed", "/a/back");
    assertThat(queues.getFirst().pending()).isEmpty();
  }

  @Test
  void theReturnOfQuorumDoesNotOvertakeItsLoss() throws Exception {
    senders = List.of();
    web.status = _ -> 500;
    queues.getFirst().post(event("lost", "").correlated("one", 1));
    after(0);
    web.requests.clear();
    senders = NODES;
    web.status = _ -> 200;
    queues.getFirst().post(event("back", "").correlated("one", 2));
    after(1);
    after(10);
    assertThat(requests()).containsExactly("/a/lost", "/b/lost", "/a/back", "/b/back");
    assertThat(clusterLog).containsExactly("lost", "back");
  }

  @Test
  void aWebhookRecognizesARepetitionAndItsIncident() throws Exception {
    site.write(
        NotificationConfig.FILE,
        "webhook: a\n\tmethod post\n\turl http://%s/{{id}}/{{correlation-id}}/{{sequence}}\n\n"
                .formatted(web.address())
            + "matcher: m\n\ttarget a\n");
    web.status = _ -> 500;
    Notification back = event("back", "").correlated("incident-7", 2);
    queues.getFirst().postShared(back);
    after(0);
    after(5);
    assertThat(requests()).hasSize(2).containsOnly("/" + back.id() + "/incident-7/2");
  }

  @Test
  void aRejectedWarningDoesNotHoldBackItsError() throws Exception {
    web.status = request -> request.uri().startsWith("/a/low") ? 400 : 200;
    queues.getFirst().postShared(event("low", "").correlated("one", 1));
    queues.getFirst().postShared(event("full", "").correlated("one", 2));
    after(0);
    assertThat(requests()).doesNotContain("/a/full");
    for (int round = 0; round < 5; round++) {
      after(120);
    }
    assertThat(requests()).containsOnlyOnce("/a/full");
  }
}
