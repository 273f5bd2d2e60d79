package org.quorate.clusterfs.machine;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.kvstore.NodeStatus;
import org.quorate.clusterfs.kvstore.StatusTable;
import org.quorate.clusterfs.log.ClusterLog;
import org.quorate.clusterfs.log.LogEntry;
import org.quorate.clusterfs.sync.Application;
import org.quorate.clusterfs.sync.SentRequest;
import org.quorate.clusterfs.wire.GroupMessage;
import org.quorate.clusterfs.wire.Revision;
import org.quorate.clusterfs.wire.RoundId;
import org.quorate.clusterfs.wire.StatusUpdate;
import org.quorate.clusterfs.wire.WireWriter;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;

/** The nodes' status values and the cluster log: applies the messages of the kvstore group. */
final class StatusGroup implements Application {
  /** Announced so that Quorate's nodes can distinguish each other from foreign ones. */
  private static final byte[] QUORATE = "1".getBytes(StandardCharsets.US_ASCII);

  private final Identity identity;
  private final Consumer<Command> out;
  private final BiConsumer<Integer, byte[]> send;
  private final ClusterLog log = new ClusterLog();

  /**
   * The values of all nodes. Other nodes' values arrive as messages; this node's are set here and
   * resent in each round.
   */
  private StatusTable table = StatusTable.EMPTY;

  /** Node ids of the group's members; empty while this process is not in the group. */
  private Set<Integer> online = Set.of();

  /**
   * The number of log entries that this process has written; distinguishes entries of the same
   * second.
   */
  private long logged;

  /**
   * @param send sends a subtype and payload to the group, if it can be reached
   */
  StatusGroup(Identity identity, Consumer<Command> out, BiConsumer<Integer, byte[]> send, Now now) {
    this.identity = identity;
    this.out = out;
    this.send = send;
    keep(new StatusUpdate(StatusTable.NODE_IP, WireWriter.cString(identity.ip())), now);
    keep(new StatusUpdate(StatusTable.QUORATE, QUORATE), now);
    log.insert(entry(6, "root", "cluster", identity.pid(), "starting cluster log", now));
  }

  StatusTable table() {
    return table;
  }

  ClusterLog log() {
    return log;
  }

  /** Nodes whose cluster file system runs. */
  Set<Integer> online() {
    return online;
  }

  Outcome set(String key, byte[] value, Now now) {
    StatusUpdate update = new StatusUpdate(key, value);
    boolean keyFits =
        !key.isEmpty()
            && key.indexOf('\0') < 0
            && WireWriter.cString(key).length <= StatusUpdate.KEY_FIELD;
    if (!keyFits) {
      return new Outcome.Failed(Errno.EINVAL);
    }
    Optional<Errno> refusal = StatusTable.refusal(update);
    if (refusal.isPresent()) {
      return new Outcome.Failed(refusal.get());
    }
    keep(update, now);
    send.accept(StatusUpdate.SUBTYPE, update.encode());
    return new Outcome.Done(0);
  }

  private void keep(StatusUpdate update, Now now) {
    table = table.with(identity.nodeid(), update, now);
  }

  void log(Input.Log said, Now now) {
    LogEntry entry =
        entry(said.priority(), said.ident(), said.tag(), said.pid(), said.message(), now);
    log.insert(entry);
    send.accept(LogEntry.SUBTYPE, entry.encode());
  }

  private LogEntry entry(
      int priority, String ident, String tag, long pid, String message, Now now) {
    return LogEntry.create(
        ++logged, now.wallSeconds(), priority, identity.node().value(), ident, tag, pid, message);
  }

  void tick(Now now) {
    table = table.pruned(now);
  }

  @Override
  public void membership(Set<Integer> nodeids) {
    for (int nodeid : nodeids) {
      if (nodeid != identity.nodeid() && !online.contains(nodeid)) {
        table = table.rejoined(nodeid);
      }
    }
    online = Set.copyOf(nodeids);
  }

  @Override
  public byte[] state() {
    return log.state();
  }

  @Override
  public void left() {
    online = Set.of();
  }

  @Override
  public Optional<byte[]> past() {
    return Optional.empty();
  }

  /** This group has no leader: every member merges the logs and resends its own values. */
  @Override
  public Round round(
      RoundId round,
      SortedMap<Member, byte[]> states,
      Map<Member, byte[]> pasts,
      Revision revision,
      Now now) {
    int unreadable = log.merge(states.values());
    if (unreadable > 0) {
      out.accept(
          new Command.LogLine(
              Level.WARN,
              "cannot read the cluster log that "
                  + unreadable
                  + " of the nodes sent: those log entries are missing on this node"));
    }
    NodeStatus own = table.of(identity.nodeid());
    own.values()
        .forEach((key, value) ->
            send.accept(StatusUpdate.SUBTYPE, new StatusUpdate(key, value.bytes()).encode()));
    return new Round(new HashSet<>(states.keySet()), Optional.empty(), List.of(), false);
  }

  @Override
  public void synced(Now now) {
    StatusUpdate ip = new StatusUpdate(StatusTable.NODE_IP, WireWriter.cString(identity.ip()));
    send.accept(StatusUpdate.SUBTYPE, ip.encode());
  }

  @Override
  public boolean awaitsQuorum() {
    return false;
  }

  @Override
  public boolean mayApply() {
    return true;
  }

  @Override
  public boolean awaitsOrder() {
    return false;
  }

  @Override
  public Delivery deliver(Member sender, GroupMessage.Normal message, Now now) {
    try {
      switch (message.subtype()) {
        case StatusUpdate.SUBTYPE -> {
          StatusUpdate update = StatusUpdate.parse(message.payload());
          if (sender.nodeid() != identity.nodeid()) {
            table = table.with(sender.nodeid(), update, now);
          }
        }
        case LogEntry.SUBTYPE -> log.insert(LogEntry.parse(message.payload()));
        default -> ignored(sender, "unknown message subtype " + message.subtype());
      }
    } catch (InvalidInput refused) {
      ignored(sender, ErrorText.describe(refused));
    }
    return Delivery.done(0);
  }

  private void ignored(Member sender, String why) {
    out.accept(
        new Command.LogLine(
            Level.WARN, "ignored a status message of node " + sender.nodeid() + ": " + why));
  }

  /** The kvstore group has no leader, so there are no updates. */
  @Override
  public void update(byte[] payload) {
    throw new InvalidInput("an update in the status group");
  }

  @Override
  public void commit(Now now) {
    throw new InvalidInput("the end of an update in the status group");
  }

  @Override
  public List<SentRequest> opened(byte[] payload) {
    throw new InvalidInput("an epoch in the status group");
  }

  @Override
  public void closed() {
    throw new InvalidInput("the end of an epoch in the status group");
  }

  @Override
  public Optional<Digest> checksum() {
    return Optional.empty();
  }
}
