package org.quorate.offsite.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.tree.Mount;
import org.quorate.tree.batch.ReplicatedWrite;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaIndex;

/** The {@link ReplicaIndex} files. A damaged one hides only its own replica. */
public record ReplicaIndexes(Path etcPve) {
  public List<ReplicaIndex> all() throws IOException {
    List<ReplicaIndex> all = new ArrayList<>();
    for (VmId vmid : ReplicaIndex.ids(etcPve)) {
      read(vmid).ifPresent(all::add);
    }
    return all;
  }

  public Optional<ReplicaIndex> read(VmId vmid) throws IOException {
    return Mount.file(file(vmid))
        .flatMap(file -> ReplicaIndex.parse(file.text()))
        .filter(index -> index.id().equals(vmid));
  }

  public Optional<ReplicaIndex> find(GuestIdentity guest) throws IOException {
    return all().stream().filter(index -> index.guest().equals(guest)).findAny();
  }

  public ReplicaIndex require(VmId vmid) throws IOException {
    return read(vmid).orElseThrow(() -> missing(vmid));
  }

  public ReplicaIndex require(GuestIdentity guest) throws IOException {
    return find(guest).orElseThrow(() -> missing(guest));
  }

  private static Refused missing(Object guest) {
    return Refused.missing(
        Message.of(
            "remote-replica.missing",
            "the replica of guest {guest} does not exist in this cluster: see 'quorate remote replicas'",
            guest));
  }

  /** What prevents the removal of a remote. */
  public List<Message> usesOf(RemoteName remote) throws IOException {
    return all().stream()
        .filter(index -> index.remote().equals(remote.value()))
        .map(index ->
            Message.of(
                "remote-replica.uses-remote",
                "the replica {vmid} ('quorate remote replica remove {vmid}')",
                index.vmid()))
        .toList();
  }

  /** Whether the ID has a file, even a damaged one. */
  boolean reserves(VmId vmid) throws IOException {
    return Mount.file(file(vmid)).isPresent();
  }

  /** Writes the file unless it has that content. */
  void write(ReplicaIndex index) throws IOException {
    String text = index.text();
    if (!Mount.file(file(index.id())).map(FileText::text).equals(Optional.of(text))) {
      Files.createDirectories(etcPve.resolve(ReplicaIndex.DIRECTORY));
      ReplicatedWrite.replace(file(index.id()), text.getBytes(StandardCharsets.UTF_8));
    }
  }

  void remove(VmId vmid) throws IOException {
    Files.deleteIfExists(file(vmid));
  }

  private Path file(VmId vmid) {
    return etcPve.resolve(ReplicaIndex.path(vmid));
  }
}
