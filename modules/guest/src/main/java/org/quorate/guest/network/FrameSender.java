package org.quorate.guest.network;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.remote.Tunnel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends frames to one node, in the format of {@link IsolatedLinks}, and reconnects. */
final class FrameSender {
  private static final Logger LOG = LoggerFactory.getLogger(FrameSender.class);

  /** Further frames are dropped, as by a switch, so that a slow node delays no other. */
  private static final int QUEUE_FRAMES = 1024;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final Duration RETRY = Duration.ofSeconds(1);

  private record Frame(int bridge, byte[] bytes) {}

  private final BlockingQueue<Frame> queue = new ArrayBlockingQueue<>(QUEUE_FRAMES);
  private final String group;
  private final NodeName here;
  private final NodeName peer;
  private final IsolatedLinks.Dialer dialer;
  private final Thread thread = Thread.ofPlatform().daemon().name("test-link").unstarted(this::run);

  /** The last one that the thread has opened. */
  private volatile @Nullable Tunnel tunnel;

  /** Set once. */
  private volatile boolean stopped;

  private FrameSender(String group, NodeName here, NodeName peer, IsolatedLinks.Dialer dialer) {
    this.group = group;
    this.here = here;
    this.peer = peer;
    this.dialer = dialer;
  }

  static FrameSender start(
      String group, NodeName here, NodeName peer, IsolatedLinks.Dialer dialer) {
    FrameSender sender = new FrameSender(group, here, peer, dialer);
    sender.thread.start();
    return sender;
  }

  void offer(int bridge, byte[] frame) {
    var unused = queue.offer(new Frame(bridge, frame));
  }

  private void run() {
    boolean reported = false;
    try {
      while (!stopped) {
        try (Tunnel open = dialer.open(peer)) {
          tunnel = open;
          reported = false;
          send(new DataOutputStream(new BufferedOutputStream(open.output(), BUFFER_BYTES)));
        } catch (IOException | Refused failed) {
          if (!reported && !stopped) {
            LOG.warn(
                "the test networks have lost node {}, reconnecting: {}",
                peer,
                ErrorText.describe(failed));
          }
          reported = true;
          Thread.sleep(RETRY);
        }
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(DataOutputStream out) throws IOException, InterruptedException {
    out.writeUTF(group);
    out.writeUTF(here.value());
    while (!stopped) {
      if (queue.isEmpty()) {
        out.flush();
      }
      Frame frame = queue.take();
      out.writeByte(frame.bridge());
      out.writeShort(frame.bytes().length);
      out.write(frame.bytes());
    }
  }

  /** It does not wait for the thread, which may be connecting. */
  void stop() {
    stopped = true;
    thread.interrupt();
    Tunnel open = tunnel;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException closed) {
      LOG.debug("tunnel closed: {}", ErrorText.describe(closed));
    }
  }
}
