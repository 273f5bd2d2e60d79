package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.tree.Batch;
import org.quorate.tree.FileLock;
import org.quorate.tree.FileReserve;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.RulesOwner;

/**
 * Reads and writes the firewall files. They share one lock, because they refer to each other.
 *
 * @param filteredPorts how many of a guest's interfaces have {@code firewall=1}
 */
public record FirewallStore(Tree tree, FileLock lock, ToIntFunction<StoredGuest> filteredPorts) {
  /** About 4,000 rules or 15,000 addresses; it bounds what one tenant makes a node compile. */
  private static final int GUEST_FILE_MAX_KIB = 256;

  /** Plans a change from the current version of the requested file. */
  @FunctionalInterface
  interface Plan {
    /** The files to write, in order; the state after each must be safe. */
    List<FirewallFile> writes(FirewallFile current) throws IOException;
  }

  /** A missing file is empty. */
  public FirewallFile read(FirewallPath path) throws IOException {
    return FirewallFile.parse(
        path, tree.file(path.path()).map(FileText::bytes).orElse(new byte[0]));
  }

  /** The guest, on whichever node it is. */
  public StoredGuest guest(GuestType type, VmId vmid) throws IOException {
    return tree.guests().all().stream()
        .filter(guest -> guest.id().equals(vmid) && guest.type() == type)
        .findFirst()
        .orElseThrow(
            () -> (type == GuestType.VM ? ObjectKind.VM : ObjectKind.CONTAINER).missing(vmid));
  }

  /** Judges files by the current {@code cluster.fw}. */
  public RuleResolver resolver() throws IOException {
    return new RuleResolver(read(FirewallPath.CLUSTER), AddressSet.EMPTY);
  }

  /** The other files that can use the names which this one defines. */
  List<FirewallFile> dependents(FirewallPath path) throws IOException {
    if (path.kind() != FileKind.CLUSTER) {
      return List.of();
    }
    List<FirewallPath> paths = new ArrayList<>();
    tree.list("nodes")
        .forEach(node -> NodeName.of(node).map(FirewallPath::host).ifPresent(paths::add));
    tree.list("firewall")
        .forEach(name -> FirewallPath.of("firewall/" + name).ifPresent(paths::add));
    paths.remove(path);
    List<FirewallFile> files = new ArrayList<>();
    for (FirewallPath other : paths) {
      files.add(read(other));
    }
    return files;
  }

  void edit(EditRequest request, UnaryOperator<FirewallFile> edit) {
    change(request, current -> List.of(edit.apply(current)));
  }

  void change(EditRequest request, Plan plan) {
    lock.edit(
        FirewallPath.CLUSTER.path(),
        () -> {
          FirewallFile current = read(request.path());
          List<FirewallFile> writes = plan.writes(current);
          if (!writes.equals(List.of(current))) {
            Optional<FileProblem> remaining = check(request, current, writes);
            List<Message> ofReplicas = ReplicaNames.review(tree, current, writes.getLast());
            write(writes);
            ofReplicas.forEach(request.warnings());
            remaining.map(FirewallStore::withoutEffect).ifPresent(request.warnings());
          }
        });
  }

  private static Message withoutEffect(FileProblem error) {
    return Message.of(
        "firewall.edit.no-effect",
        "the change was saved, but has no effect until the file is corrected: {problem}",
        error.located());
  }

  /** Returns the first error that remains in the requested file. */
  private Optional<FileProblem> check(
      EditRequest request, FirewallFile current, List<FirewallFile> writes) throws IOException {
    Map<FirewallPath, FirewallFile> result = new LinkedHashMap<>();
    writes.forEach(file -> result.put(file.path(), file));
    FirewallFile changed = result.getOrDefault(current.path(), current);
    requireRoom(current, changed);

    RuleResolver before = resolver();
    RuleResolver after =
        current.path().kind() == FileKind.CLUSTER
            ? new RuleResolver(changed, AddressSet.EMPTY)
            : before;
    Map<FirewallPath, StoredGuest> guests = new HashMap<>();
    tree.guests().all().forEach(guest -> guests.put(FirewallPath.guest(guest.id()), guest));
    List<FirewallFile> affected = new ArrayList<>(List.of(current));
    affected.addAll(dependents(current.path()));
    Optional<FileProblem> remaining = Optional.empty();
    for (FirewallFile old : affected) {
      StoredGuest guest = guests.get(old.path());
      int ports = guest == null ? 0 : filteredPorts.applyAsInt(guest);
      List<FileProblem> problems = after.check(result.getOrDefault(old.path(), old), ports);
      requireNoNewError(() -> before.check(old, ports), problems);
      if (old.path().equals(current.path())) {
        remaining = problems.stream().filter(FileProblem::isError).findFirst();
      }
    }

    Map<String, String> texts = new LinkedHashMap<>();
    result.forEach((path, file) -> texts.put(path.path(), file.text()));
    request.guard().check(texts);
    return remaining;
  }

  private static void requireRoom(FirewallFile current, FirewallFile changed) {
    int size = changed.bytes().length;
    if (size <= current.bytes().length) {
      return;
    }
    FileReserve.requireRoom(changed.path().path(), changed.text());
    if (changed.path().kind() == FileKind.GUEST && size > GUEST_FILE_MAX_KIB << 10) {
      throw new Refused(
          Message.of(
              "firewall.edit.too-large",
              "{file} would exceed the limit of {max} KiB: remove unused entries, or move large IP"
                  + " sets to the cluster's firewall",
              changed.path(),
              GUEST_FILE_MAX_KIB));
    }
  }

  /** An error is old if its line or its message is, so that a file can be repaired step by step. */
  private static void requireNoNewError(
      Supplier<List<FileProblem>> before, List<FileProblem> problems) {
    List<FileProblem> errors = problems.stream().filter(FileProblem::isError).toList();
    if (errors.isEmpty()) {
      return;
    }
    List<FileProblem> known = before.get().stream().filter(FileProblem::isError).toList();
    Set<String> lines =
        known.stream().map(error -> error.origin().text()).collect(Collectors.toSet());
    Set<Message> messages = known.stream().map(FileProblem::message).collect(Collectors.toSet());
    for (FileProblem error : errors) {
      boolean rewritten = errors.size() <= known.size() && messages.contains(error.message());
      if (!lines.contains(error.origin().text()) && !rewritten) {
        throw new Refused(
            Message.of(
                "firewall.edit.invalid",
                "the change would make a firewall file invalid: {problem}",
                error.located()));
      }
    }
  }

  private void write(List<FirewallFile> files) throws IOException {
    String first = files.getFirst().path().path();
    Batch batch = new Batch().directories(first.substring(0, first.lastIndexOf('/')));
    for (FirewallFile file : files) {
      batch.replace(file.path().path(), file.bytes());
      Optional<VmId> guest = file.path().vmid();
      if (guest.isPresent()) {
        new RulesOwner(tree.root(), guest.get()).follow(FileText.of(file.bytes()), batch);
      }
    }
    tree.apply(batch);
  }
}
