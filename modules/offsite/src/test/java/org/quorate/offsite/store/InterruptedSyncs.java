package org.quorate.offsite.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.quorate.blocks.stream.Connection;
import org.quorate.model.Secret;
import org.quorate.offsite.sync.KnownBlocks;
import org.quorate.offsite.sync.RemoteSyncTarget;
import org.quorate.offsite.sync.SyncMessages;
import org.quorate.offsite.sync.SyncProposal;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.Tunnel;
import org.quorate.tree.remote.Tunnels;
import org.quorate.vm.StoppedGuests;

/** Syncs of one disk over loopback, which fail when the target has all blocks. */
final class InterruptedSyncs implements Tunnels, Tunnels.Offer {
  private final ReceivingNode node;
  private final RemoteSyncTarget target;
  private Server offered;

  private record Plain(Socket socket, InputStream input, OutputStream output) implements Tunnel {
    Plain(Socket socket) throws IOException {
      this(socket, socket.getInputStream(), socket.getOutputStream());
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  InterruptedSyncs(ReceivingNode node) {
    this.node = node;
    target =
        new RemoteSyncTarget(
            new RemoteSyncTarget.Cluster(
                StoppedGuests.NODE, (_, sent, _, _, _, _) -> sent, node, node.store.intake()),
            this);
  }

  /** Returns the blocks that the target has said it has. */
  List<KnownBlocks> next() throws Exception {
    ReplicaIntake.NewPoint point = node.nextPoint(Duration.ZERO);
    var ticket = target.open(new Peer(ReceivingNode.SOURCE, "main@pve"), ReceivingNode.GUEST);
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Connection source =
            Connection.over(
                new Plain(new Socket(server.getInetAddress(), server.getLocalPort())), 0);
        Tunnel accepted = new Plain(server.accept())) {
      FutureTask<Boolean> served =
          new FutureTask<>(() -> {
            offered.serve(accepted);
            return true;
          });
      Thread.ofPlatform().start(served);
      SyncMessages messages = new SyncMessages(source);
      messages.propose(
          new SyncProposal(
              point.id(),
              node.generation,
              false,
              ReceivingNode.ID,
              point.guest(),
              Mappings.SAME,
              point.disks()));
      messages.receiveLog(_ -> {});
      List<KnownBlocks> known = messages.receiveKnown(point.disks().getFirst().bytes());
      messages.sendBlocks(new BitSet());
      source.send("incomplete");
      assertThatThrownBy(source::receive).hasMessageContaining("malformed");
      source.close();
      var ended = served.get();
      return known;
    }
  }

  @Override
  public Offer offer(Peer to, Server server) {
    offered = server;
    return this;
  }

  @Override
  public Secret ticket() {
    return Secret.of("ticket");
  }

  @Override
  public void close() {}
}
