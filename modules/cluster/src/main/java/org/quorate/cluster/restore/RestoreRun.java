package org.quorate.cluster.restore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.cluster.pki.CertificateAuthority;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.difference.UnifiedDiff;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.FirewallPaths;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Batch;
import org.quorate.tree.restore.GuestTraces;
import org.quorate.tree.restore.RestoreMode;
import org.quorate.tree.restore.RestoredText;
import org.quorate.tree.restore.SavedGuest;

/**
 * One restore or preview. Each file is decided from the present state, so a run can be repeated.
 */
final class RestoreRun {
  /** A cluster that was built again from nothing has another one, which no renewal has made. */
  private static final String AUTHORITY = "pve-root-ca.pem";

  private final ConfigRestore cluster;
  private final SavedFiles copy;
  private final RestoreSelection selection;
  private final RestoreMode mode;
  private final PresentFiles present;
  private final Set<NodeName> members = new TreeSet<>();
  private final Set<NodeName> online = new TreeSet<>();

  /** The guests whose configuration {@link #restore} has skipped so far. */
  private final Set<VmId> skipped = new TreeSet<>();

  /** All files that it has skipped so far. */
  private final Set<String> skippedPaths = new TreeSet<>();

  RestoreRun(ConfigRestore cluster, ClusterInfo info, SavedFiles copy, RestoreSelection selection)
      throws IOException {
    this.cluster = cluster;
    this.copy = copy;
    this.selection = selection;
    mode = selection.mode();
    present = new PresentFiles(cluster.tree(), cluster.nodes());
    present.refresh();
    members.add(info.node());
    online.add(info.node());
    info.nodes().forEach(node -> members.add(node.name()));
    info.nodes().stream().filter(ClusterNode::member).forEach(node -> online.add(node.name()));
  }

  /**
   * Whether these are the firewall rules of an existing guest, which depend on the verdict on its
   * configuration. Those of a missing guest come first, so that it cannot start without them.
   */
  boolean followsGuest(String path) {
    return GuestFile.ofRules(path).flatMap(vmid -> present.guest(vmid.toString())).isPresent();
  }

  /** A file that fails is reported as skipped, and does not affect the others. */
  RestoredFile restore(String path) {
    Optional<GuestFile> guest = GuestFile.of(path);
    String now =
        guest
            .flatMap(one -> present.guest(one.vmid().toString()))
            .map(GuestFile::path)
            .orElse(path);
    Optional<byte[]> before = Optional.empty();
    try {
      before = present.content(now);
      boolean sameType = GuestFile.of(now).map(GuestFile::type).equals(guest.map(GuestFile::type));
      if (!sameType) {
        throw new Refused(
            Message.of(
                "config-restore.other-type", "the VMID belongs to a guest of another type now"));
      }
      if (Arrays.equals(before.orElse(null), copy.content(path))) {
        return new RestoredFile(now, RestoredFile.KEEP, List.of(), "");
      }
      return guest.isPresent() ? guest(guest.get(), before) : file(path);
    } catch (IOException | Refused | InvalidInput | InvalidPathException failed) {
      guest.map(GuestFile::vmid).ifPresent(skipped::add);
      skippedPaths.add(path);
      return new RestoredFile(
          now,
          RestoredFile.SKIP,
          List.of(ErrorText.describe(failed)),
          diff(now, before, copy.content(path)));
    }
  }

  private RestoredFile guest(GuestFile saved, Optional<byte[]> before) throws IOException {
    if (copy.guest(saved.vmid()).size() > 1 && !selection.paths().contains(saved.path())) {
      throw new Refused(
          Message.of(
              "config-restore.saved-twice",
              "the copy has it on several nodes: name one file, such as {path}",
              saved.path()));
    }
    SavedGuest guest =
        new SavedGuest(saved.type(), saved.vmid(), FileText.of(copy.content(saved.path())).text());
    List<String> notes = new ArrayList<>();
    Optional<NodeName> owner = present.guest(saved.vmid().toString()).map(GuestFile::node);
    String rules = GuestFile.rulesPath(saved.vmid());
    if (owner.isEmpty() && copy.has(rules)) {
      requireRestored(rules);
      requireRestored(FirewallPaths.CLUSTER);
    }
    NodeName node =
        owner.isPresent()
            ? owner.get()
            : new GuestHome(saved.node(), copy.isReplicated(saved.vmid()), traces(guest), selection)
                .choose(notes);
    if (!online.contains(node) && !mode.undo()) {
      throw new Refused(
          Message.of("config-restore.node-offline", "its node {node} is offline", node));
    }
    RestoredText restored =
        mode.dryRun() && present.awaitsStorage(guest.text())
            ? new RestoredText(
                guest.text(),
                List.of("its volumes can be checked only after storage.cfg is restored"))
            : restoreOn(node, guest, owner.isPresent());
    notes.addAll(restored.notes());
    if (mode.undo()
        && owner.isEmpty()
        && restored.text().contains("firewall=1")
        && present.content(rules).isEmpty()) {
      notes.add("if it had firewall rules, also restore " + rules + " before you start it");
    }
    byte[] after =
        before
            .filter(bytes -> FileText.of(bytes).text().equals(restored.text()))
            .orElseGet(() -> restored.text().getBytes(StandardCharsets.UTF_8));
    return result(saved.type().configPath(node, saved.vmid()), before, after, notes);
  }

