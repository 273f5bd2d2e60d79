package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import tools.jackson.databind.JsonNode;

/** Checks with Ceph's monitors and managers whether a daemon is safe to stop or remove. */
public final class DaemonSafetyCheck {
  /** The intended action on a daemon. */
  public enum Action {
    STOP,
    DESTROY
  }

  /** The daemons without which guest I/O blocks. Guests keep running without a manager. */
  static final List<DaemonType> ESSENTIAL =
      List.of(DaemonType.OSD, DaemonType.MONITOR, DaemonType.METADATA);

  private final CephNode place;

  public DaemonSafetyCheck(CephNode place) {
    this.place = place;
  }

  /** Why the action is unsafe; empty if it would block no reads or writes. */
  public Optional<Message> obstacle(DaemonType kind, List<String> ids, Action action)
      throws IOException {
    List<String> question = new ArrayList<>(List.of(kind.word()));
    question.add(
        switch (action) {
          case STOP -> "ok-to-stop";
          case DESTROY ->
              switch (kind) {
                case OSD -> "safe-to-destroy";
                case MONITOR -> "ok-to-rm";
                case MANAGER, METADATA -> "ok-to-stop";
              };
        });
    if (!ESSENTIAL.contains(kind)) {
      return Optional.empty();
    }
    question.addAll(ids);
    if (kind == DaemonType.OSD) {
      ReplicaCheck copies = ReplicaCheck.of(place);
      if (copies.pools().isEmpty()) {
        return Optional.empty(); // no user data is stored
      }
      // Ceph's answer is some seconds old: an OSD that was just stopped still counts as up.
      Set<Integer> stopped = ids.stream().map(Integer::valueOf).collect(Collectors.toSet());
      Optional<Message> tooFew = copies.without(stopped);
      if (action == Action.STOP && tooFew.isPresent()) {
        return tooFew;
      }
    }
    try {
      place.ceph(question.toArray(String[]::new));
      return Optional.empty();
    } catch (IOException refused) {
      String why = ErrorText.describe(refused);
      if (!why.matches("(?s).*Error E(BUSY|AGAIN|INVAL).*")) {
        throw refused;
      }
      return Optional.of(
          Message.verbatim(
              why.replaceFirst("(?s)^.*Error E[A-Z]+: *", "").replaceFirst("[.;\\s]+$", "")));
    }
  }

  /**
   * Refuses an action that would leave fewer replicas than a pool's min_size, the monitors without
   * quorum, or a CephFS without a metadata server.
   */
  public void require(DaemonType kind, String id, Action action) throws IOException {
    require(kind, List.of(id), action);
  }

  void require(DaemonType kind, List<String> ids, Action action) throws IOException {
    Optional<Message> obstacle = obstacle(kind, ids, action);
    if (obstacle.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "ceph.unsafe-stop",
              "{type} '{ids}' cannot be stopped now without blocking guest I/O: {reason}. See 'ceph -s', and try again when Ceph is healthy",
              kind.title(ids.size()),
              Message.joined("', '", ids.stream().map(Message::verbatim).toList()),
              obstacle.get()));
    }
  }

  /** Why a node cannot be shut down now; empty also when the cluster has no Ceph. */
  public Optional<Message> withoutNode(NodeName node) {
    if (!place.isSetUp()) {
      return Optional.empty();
    }
    try {
      for (DaemonType kind : ESSENTIAL) {
        List<String> ids = new ArrayList<>();
        for (JsonNode daemon : place.json(kind.word(), "metadata")) {
          if (daemon.path("hostname").asString("").equals(node.value())) {
            ids.add(daemon.path(kind == DaemonType.OSD ? "id" : "name").asString(""));
          }
        }
        Optional<Message> obstacle =
            ids.isEmpty() ? Optional.empty() : obstacle(kind, ids, Action.STOP);
        if (obstacle.isPresent()) {
          return obstacle;
        }
      }
      return Optional.empty();
    } catch (IOException silent) {
      return Optional.of(
          Message.of(
              "ceph.unreachable", "Ceph does not respond: {error}", ErrorText.message(silent)));
    }
  }
}
