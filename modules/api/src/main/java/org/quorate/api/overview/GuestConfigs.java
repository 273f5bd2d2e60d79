package org.quorate.api.overview;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.GuestConfig;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.VolumeId;

/** The guests that have a configuration, whatever node they belong to. */
public final class GuestConfigs {
  private static final String SUFFIX = ".conf";

  /** VMs and containers share one range of numbers. */
  enum Kind {
    VM("qemu", "qemu-server", "vm"),
    CONTAINER("lxc", "lxc", "ct");

    /** In the API's rows. */
    final String type;

    /** Below the node's. */
    final String directory;

    /** In the HA manager's service names. */
    final String service;

    Kind(String type, String directory, String service) {
      this.type = type;
      this.directory = directory;
      this.service = service;
    }
  }

  /** One guest. */
  public record Guest(NodeName node, Kind kind, VmId id, GuestConfig config) {
    String name() {
      return switch (kind) {
        case VM -> config.get("name", "VM " + id);
        case CONTAINER -> config.get("hostname", "CT " + id);
      };
    }
  }

  private final Path etcPve;
  private final KnownGuests known;

  public GuestConfigs(Path etcPve) {
    this.etcPve = etcPve;
    known = new KnownGuests(etcPve);
  }

  Path etcPve() {
    return etcPve;
  }

  /**
   * All guests of all nodes. Directories that are no node's are passed over.
   *
   * @throws ApiException status 500 while /etc/pve is not mounted
   */
  public List<Guest> all() {
    try {
      Optional<List<Guest>> listed = known.all();
      return listed.isPresent() ? listed.get() : found();
    } catch (IOException e) {
      throw EtcPve.unavailable(e);
    }
  }

  /** Where the cluster file system does not list them. */
  private List<Guest> found() throws IOException {
    List<Guest> out = new ArrayList<>();
    try (DirectoryStream<Path> nodes = Files.newDirectoryStream(etcPve.resolve("nodes"))) {
      for (Path node : nodes) {
        NodeName name = NodeName.of(String.valueOf(node.getFileName())).orElse(null);
        if (name != null) {
          for (Kind kind : Kind.values()) {
            addNode(name, kind, out);
          }
        }
      }
    }
    return out;
  }

  /** The guest's configuration; empty when there is none. */
  public GuestConfig config(VmId vmid) {
    return all().stream()
        .filter(guest -> guest.id().equals(vmid))
        .findFirst()
        .map(Guest::config)
        .orElseGet(() -> GuestConfig.parse(""));
  }

  /** The guest whose configuration names its volume, snapshots included; empty when none does. */
  public Optional<VmId> user(VolumeId volume) {
    return volume
        .owner()
        .filter(
            owner ->
                all().stream()
                    .filter(guest -> guest.id().equals(owner))
                    .anyMatch(guest -> names(guest, volume)));
  }

  private boolean names(Guest guest, VolumeId volume) {
    Path file =
        etcPve
            .resolve("nodes")
            .resolve(guest.node().value())
            .resolve(guest.kind().directory)
            .resolve(guest.id() + SUFFIX);
    try {
      VolumeId own = volume.own();
      return Pattern.compile(
              "[ :=,]"
                  + own.storage()
                  + ":(([0-9]+/)?base-[^/,\\s]+/)?"
                  + Pattern.quote(own.name())
                  + "(?=[,\\s]|$)")
          .matcher(FileText.of(ReadLimit.DEFAULT.readBytes(file)).text())
          .find();
    } catch (IOException unreadable) {
      throw EtcPve.unavailable(unreadable);
    }
  }

  /** The text of datacenter.cfg; empty when there is none. */
  public String datacenterCfg() {
    try {
      return FileText.of(ReadLimit.DEFAULT.readBytes(etcPve.resolve("datacenter.cfg"))).text();
    } catch (NoSuchFileException absent) {
      return "";
    } catch (IOException e) {
      throw EtcPve.unavailable(e);
    }
  }

  private void addNode(NodeName node, Kind kind, List<Guest> out) throws IOException {
    Path directory = etcPve.resolve("nodes").resolve(node.value()).resolve(kind.directory);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path file : files) {
        add(node, kind, file, out);
      }
    } catch (NoSuchFileException | NotDirectoryException none) {
      // A node without guests.
    }
  }

  static Guest read(Path etcPve, NodeName node, Kind kind, VmId id) throws IOException {
    Path directory = etcPve.resolve("nodes").resolve(node.value()).resolve(kind.directory);
    return read(node, kind, id, directory.resolve(id + SUFFIX));
  }

  private static Guest read(NodeName node, Kind kind, VmId id, Path file) throws IOException {
    String text = FileText.of(ReadLimit.DEFAULT.readBytes(file)).text();
    return new Guest(node, kind, id, GuestConfig.parse(text));
  }

  private static void add(NodeName node, Kind kind, Path file, List<Guest> out) throws IOException {
    String name = String.valueOf(file.getFileName());
    try {
      VmId id = VmId.parse(name.substring(0, name.length() - SUFFIX.length()));
      out.add(read(node, kind, id, file));
    } catch (InvalidInput notAGuest) {
      // A stray file is not a guest.
    } catch (NoSuchFileException moved) {
      // It moved to another node between listing and reading; the next look finds it there.
    }
  }
}
