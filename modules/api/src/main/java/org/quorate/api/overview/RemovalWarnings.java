package org.quorate.api.overview;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.api.Call;
import org.quorate.api.ChangeReview;
import org.quorate.api.Method;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.SettingView;
import org.quorate.health.Words;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Content;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * Names the guests and replicas that need a bridge or a snippet which a call removes. No file in
 * {@code /etc/pve} defines these, so {@link SettingWarnings} cannot see them go.
 */
public record RemovalWarnings(Tree tree) implements ChangeReview {
  private static final String INTERFACE = "/nodes/{node}/network/{iface}";
  private static final String VOLUME = "/nodes/{node}/storage/{storage}/content/{volume}";

  @Override
  public Supplier<List<Message>> begin(Method method, Call call) {
    if (method.verb() != Verb.DELETE || !List.of(INTERFACE, VOLUME).contains(method.path())) {
      return List::of;
    }
    return () -> {
      try {
        return (method.path().equals(VOLUME) ? ofVolume(call) : ofBridge(call)).stream().toList();
      } catch (IOException | InvalidInput unknown) {
        return List.of(
            Message.of(
                "reference.users-unknown",
                "cannot check whether a guest still needs it: {reason}",
                ErrorText.message(unknown)));
      }
    };
  }

  private Optional<Message> ofBridge(Call call) throws IOException {
    return warning(call, NamedObject.Kind.BRIDGE.named(call.path("iface")), call.node()::equals);
  }

  private Optional<Message> ofVolume(Call call) throws IOException {
    VolumeId volume = VolumeId.on(new StorageId(call.path("storage")), call.path("volume"));
    if (volume.content() != Content.SNIPPETS) {
      return Optional.empty();
    }
    boolean shared =
        tree.file(StorageConfig.PATH)
            .flatMap(text -> StorageConfig.parse(text).storage(volume.storage()))
            .filter(StorageDefinition::shared)
            .isPresent();
    return warning(
        call,
        NamedObject.Kind.SNIPPET.named(volume.toString()),
        node -> shared || node.equals(call.node()));
  }

  private Optional<Message> warning(Call call, NamedObject removed, Predicate<NodeName> lacking)
      throws IOException {
    List<Message> users = new ArrayList<>();
    for (StoredGuest guest : tree.guests().all()) {
      if (lacking.test(guest.node())
          && RequiredObject.inGuest(guest.type(), guest.id(), guest.file().text()).stream()
              .anyMatch(need -> need.is(removed))) {
        users.add(shown(call, guest.id(), Message.verbatim(guest.type().label(guest.id()))));
      }
    }
    for (ReplicaIndex replica : ReplicaIndex.all(tree)) {
      if (lacking.test(replica.keeper()) && replica.need(removed).isPresent()) {
        users.add(shown(call, replica.id(), replica.description()));
      }
    }
    return users.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "reference.still-needed",
                "{object} is still needed by {users}. Create it again, or remove the references",
                removed.label(),
                Words.listed(users.stream().distinct().toList())));
  }

  private static Message shown(Call call, VmId guest, Message label) {
    return SettingView.maySee(call, List.of("/vms/" + guest))
        ? label
        : Message.of("reference.hidden-guest", "a guest that you may not see");
  }
}