  private void requireRestored(String firewallFile) {
    if (skippedPaths.contains(firewallFile)) {
      throw new Refused(
          Message.of(
              "config-restore.no-firewall",
              "it could start unfiltered, because {path} was not restored: correct that, then repeat the command",
              firewallFile));
    }
  }

  private RestoredText restoreOn(NodeName node, SavedGuest guest, boolean exists)
      throws IOException {
    if (online.contains(node)) {
      try {
        return cluster.nodes().restore(node, guest, exists, mode);
      } catch (GuestNodes.Unsupported old) {
        if (!mode.undo()) {
          throw old;
        }
      }
    }
    String path = guest.type().configPath(node, guest.vmid());
    requireDirectory(path);
    String text = UncheckedGuest.text(guest.text(), present.text(path), mode.force());
    if (!mode.dryRun()) {
      // If the guest has moved meanwhile, /etc/pve refuses a second file.
      cluster.tree().apply(new Batch().replace(path, text.getBytes(StandardCharsets.UTF_8)));
    }
    return new RestoredText(
        text, List.of("node " + node + " could not check its volumes, or whether it runs"));
  }

  private void requireDirectory(String path) throws IOException {
    if (!cluster.tree().exists(path.substring(0, path.lastIndexOf('/')))) {
      throw new Refused(Message.of("config-restore.no-directory", "its directory does not exist"));
    }
  }

  private SortedMap<NodeName, GuestTraces> traces(SavedGuest guest) throws IOException {
    Set<NodeName> silent = new TreeSet<>(members);
    silent.addAll(copy.members());
    silent.removeAll(online);
    if (!selection.knowsLastNode() && !selection.poweredOff().containsAll(silent)) {
      throw new Refused(
          Message.of(
              "config-restore.may-run",
              "it may still run on a node that is offline or no longer a member. If it does not, add --powered-off {nodes}",
              GuestHome.names(silent)));
    }
    SortedMap<NodeName, GuestTraces> traces = new TreeMap<>();
    for (NodeName node : online) {
      try {
        traces.put(node, cluster.nodes().traces(node, guest));
      } catch (IOException unknown) {
        if (selection.knowsLastNode()) {
          continue;
        }
        throw new IOException(
            "cannot check whether it runs on " + node + ": " + ErrorText.describe(unknown),
            unknown);
      }
    }
    return traces;
  }

  private RestoredFile file(String path) throws IOException {
    Optional<Message> refusal = FileKind.refusal(path, mode);
    if (refusal.isPresent()) {
      throw new Refused(refusal.get());
    }
    if (followsGuest(path)
        && !selection.paths().contains(path)
        && GuestFile.ofRules(path)
            .filter(vmid -> skipped.contains(vmid) || copy.predates(vmid))
            .isPresent()) {
      return new RestoredFile(
          path,
          RestoredFile.KEEP,
          List.of("its guest was not restored: name the file to restore it"),
          "");
    }
    if (path.startsWith("nodes/")
        && members.stream().noneMatch(node -> path.startsWith("nodes/" + node + "/"))) {
      if (!mode.undo()) {
        return new RestoredFile(
            path, RestoredFile.KEEP, List.of("its node is not a member of the cluster"), "");
      }
      requireDirectory(path);
    }
    if (mode.dryRun()) {
      return replace(path);
    }
    List<RestoredFile> result = new ArrayList<>();
    cluster.lock().edit(lockOf(path), () -> result.add(replace(path)));
    return result.getFirst();
  }

