package org.quorate.clusterfs.socket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.tree.batch.BatchResult.Outcome.DONE;
import static org.quorate.tree.batch.BatchResult.Outcome.NOT_DONE;
import static org.quorate.tree.batch.BatchResult.Outcome.UNKNOWN;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.model.InvalidInput;
import org.quorate.model.UserId;
import org.quorate.testing.Patience;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.Batch;
import org.quorate.tree.LockHolding;
import org.quorate.tree.LockRelease;
import org.quorate.tree.ReplicatedFiles;
import org.quorate.tree.batch.BatchFormat;
import org.quorate.tree.batch.BatchRequest;
import org.quorate.tree.batch.BatchResponse;
import org.quorate.tree.batch.BatchResult;
import org.quorate.tree.batch.BatchSocket;
import org.quorate.tree.batch.BatchStep;
import org.quorate.tree.batch.LockLost;
import org.quorate.tree.batch.Steps;

/** A client's batches reach the daemon's socket, or else plain files. */
class BatchSocketTest {
  private static final Batch THREE = new Batch().replace("a", "1").move("a", "b").remove("c");
  private static final String LOCK = "priv/lock/l";

  @TempDir Path dir;
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final LockHolding holding =
      new LockHolding(
          LOCK,
          new LockHolding.Holder() {
            @Override
            public void checked() {
              told.add("checked");
            }

            @Override
            public void beforeUnchecked() {
              told.add("unchecked");
            }
          });
  private final List<BatchRequest> received = new CopyOnWriteArrayList<>();
  private volatile NodeBatches daemon =
      request -> new BatchResponse(request.steps().list().size(), 0);
  private Path root;
  private Path path;
  private ClusterFsSocket socket;
  private BatchSocket client;
  private ReplicatedFiles files;

  @BeforeEach
  void start() throws IOException {
    root = Files.createDirectories(dir.resolve("pve"));
    path = dir.resolve("clusterfs.sock");
    listen();
    client = new BatchSocket(root, path);
    files = ReplicatedFiles.at(root, client);
  }

  private void listen() throws IOException {
    ClusterFsSocketTest stubs = new ClusterFsSocketTest();
    socket =
        ClusterFsSocket.listen(
            path,
            stubs.node,
            stubs.records,
            stubs.announcements,
            request -> {
              received.add(request);
              return daemon.apply(request);
            });
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    socket.close();
  }

  private static List<BatchResult.Outcome> outcomes(BatchResult result) {
    return IntStream.range(0, THREE.size()).mapToObj(result::outcome).toList();
  }

