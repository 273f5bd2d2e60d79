package org.quorate.container.catalog;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.GZIPInputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.download.AddressGuard;
import org.quorate.storage.download.Download;
import org.quorate.storage.node.Storages;
import org.quorate.storage.transfer.Checksum;
import org.quorate.storage.transfer.FileTransfers;
import org.quorate.tree.Tree;

/** The templates of all mirrors, as this node knows them. */
public final class TemplateCatalog {
  /** The commands are those of the container guide. */
  private static final Message WITHOUT_MIRROR =
      Message.of(
          "ct.catalog.build",
          "To build a Debian 13 template instead, install mmdebstrap and zstd, and run '{command}'",
          "mkdir -p /var/lib/vz/template/cache && mmdebstrap"
              + " --include=ca-certificates,dbus,openssh-server trixie"
              + " /var/lib/vz/template/cache/debian-13.tar.zst");

  /** Mirrors replace their templates every few weeks. */
  public static final Duration REFRESH_INTERVAL = Duration.ofDays(1);

  /** The network may not be ready when the daemon starts. */
  public static final Duration FIRST_REFRESH = Duration.ofMinutes(30);

  private static final ReadLimit SIGNATURE_LIMIT = ReadLimit.kibibytes(64);

  private final TemplateMirrors mirrors;
  private final Tree tree;
  private final Storages storages;
  private final IndexCache cache;
  private final AddressGuard guard;

  /** Held while the cache changes. */
  private final ReentrantLock updating = new ReentrantLock();

  /**
   * @param state the node's persistent state, normally {@code /var/lib/quorate}
   */
  public TemplateCatalog(
      TemplateMirrors mirrors, Tree tree, Storages storages, Path state, AddressGuard guard) {
    this.mirrors = mirrors;
    this.tree = tree;
    this.storages = storages;
    this.cache = new IndexCache(state.resolve("template-indexes"));
    this.guard = guard;
  }

  /** By section and name. If several mirrors have a name, the first one's template is listed. */
  public List<Appliance> available() throws IOException {
    Map<String, Appliance> byName = new LinkedHashMap<>();
    for (Mirror mirror : mirrors.list(_ -> {})) {
      cached(mirror).forEach(appliance -> byName.putIfAbsent(appliance.template(), appliance));
    }
    return byName.values().stream()
        .sorted(Comparator.comparing(Appliance::section).thenComparing(Appliance::template))
        .toList();
  }

  private List<Appliance> cached(Mirror mirror) {
    try {
      return cache.read(mirror).map(ApplianceIndex::appliances).orElse(List.of());
    } catch (IOException | InvalidInput unreadable) {
      // The next update replaces the copy, or reports why it cannot.
      return List.of();
    }
  }

  /** Fetches every index. A mirror that fails keeps its previous one, and fails the update. */
  public void update(Progress log) throws IOException, InterruptedException {
    List<Mirror> all = requireMirrors(log);
    List<String> failures = fetchAll(all, log);
    if (!failures.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
    log.line("update successful");
  }

  /** The periodic update, which does nothing without a mirror. */
  public void refresh() throws IOException, InterruptedException {
    if (!mirrors.list(_ -> {}).isEmpty()) {
      update(Progress.SILENT);
    }
  }

  private List<Mirror> requireMirrors(Progress log) throws IOException {
    List<Mirror> all = mirrors.list(log::warn);
    if (all.isEmpty()) {
      throw new Refused(
          Message.of(
              "ct.mirror.none",
              "no template mirror is configured: add one with 'pveam mirror add NAME URL --keyring FILE'. {alternative}",
              WITHOUT_MIRROR));
    }
    return all;
  }

  /** Returns the failures. */
  private List<String> fetchAll(List<Mirror> all, Progress log)
      throws IOException, InterruptedException {
    List<String> failures = new ArrayList<>();
    updating.lockInterruptibly();
    try {
      cache.retain(all);
      for (Mirror mirror : all) {
        try {
          fetch(mirror, log);
        } catch (IOException | InvalidInput failed) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          failures.add("cannot update mirror '" + mirror.id() + "': " + ErrorText.describe(failed));
        }
      }
    } finally {
      updating.unlock();
    }
    return failures;
  }

  private void fetch(Mirror mirror, Progress log) throws IOException, InterruptedException {
    log.line("downloading " + mirror.index());
    byte[] bytes = read(mirror, mirror.index(), ApplianceIndex.LIMIT);
    if (mirror.isCompressed()) {
      try (InputStream plain = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
        bytes = ApplianceIndex.LIMIT.readBytes(plain, "the decompressed index");
      }
    }
    if (mirror.keyring().isPresent()) {
      log.line("downloading " + mirror.signature());
      mirror.keyring().get().verify(bytes, read(mirror, mirror.signature(), SIGNATURE_LIMIT));
    } else {
      log.warn(
          "the signature of mirror '" + mirror.id() + "' is not verified (verify-signature 0)");
    }
    ApplianceIndex index = ApplianceIndex.parse(mirror, new String(bytes, StandardCharsets.UTF_8));
    index.problems().forEach(log::warn);
    if (index.appliances().isEmpty()) {
      throw new IOException("its index lists no usable template. Check the URL");
    }
    cache.write(mirror, bytes);
    log.line("mirror '%s': %d available".formatted(mirror.id(), index.appliances().size()));
  }

  private byte[] read(Mirror mirror, URI uri, ReadLimit limit) throws IOException {
    try (InputStream in = client(mirror).open("GET", uri).content()) {
      return limit.readBytes(in, "the response");
    } catch (IOException failed) {
      throw new IOException("cannot download " + uri + ": " + ErrorText.describe(failed), failed);
    }
  }

  private Download client(Mirror mirror) throws IOException {
    return Download.of(true, tree.read("datacenter.cfg").orElse(""), mirror.guard(guard));
  }

  /** Refuses a download that cannot succeed, before its task starts. */
  public void requireDownloadable(StorageId storage) throws IOException {
    storages.files(storage).requireContent(Content.TEMPLATES);
    requireMirrors(Progress.SILENT);
  }

  /**
   * Downloads a template, unless the storage has it with the right checksum. The indexes are
   * updated first if they lack the name.
   */
  public void download(StorageId storage, String template, Progress log)
      throws IOException, InterruptedException {
    if (find(template).isEmpty()) {
      fetchAll(requireMirrors(log), log).forEach(log::warn);
    }
    Appliance appliance =
        find(template)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "ct.catalog.not-offered",
                        "no mirror offers the template '{template}': see 'pveam available'",
                        Quoted.of(template))));
    VolumeId volume = new VolumeId(storage, Content.TEMPLATES.word() + "/" + template);
    Path file = storages.path(volume);
    if (Files.isRegularFile(file)) {
      requireSame(volume, file, appliance);
      log.line("'" + volume + "' already exists and has the correct checksum");
      return;
    }
    new FileTransfers(storages)
        .download(
            client(appliance.mirror()),
            appliance.location(),
            false,
            new FileTransfers.Target(storage, Content.TEMPLATES, template),
            Checksum.of("sha512", appliance.sha512()),
            log);
  }

  private Optional<Appliance> find(String template) throws IOException {
    return available().stream().filter(one -> one.template().equals(template)).findFirst();
  }

  private static void requireSame(VolumeId volume, Path file, Appliance appliance)
      throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      if (!DigestUtils.sha512Hex(in).equals(appliance.sha512())) {
        throw new Refused(
            Message.of(
                "ct.catalog.other-checksum",
                "'{volume}' already exists with another checksum: remove it first with 'pveam remove'",
                volume));
      }
    }
  }
}