  /** The file under whose lock the API edits this one. */
  private static String lockOf(String path) {
    if (path.endsWith(".fw")) {
      return FirewallPaths.CLUSTER;
    }
    return switch (path) {
      case "priv/notifications.cfg" -> "notifications.cfg";
      case "priv/quorate-tfa.json", "priv/quorate-tfa-overrides.cfg" -> "priv/quorate-tfa.json";
      default -> FileKind.of(path) == FileKind.ACCESS ? "user.cfg" : path;
    };
  }

  private RestoredFile replace(String path) throws IOException {
    Optional<byte[]> before = present.content(path);
    FileKind kind = FileKind.of(path);
    if (kind == FileKind.EXTERNAL
        && !mode.force()
        && before.filter(bytes -> bytes.length > 0).isPresent()
        && !selection.paths().contains(path)) {
      return new RestoredFile(
          path,
          RestoredFile.KEEP,
          List.of(
              path.startsWith("nodes/")
                  ? "its key may have been replaced for a reason: name the file to restore it"
                  : "the saved version may no longer match the storage: name the file to restore it"),
          "");
    }
    List<String> notes = new ArrayList<>();
    byte[] after = new SharedFileMerge(copy, present, members, mode, notes).of(path);
    if (kind == FileKind.ACCESS) {
      after = withoutRevoked(path, after, notes);
    }
    if (RuleMoves.dependOn(path)) {
      String moved =
          String.join(
              ", ", new RuleMoves(present, members).causedBy(path, FileText.of(after).text()));
      if (!moved.isEmpty()) {
        Message risk =
            Message.of(
                "config-restore.ha-moves", "HA might migrate {guests} to satisfy the rules", moved);
        if (!mode.force() && !mode.undo()) {
          throw new Refused(
              Message.of(
                  "config-restore.risky",
                  "{risk}: migrate or stop them first, or add --force",
                  risk));
        }
        notes.add(risk.text());
      }
    }
    if (path.equals("ha/fence.cfg")) {
      notes.add("check with 'quorate fence list' that these are the devices of the present hosts");
    }
    if (path.equals(FirewallPaths.CLUSTER) && !mode.undo() && !copy.has(FirewallPaths.ENFORCED)) {
      notes.add(
          "if it enables the firewall, its rules can take effect at once, although Quorate did not"
              + " enforce them when the copy was made");
    }
    if (kind == FileKind.KEY) {
      notes.add(
          "a removed node may know an old key; if the members reject each other now, run 'pvecm updatecerts'");
    }
    if (path.equals("user.cfg") && before.isPresent() && !Arrays.equals(before.get(), after)) {
      notes.add("permissions and groups are as they were saved");
    }
    if (!mode.dryRun() && !Arrays.equals(before.orElse(null), after)) {
      Batch batch = new Batch();
      int slash = path.lastIndexOf('/');
      cluster
          .tree()
          .apply(
              (slash < 0 ? batch : batch.directories(path.substring(0, slash)))
                  .replace(path, after));
    }
    return result(path, before, after, notes);
  }

  private byte[] withoutRevoked(String path, byte[] saved, List<String> notes) throws IOException {
    boolean sameCluster =
        mode.undo()
            || (copy.has(AUTHORITY)
                && present
                    .content(AUTHORITY)
                    .filter(now ->
                        CertificateAuthority.continues(
                            FileText.of(copy.content(AUTHORITY)).text(), FileText.of(now).text()))
                    .isPresent());
    FileText file = FileText.of(saved);
    String text =
        cluster
            .accounts()
            .text(
                path,
                file.text(),
                other -> present.content(other).map(bytes -> FileText.of(bytes).text()),
                sameCluster,
                notes);
    return text.equals(file.text()) ? saved : text.getBytes(StandardCharsets.UTF_8);
  }

  private RestoredFile result(
      String path, Optional<byte[]> before, byte[] after, List<String> notes) {
    if (mode.dryRun()) {
      present.assume(path, after);
    }
    String action =
        before
            .map(bytes -> Arrays.equals(bytes, after) ? RestoredFile.KEEP : RestoredFile.CHANGE)
            .orElse(RestoredFile.CREATE);
    return new RestoredFile(path, action, notes, diff(path, before, after));
  }

  private String diff(String path, Optional<byte[]> before, byte[] after) {
    return selection.withDiff() ? UnifiedDiff.of(path, before.orElse(null), after).text() : "";
  }
}