  @Test
  void aBatchIsOneRequestWithItsAuthor() {
    new ClusterFsClient(path, Patience.LIMIT)
        .onBehalf(
            UserId.parse("ann@pve"), () -> assertThat(files.attempt(THREE).failure()).isEmpty());
    assertThat(received).hasSize(1);
    assertThat(received.getFirst().user()).isEqualTo("ann@pve");
    assertThat(received.getFirst().steps().list())
        .hasSize(3)
        .contains(new BatchStep.Move("a", "b"));
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void aRefusalNamesItsChangeAndAnUnknownOutcomeCoversAll() {
    daemon = _ -> new BatchResponse(1, Errno.EEXIST.number());
    assertThat(outcomes(files.attempt(THREE))).containsExactly(DONE, NOT_DONE, NOT_DONE);
    assertThatThrownBy(() -> files.apply(THREE)).isInstanceOf(FileAlreadyExistsException.class);
    daemon = _ -> new BatchResponse(0, Errno.EIO.number());
    assertThat(outcomes(files.attempt(THREE))).containsOnly(UNKNOWN);
    assertThat(received).hasSize(3);
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void largeBatchesAreSplitAndALargeFileGoesThroughTheMount() throws IOException {
    Batch batch = new Batch();
    IntStream.range(0, BatchFormat.STEPS_MAX + 1)
        .forEach(i -> batch.replace("f" + i, new byte[999]));
    files.apply(batch.replace("large", new byte[1 << 20]).remove("last"));
    assertThat(received).extracting(one -> one.steps().list().size()).containsExactly(256, 1, 1);
    assertThat(root.resolve("large")).hasSize(1 << 20);
  }

  @Test
  void everyPartOfABatchDependsOnTheLockThatItsThreadHolds() {
    Batch batch = new Batch();
    IntStream.range(0, BatchFormat.STEPS_MAX + 1).forEach(i -> batch.remove("f" + i));
    daemon =
        request ->
            received.size() == 1
                ? new BatchResponse(request.steps().list().size(), 0)
                : new BatchResponse(0, Errno.ESTALE.number());
    holding.run(() -> {
      BatchResult result = files.attempt(batch);
      assertThat(result.done()).isEqualTo(BatchFormat.STEPS_MAX);
      assertThat(result.unknown()).isZero();
      assertThat(result.failure()).containsInstanceOf(LockLost.class);
    });
    assertThat(received).hasSize(2).allMatch(part -> part.steps().lock().equals(Optional.of(LOCK)));
    assertThat(told).containsExactly("checked");
  }

  @Test
  void theHolderLearnsFirstThatItsLockIsNotChecked() throws IOException {
    daemon =
        request -> {
          told.add(request.steps().lock().isPresent() ? "declined" : "applied");
          return request.steps().lock().isPresent()
              ? BatchResponse.DECLINED
              : new BatchResponse(request.steps().list().size(), 0);
        };
    holding.run(() -> files.apply(THREE));
    assertThat(told).containsExactly("declined", "unchecked", "applied");
    told.clear();
    holding.run(() -> files.apply(new Batch().replace("large", new byte[1 << 20])));
    assertThat(told).containsExactly("unchecked");
  }

  @Test
  void aHolderCanPreventAChangeWithoutTheCheck() {
    daemon = _ -> BatchResponse.DECLINED;
    LockHolding.Holder unarmed =
        new LockHolding.Holder() {
          @Override
          public void beforeUnchecked() throws IOException {
            throw new IOException("no watchdog");
          }
        };
    new LockHolding(LOCK, unarmed)
        .run(() -> assertThat(outcomes(files.attempt(THREE))).containsOnly(NOT_DONE));
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void aLateReleaseLeavesTheNextHoldersLock() throws IOException {
    Files.createDirectories(root.resolve(LOCK));
    daemon = _ -> new BatchResponse(0, Errno.ESTALE.number());
    LockRelease.of(LOCK, files::apply);
    assertThat(received)
        .extracting(BatchRequest::steps)
        .containsExactly(new Steps(Optional.of(LOCK), List.of(new BatchStep.Remove(LOCK))));
    assertThat(root.resolve(LOCK)).exists();
  }

  @Test
  void aDaemonOf030GetsNoCondition() throws Exception {
    socket.close();
    try (ServerSocketChannel old = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      old.bind(UnixDomainSocketAddress.of(path));
      Thread.ofPlatform().start(() -> holding.run(() -> files.attempt(THREE)));
      try (SocketChannel peer = old.accept()) {
        assertThat(new BufferedReader(Channels.newReader(peer, UTF_8)).readLine()).isNotNull();
        peer.write(UTF_8.encode("{\"ok\":true}\n"));
        ByteBuffer request = ByteBuffer.allocate(4096);
        peer.read(request);
        assertThat(BatchRequest.parse(request.flip().position(Integer.BYTES)).steps())
            .matches(steps -> steps.lock().isEmpty() && steps.list().size() == 3);
        assertThat(told).containsExactly("unchecked");
      }
    }
  }

  @Test
  void aDeclinedBatchStopsAtItsFirstFailureOnPlainFiles() {
    daemon = _ -> BatchResponse.DECLINED;
    Batch batch = new Batch().replace("a", "1").replace("absent/a", "2").move("a", "b");
    BatchResult result = files.attempt(batch);
    assertThat(outcomes(result)).containsExactly(DONE, NOT_DONE, NOT_DONE);
    assertThat(result.failure()).containsInstanceOf(NoSuchFileException.class);
    assertThat(root.toFile().list()).containsExactly("a");
  }

  @Test
  void anotherDirectoryNeverReachesTheDaemon() throws IOException {
    ReplicatedFiles.at(dir, client).apply(THREE);
    assertThat(client.replace(dir.resolve("x"), new byte[0])).isFalse();
    assertThat(received).isEmpty();
    assertThat(dir.resolve("b")).hasContent("1");
  }

  @Test
  void anEarlierReleaseIsAskedOnceAndItsSuccessorAgain() throws Exception {
    socket.close();
    try (ServerSocketChannel old = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      old.bind(UnixDomainSocketAddress.of(path));
      Thread writer =
          Thread.ofPlatform().start(() -> List.of(THREE, THREE).forEach(files::attempt));
      try (SocketChannel peer = old.accept()) {
        assertThat(new BufferedReader(Channels.newReader(peer, UTF_8)).readLine())
            .isEqualTo("{\"op\":\"batches\",\"locks\":true}");
        peer.write(UTF_8.encode("{\"ok\":false,\"error\":\"'batches' is not an operation\"}\n"));
        assertThat(writer.join(Patience.LIMIT)).isTrue();
      }
    }
    assertThat(root.resolve("b")).hasContent("1");
    listen();
    files.apply(THREE);
    assertThat(received).hasSize(1);
  }

  @Test
  void aDaemonThatStopsOrHangsLeavesTheOutcomeUnknownAndNothingIsRepeated() throws IOException {
    files.apply(THREE); // connects, which must not count against the short limit
    Semaphore hung = new Semaphore(0);
    daemon =
        _ -> {
          hung.acquireUninterruptibly();
          return new BatchResponse(1, 0);
        };
    List<BatchStep> one = List.of(new BatchStep.Remove("a"));
    BatchResult late = client.send(root, Steps.of(one), Duration.ofMillis(100)).orElseThrow();
    assertThat(late.outcome(0)).isEqualTo(UNKNOWN);
    await().until(hung::hasQueuedThreads);
    hung.release();
    Semaphore closed = new Semaphore(0);
    daemon =
        request -> {
          try {
            socket.close();
            closed.release();
          } catch (IOException failed) {
            throw new AssertionError(failed);
          }
          return new BatchResponse(request.steps().list().size(), 0);
        };
    assertThat(outcomes(files.attempt(THREE))).containsOnly(UNKNOWN);
    assertThat(root).isEmptyDirectory();
    await().until(closed::tryAcquire); // until then, another kept connection may still be open
    files.apply(THREE);
    assertThat(root.resolve("b")).hasContent("1");
  }

  @Test
  void aBlockedClusterDoesNotUseUpTheConnections() {
    Semaphore hung = new Semaphore(0);
    daemon =
        request -> {
          hung.acquireUninterruptibly();
          return new BatchResponse(request.steps().list().size(), 0);
        };
    List<BatchStep> one = List.of(new BatchStep.Remove("a"));
    for (int i = 0; i < BatchStream.WAITING_MAX; i++) {
      Thread.ofVirtual().start(() -> client.send(root, Steps.of(one), Patience.LIMIT));
      int count = i + 1;
      await().pollInterval(Duration.ofMillis(1)).until(() -> received.size() == count);
    }
    assertThat(client.send(root, Steps.of(one), Patience.LIMIT)).isEmpty();
    hung.release(BatchStream.WAITING_MAX);
  }

  @Test
  void anInterruptedThreadStillLearnsTheOutcome() throws IOException {
    Thread.currentThread().interrupt();
    try {
      files.apply(THREE);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(received).hasSize(1);
  }

  @Test
  void aTruncatedOrOversizedRequestHasNoEffect() throws IOException {
    ByteBuffer whole =
        new BatchRequest("", "", "", Steps.of(List.of(new BatchStep.Remove("a")))).encode();
    ByteBuffer huge = ByteBuffer.wrap(new byte[] {0, 0, 0, 64});
    for (ByteBuffer request : List.of(whole.limit(whole.limit() - 1), huge)) {
      try (SocketChannel peer = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
        BufferedReader in = new BufferedReader(Channels.newReader(peer, UTF_8));
        peer.write(UTF_8.encode("{\"op\":\"batches\"}\n"));
        assertThat(in.readLine()).isEqualTo("{\"ok\":true}");
        peer.write(request);
        peer.shutdownOutput();
        assertThat(in.readLine()).isNull();
      }
    }
    assertThat(received).isEmpty();
  }

  @Property
  void damagedBytesAreParsedOrRejected(@ForAll int position, @ForAll int value) {
    byte[] bytes =
        BatchFormat.encode(
            new Steps(
                Optional.of(LOCK),
                List.of(new BatchStep.Replace("a", new byte[3]), new BatchStep.Move("a", "b"))));
    bytes[Math.floorMod(position, bytes.length)] = (byte) value;
    try {
      assertThat(BatchFormat.parse(bytes).list()).hasSizeBetween(1, 3);
    } catch (InvalidInput rejected) {
      assertThat(rejected).hasMessageContaining("batch");
    }
  }
}
