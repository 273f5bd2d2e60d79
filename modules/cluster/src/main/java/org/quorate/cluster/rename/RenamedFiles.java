package org.quorate.cluster.rename;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.OperatorOff;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.ReferenceTable;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.tree.replication.ReplicaCatalogText;

/** Renames a node in /etc/pve, except in corosync.conf and HA's status. It can be repeated. */
record RenamedFiles(Tree tree, FileLock lock, NodeName from, NodeName to) {
  /** The node writes these again under its new name. */
  private static final Set<String> DROPPED = Set.of("pve-ssl.pem", "pve-ssl.key", "lrm_status");

  /** Notes about a guest precede it. The record of its disks follows, or it would be pruned. */
  private static final Comparator<String> ORDER =
      Comparator.<String, Boolean>comparing("local-data"::equals)
          .thenComparing(name -> GuestType.directories().contains(name));

  /** What an earlier node of the new name has left, which would then apply to this one. */
  List<Message> obstacles() throws IOException {
    List<Message> found = new ArrayList<>();
    if (new HaFiles(tree).homes().containsValue(to)) {
      found.add(
          Message.of(
              "rename.directory-used",
              "/etc/pve/nodes/{name} has guests: move their files to another node's directory",
              to));
    }
    for (String file : ReferenceTable.sharedFiles()) {
      ReferenceTable.read(file, tree.read(file).orElse("")).references().stream()
          .filter(place -> place.target().equals(NamedObject.Kind.NODE.named(to.value())))
          .forEach(place ->
              found.add(
                  Message.of(
                      "rename.name-referenced",
                      "{holder} in {file} already names {name}: remove that",
                      place.holder(),
                      file,
                      to)));
    }
    return found;
  }

  String references(String file, String text) {
    return ReferenceTable.withNodeRenamed(file, text, from, to);
  }

  /** The guests move last: one that arrives before its replica catalog looks like a failover. */
  void apply(Progress log) throws IOException {
    for (String guest : tree.list("replicas")) {
      if (VmId.isValid(guest)) {
        edit("replicas/" + guest, text -> ReplicaCatalogText.withNodeRenamed(text, from, to), log);
      }
    }
    for (String guest : tree.list(ReplicaIndex.DIRECTORY)) {
      if (VmId.isValid(guest)) {
        edit(
            ReplicaIndex.path(VmId.parse(guest)),
            text -> ReplicaIndex.withNodeRenamed(text, from, to),
            log);
      }
    }
    for (String file : ReferenceTable.sharedFiles()) {
      edit(file, text -> references(file, text), log);
    }
    moveRecords("ha/fence-checks", "");
    moveRecords("ha/fence-drills", "");
    moveRecords("priv/health", "backups-");
    moveRecords("priv/backup-runs", "");
    for (NodeName node : List.of(from, to)) {
      tree.remove(LedgerFile.path(node));
      new OperatorOff(new HaFiles(tree)).clear(node);
    }
    String old = Pattern.quote(from.value());
    for (String file : List.of("priv/known_hosts", "nodes/" + from + "/ssh_known_hosts")) {
      edit(file, text -> text.replaceAll("(?m)^" + old + "(?=[ ,])", to.value()), log);
    }
    edit(
        "priv/authorized_keys",
        text -> text.replaceAll("(?m) root@" + old + "$", " root@" + to),
        log);
    move("nodes/" + from, "nodes/" + to);
    log.line("moved /etc/pve/nodes/%s to /etc/pve/nodes/%s".formatted(from, to));
  }

  private void edit(String file, UnaryOperator<String> edit, Progress log) throws IOException {
    if (tree.read(file).filter(text -> !edit.apply(text).equals(text)).isPresent()) {
      lock.edit(
          file,
          () -> {
            Optional<String> text = tree.read(file);
            if (text.isPresent()) {
              tree.write(file, edit.apply(text.get()));
            }
          });
      log.line("updated /etc/pve/" + file);
    }
  }

  private void moveRecords(String directory, String prefix) throws IOException {
    String old = prefix + from + ".";
    for (String name : tree.list(directory)) {
      if (name.startsWith(old)) {
        tree.move(
            directory + "/" + name,
            directory + "/" + prefix + to + "." + name.substring(old.length()));
      }
    }
  }

  /** The cluster file system renames no directory that has entries. */
  private void move(String source, String target) throws IOException {
    tree.directories(target);
    for (String name : tree.list(source).stream().sorted(ORDER).toList()) {
      String path = source + "/" + name;
      if (DROPPED.contains(name)) {
        tree.remove(path);
      } else if (Files.isDirectory(tree.root().resolve(path))) {
        move(path, target + "/" + name);
      } else {
        tree.move(path, target + "/" + name);
      }
    }
    tree.remove(source);
  }
}
