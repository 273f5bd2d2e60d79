package org.quorate.tree.remote;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.RequiredObject;
import tools.jackson.core.JacksonException;

/**
 * {@code /etc/pve/remote-replicas/VMID}: what the cluster knows about a replica while its node is
 * down. The file reserves the ID.
 *
 * @param history the storage of its recovery points
 * @param bytes the size of the history
 * @param activated whether a point has become the guest, and none has arrived since
 * @param points the newest first
 * @param warnings the {@link ArrivalCheck.Risks} of the newest point
 * @param intervalSeconds the longest time between two syncs of the job that has sent that point
 * @param needs what its points refer to; null until its node has listed that, as 0.4.0 does not
 */
public record ReplicaIndex(
    int format,
    String identity,
    String remote,
    GuestType type,
    int sourceId,
    int vmid,
    String name,
    String node,
    String history,
    long bytes,
    boolean activated,
    List<Point> points,
    @Nullable Problem problem,
    List<Message> warnings,
    @Nullable Long intervalSeconds,
    @Nullable List<RequiredObject> needs) {
  public static final String DIRECTORY = "remote-replicas";
  public static final int FORMAT = 1;

  public static final Message SUSPECT =
      Message.of(
          "remote-replica.suspect",
          "the guest starts only from a recovery point that you name: all are suspect until the next sync, because its change tracking has missed a write");

  /**
   * @param taken in milliseconds since 1970
   * @param bytes what it stores in addition to the point before it
   * @param suspect true if it may lack a write that the change tracking has missed
   */
  public record Point(
      String id,
      long taken,
      boolean last,
      long bytes,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean suspect) {
    public Point(String id, long taken, boolean last, long bytes) {
      this(id, taken, last, bytes, null);
    }

    public boolean mayLackWrites() {
      return Boolean.TRUE.equals(suspect);
    }
  }

  /** What its node has found. */
  public record Problem(Kind kind, Message message) {}

  /** By decreasing severity. */
  public enum Kind {
    /** The history cannot be read. */
    LOST,
    /** Some points cannot be read. */
    DAMAGED,
    /** The volumes lack the newest point. */
    BEHIND,
    /** Syncs are refused, or soon will be. */
    FULL
  }

  public ReplicaIndex {
    points = List.copyOf(points);
    warnings = List.copyOf(Objects.requireNonNullElse(warnings, List.of()));
    needs = needs == null ? null : List.copyOf(needs);
  }

  /** A damaged file hides only its own replica. */
  public static List<ReplicaIndex> all(Tree tree) throws IOException {
    List<ReplicaIndex> all = new ArrayList<>();
    for (String name : tree.list(DIRECTORY)) {
      if (VmId.isValid(name)) {
        tree.read(path(VmId.parse(name))).flatMap(ReplicaIndex::parse).ifPresent(all::add);
      }
    }
    return all;
  }

  public Optional<RequiredObject> need(NamedObject object) {
    return needs == null
        ? Optional.empty()
        : needs.stream().filter(one -> one.is(object)).findAny();
  }

  /** As in messages: {@code the replica of VM 100 from remote 'main'}. */
  public Message description() {
    return Message.of(
        "reference.replica", "the replica of {guest} from remote '{remote}'", label(), remote);
  }

  public static String path(VmId vmid) {
    return DIRECTORY + "/" + vmid;
  }

  /** Empty if the text is damaged, or of another format. */
  public static Optional<ReplicaIndex> parse(String text) {
    try {
      return Optional.ofNullable(StoredJson.read(text, ReplicaIndex.class))
          .filter(ReplicaIndex::isValid);
    } catch (JacksonException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private boolean isValid() {
    if (format != FORMAT
        || Stream.<@Nullable Object>of(identity, remote, type, name, node, history)
            .anyMatch(Objects::isNull)
        || points.stream().map(Point::id).anyMatch(Objects::isNull)
        || (problem != null
            && Stream.<@Nullable Object>of(problem.kind(), problem.message())
                .anyMatch(Objects::isNull))) {
      return false;
    }
    var checked = List.of(replica(), storage());
    return true;
  }

  /** The IDs that replicas reserve, including those whose file is damaged. */
  public static SortedSet<VmId> ids(Path etcPve) throws IOException {
    return Mount.listNames(etcPve.resolve(DIRECTORY)).stream()
        .filter(VmId::isValid)
        .map(VmId::parse)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The refusal of the ID for a new guest. */
  public static Message reserved(VmId vmid) {
    return Message.of(
        "remote-replica.id-reserved",
        "the ID {vmid} is reserved for the replica of another cluster's guest: choose another ID, or remove the replica with 'quorate remote replica remove {vmid}'",
        vmid);
  }

  /** The text of a file after a node was renamed. */
  public static String withNodeRenamed(String text, NodeName from, NodeName to) {
    return parse(text)
        .filter(index -> index.keeper().equals(from))
        .map(index -> index.on(to).text())
        .orElse(text);
  }

  public String text() {
    return StoredJson.text(this) + "\n";
  }

  /** Present if the newest point is suspect, and so all are. */
  public Optional<Message> suspicion() {
    return points.stream().findFirst().filter(Point::mayLackWrites).map(_ -> SUSPECT);
  }

  public GuestIdentity guest() {
    return new GuestIdentity(identity);
  }

  public VmId id() {
    return new VmId(vmid);
  }

  public NodeName keeper() {
    return new NodeName(node);
  }

  public StorageId storage() {
    return new StorageId(history);
  }

  public String label() {
    return type.label(id());
  }

  public RemoteReplicas.Replica replica() {
    return new RemoteReplicas.Replica(
        guest(),
        new RemoteName(remote),
        type,
        new VmId(sourceId),
        id(),
        name,
        keeper(),
        points.stream()
            .map(one ->
                new RemoteReplicas.Point(
                    one.id, Instant.ofEpochMilli(one.taken), one.last, one.mayLackWrites()))
            .toList(),
        Optional.ofNullable(problem).filter(one -> one.kind() == Kind.BEHIND).map(Problem::message),
        warnings);
  }

  public ReplicaIndex on(NodeName other) {
    return with(other.value(), problem);
  }

  public ReplicaIndex withProblem(@Nullable Problem other) {
    return with(node, other);
  }

  private ReplicaIndex with(String newNode, @Nullable Problem newProblem) {
    return new ReplicaIndex(
        format,
        identity,
        remote,
        type,
        sourceId,
        vmid,
        name,
        newNode,
        history,
        bytes,
        activated,
        points,
        newProblem,
        warnings,
        intervalSeconds,
        needs);
  }
}
