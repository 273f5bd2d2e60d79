package org.quorate.api.guests;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.api.Call;
import org.quorate.api.ChangeReview;
import org.quorate.api.Method;
import org.quorate.api.Verb;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.belongings.GuestInventory;
import org.quorate.guest.belongings.GuestOperation;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says before an operation which parts of its guest it drops, and warns of each call that ends the
 * guest's filtering. Backups and syncs, which also run without a call, say it in their own logs.
 */
public record BelongingWarnings(Tree tree, NodeName node, List<GuestDriver> drivers)
    implements ChangeReview {
  private static final Logger LOG = LoggerFactory.getLogger(BelongingWarnings.class);

  private static final Pattern OF_GUEST =
      Pattern.compile("/nodes/\\{node}/(qemu|lxc)(?:/\\{vmid}(.*))?");

  private static final Set<StartObstacle.Kind> REFERENCES =
      EnumSet.of(
          StartObstacle.Kind.STORAGE,
          StartObstacle.Kind.VOLUME,
          StartObstacle.Kind.BRIDGE,
          StartObstacle.Kind.DEVICE,
          StartObstacle.Kind.MACHINE);

  /** By the rest of the path of a POST method. */
  private static final Map<String, GuestOperation> OPERATIONS =
      Map.of(
          "/clone", GuestOperation.CLONE,
          "/template", GuestOperation.TEMPLATE,
          "/snapshot/{snapname}/rollback", GuestOperation.ROLLBACK,
          "/move_disk", GuestOperation.DISK_MOVE,
          "/move_volume", GuestOperation.DISK_MOVE,
          "/migrate", GuestOperation.MIGRATION,
          "/remote_migrate", GuestOperation.REMOTE_MIGRATION);

  /** The operation that a method is, whatever its parameters. */
  public static Optional<GuestOperation> operation(Method method) {
    Matcher path = OF_GUEST.matcher(method.path());
    if (!path.matches() || method.verb() != Verb.POST) {
      return Optional.empty();
    }
    return path.group(2) == null
        ? Optional.of(GuestOperation.RESTORE_OVER)
        : Optional.ofNullable(OPERATIONS.get(path.group(2)));
  }

  @Override
  public Supplier<List<Message>> begin(Method method, Call call) {
    if (method.verb() == Verb.POST && method.path().equals("/cluster/replication")) {
      return () -> ofReplication(call.string("id").split("-", 2)[0]);
    }
    Matcher path = OF_GUEST.matcher(method.path());
    if (!path.matches() || method.verb() == Verb.GET) {
      return List::of;
    }
    Supplier<List<Message>> parts = ofParts(method, call, path);
    Supplier<List<Message>> rules = new GuestRuleWarnings(tree).begin(call, path.group(2));
    boolean restores =
        path.group(2) == null
            && (call.optional("archive").isPresent() || call.flag("restore", false));
    return () ->
        Stream.of(parts.get(), rules.get(), restores ? missing(call.vmid()) : List.<Message>of())
            .flatMap(List::stream)
            .toList();
  }

  /** What a restored guest refers to may have gone since its backup. */
  private List<Message> missing(VmId vmid) {
    try {
      for (GuestDriver driver : drivers) {
        if (config(driver.type(), vmid).isPresent() && !driver.running(vmid)) {
          return driver.startObstacles(vmid).stream()
              .filter(obstacle -> REFERENCES.contains(obstacle.kind()))
              .map(obstacle ->
                  Message.of(
                      "restore.cannot-start",
                      "{guest} cannot start: {reason}",
                      driver.type().label(vmid),
                      obstacle.message()))
              .toList();
        }
      }
    } catch (IOException | InvalidInput | Refused unknown) {
      LOG.debug("cannot check a restored guest: {}", ErrorText.describe(unknown));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return List.of();
  }

  private Supplier<List<Message>> ofParts(Method method, Call call, Matcher path) {
    Optional<GuestOperation> operation = operation(method);
    if (operation.isEmpty() && !"/config".equals(path.group(2))) {
      return List::of;
    }
    try {
      String id = path.group(2) == null ? call.optional("vmid").orElse("") : call.path("vmid");
      GuestType type = GuestType.ofApiName(path.group(1)).orElseThrow();
      return VmId.isValid(id) ? review(call, type, VmId.parse(id), operation) : List::of;
    } catch (IOException | InvalidInput | Refused unreadable) {
      LOG.debug("cannot read the guest of a call: {}", ErrorText.describe(unreadable));
      return List::of; // so the handler fails too
    }
  }

  /** No administrator is there when the guest fails over, so a new job says it. */
  private List<Message> ofReplication(String id) {
    try {
      for (StoredGuest guest : tree.guests().all()) {
        if (guest.id().toString().equals(id)) {
          return GuestInventory.read(tree.root(), guest.type(), guest.id(), guest.file().text())
              .warning(GuestOperation.REPLICA_FAILOVER)
              .stream()
              .toList();
        }
      }
      return List.of();
    } catch (IOException unreadable) {
      return List.of(ErrorText.message(unreadable));
    }
  }

  private Supplier<List<Message>> review(
      Call call, GuestType type, VmId vmid, Optional<GuestOperation> operation) throws IOException {
    Optional<ConfigFile> config = config(type, vmid);
    if (config.isEmpty()) {
      return List::of;
    }
    if (operation.isPresent()) {
      GuestInventory.read(tree.root(), type, vmid, config.get().text())
          .warning(operation.get())
          .ifPresent(call::warnBeforeTasks);
    }
    if (!isEnabled(vmid)) {
      return List::of;
    }
    Map<String, String> before = config.get().values();
    Optional<String> snapshot =
        operation.equals(Optional.of(GuestOperation.ROLLBACK))
            ? Optional.of(call.path("snapname"))
            : call.optional("snapname");
    if (snapshot.isPresent()) {
      snapshot
          .flatMap(config.get()::snapshot)
          .flatMap(saved -> FilteredPorts.loss(type, vmid, before, saved))
          .ifPresent(call::warnBeforeTasks);
      return List::of;
    }
    return () -> lossSince(type, vmid, before).stream().toList();
  }

  private Optional<Message> lossSince(GuestType type, VmId vmid, Map<String, String> before) {
    try {
      Optional<ConfigFile> after = config(type, vmid);
      if (after.isEmpty() || FilteredPorts.of(type, vmid, before).isEmpty()) {
        return Optional.empty();
      } else if (!isEnabled(vmid)) {
        return Optional.of(
            Message.of(
                "guest.firewall-disabled",
                "the firewall of {guest} was enabled, and is disabled now",
                type.label(vmid)));
      }
      return FilteredPorts.loss(
          type, vmid, before, after.get().pending().over(after.get().values()));
    } catch (IOException | InvalidInput | Refused unreadable) {
      return Optional.of(ErrorText.message(unreadable).about("firewall"));
    }
  }

  private Optional<ConfigFile> config(GuestType type, VmId vmid) throws IOException {
    return tree.file(type.configPath(node, vmid)).map(text -> ConfigFile.parse(type, text));
  }

  private boolean isEnabled(VmId vmid) throws IOException {
    FirewallPath file = FirewallPath.guest(vmid);
    return tree.read(file.path())
        .filter(text -> FirewallFile.parse(file, text).enabled())
        .isPresent();
  }
}
