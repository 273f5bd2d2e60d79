package org.quorate.cluster.removal;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.OperatorOff;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.ReferenceTable;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaCatalogText;

/**
 * Removes the files of a deleted node from {@code /etc/pve}. Each step can be repeated, so the same
 * command completes an interrupted run.
 */
public final class NodeCleanup {
  private interface Edit {
    ConfigWithoutNode of(String text, NodeName node);
  }

  private static final Map<String, Edit> EDITS = edits();
  private static final List<String> GUESTS = GuestType.directories();

  private final Tree tree;
  private final FileLock lock;

  public NodeCleanup(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  private static Map<String, Edit> edits() {
    Map<String, Edit> edits = new LinkedHashMap<>();
    edits.put("storage.cfg", ConfigWithoutNode::storages);
    edits.put("ha/rules.cfg", ConfigWithoutNode::placement);
    edits.put("ha/groups.cfg", ConfigWithoutNode::placement);
    edits.put("ha/fence.cfg", ConfigWithoutNode::fenceDevices);
    edits.put("ha/quorate-sites.cfg", ConfigWithoutNode::sites);
    edits.put("priv/known_hosts", ConfigWithoutNode::knownHost);
    edits.put("priv/authorized_keys", ConfigWithoutNode::authorizedKey);
    return edits;
  }

  /** A file's text as the removal of the node would leave it. */
  public static String without(NodeName node, String file, String text, List<String> notes) {
    Edit edit = EDITS.get(file);
    if (edit == null || !text.contains(node.value())) {
      return text;
    }
    ConfigWithoutNode after = edit.of(text, node);
    notes.addAll(after.notes());
    return after.text();
  }

  /** Whether something of the node is left. */
  public boolean hasRemainingFiles(NodeName node) throws IOException {
    return tree.exists(directory(node));
  }

  /** Removes only the node's credentials, for a host that takes over its name, guests and rules. */
  public void forgetIdentity(NodeName node) throws IOException {
    tree.remove(directory(node) + "/pve-ssl.pem");
    tree.remove(directory(node) + "/pve-ssl.key");
    forgetFencing(node);
    for (String keys : List.of("priv/known_hosts", "priv/authorized_keys")) {
      edit(keys, node, new ArrayList<>());
    }
  }

  /** Ends what is recorded about the disks of an earlier host with this name, if there was one. */
  public void endInstallation(NodeName node) throws IOException {
    Map<VmId, ReplicaCatalog> catalogs = new TreeMap<>();
    for (String name : tree.list("replicas")) {
      if (VmId.isValid(name)) {
        VmId guest = VmId.parse(name);
        tree.read(ReplicaCatalog.path(guest))
            .ifPresent(text -> catalogs.put(guest, ReplicaCatalogText.parse(text)));
      }
    }
    LocalData ended = LocalData.read(tree::read, node).ended(node, catalogs);
    if (hasRemainingFiles(node) || !ended.gaps().isEmpty()) {
      tree.directories(directory(node));
      tree.write(LocalData.path(node), ended.text());
    }
  }

  /**
   * Removes everything but guests, which another node may still need.
   *
   * @return what the administrator still has to decide, one sentence each
   */
  public List<String> clean(NodeName node) throws IOException {
    List<String> notes = new ArrayList<>();
    for (String file : EDITS.keySet()) {
      edit(file, node, notes);
    }
    forgetFencing(node);
    List<String> guests = guests(node);
    if (guests.isEmpty()) {
      removeAll(directory(node));
      removeLock("priv/lock/ha_agent_" + node + "_lock");
    } else {
      tree.remove(directory(node) + "/pve-ssl.pem");
      tree.remove(directory(node) + "/pve-ssl.key");
      notes.add(
          "the node was removed, but still has guests ("
              + String.join(", ", guests)
              + "): move their configuration files from /etc/pve/"
              + directory(node)
              + " to another node's directory, then run the same command again");
    }
    notes.addAll(mentions(node));
    return notes;
  }

  private void forgetFencing(NodeName node) throws IOException {
    tree.remove(LedgerFile.path(node));
    HaFiles files = new HaFiles(tree);
    new FenceCheckFiles(files).forget(node);
    new OperatorOff(files).clear(node);
  }

  private void edit(String file, NodeName node, List<String> notes) throws IOException {
    if (!tree.exists(file)) {
      return;
    }
    try {
      lock.hold(
          file,
          () -> {
            String before = tree.read(file).orElse("");
            ConfigWithoutNode after = requireNonNull(EDITS.get(file)).of(before, node);
            if (!after.text().equals(before)) {
              tree.write(file, after.text());
            }
            after.notes().forEach(note -> notes.add(file + ": " + note));
            return null;
          });
    } catch (IOException | RuntimeException failed) {
      throw failed;
    } catch (Exception failed) {
      throw new IOException(failed);
    }
  }

  private List<String> guests(NodeName node) throws IOException {
    List<String> guests = new ArrayList<>();
    for (String kind : GUESTS) {
      for (String file : tree.list(directory(node) + "/" + kind)) {
        if (file.endsWith(".conf")) {
          guests.add(file.substring(0, file.length() - ".conf".length()));
        }
      }
    }
    return guests;
  }

  private void removeAll(String path) throws IOException {
    for (String name : tree.list(path)) {
      removeAll(path + "/" + name);
    }
    tree.remove(path);
  }

  /** Nothing needs the node's lock when it has no guests. */
  private void removeLock(String path) throws IOException {
    if (tree.exists(path)) {
      try {
        tree.touch(path, Instant.EPOCH);
      } catch (IOException expected) {
        // The file system always refuses, but the request makes it drop an expired lock.
      }
      tree.remove(path);
    }
  }

  /** The references to the node in the files that are not edited. */
  private List<String> mentions(NodeName node) throws IOException {
    NamedObject removed = NamedObject.Kind.NODE.named(node.value());
    List<String> notes = new ArrayList<>();
    for (String file : ReferenceTable.sharedFiles()) {
      if (EDITS.containsKey(file)) {
        continue;
      }
      try {
        List<String> holders =
            ReferenceTable.read(file, tree.read(file).orElse("")).references().stream()
                .filter(reference -> reference.required() && reference.target().equals(removed))
                .map(reference -> reference.holder().text())
                .distinct()
                .toList();
        if (!holders.isEmpty()) {
          notes.add(
              "/etc/pve/%s still refers to the node: change or remove %s"
                  .formatted(file, String.join(", ", holders)));
        }
      } catch (InvalidInput unreadable) {
        notes.add("/etc/pve/" + file + " cannot be read: " + ErrorText.describe(unreadable));
      }
    }
    return notes;
  }

  private static String directory(NodeName node) {
    return "nodes/" + node;
  }
}
