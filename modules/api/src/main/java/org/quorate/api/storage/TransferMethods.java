package org.quorate.api.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rights.StorageRights;
import org.quorate.api.storage.download.AddressGuard;
import org.quorate.api.storage.download.Download;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.storage.Content;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.directory.Receiving;
import org.quorate.storage.node.Storages;

/** Files that come to a storage: sent by a client, or fetched from a web server. */
final class TransferMethods implements MethodSet {
  private static final Type KIND = Type.oneOf("iso", "vztmpl", "import");
  private static final int CHUNK = 256 << 10;
  private static final int STEP = 10;

  /** Left free for the others on the storage. */
  private static final long RESERVE = 64L << 20;

  private final Storages storages;
  private final StorageFile configuration;
  private final AddressGuard guard;

  TransferMethods(Storages storages, StorageFile configuration) {
    this(storages, configuration, AddressGuard.THIS_NODE);
  }

  TransferMethods(Storages storages, StorageFile configuration, AddressGuard guard) {
    this.guard = guard;
    this.configuration = configuration;
    this.storages = storages;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            StorageMethods.ONE + "/upload",
            "Take in a CD's image, a template or a disk's image, sent as a form with a file.",
            Checksum.declare(
                    Parameters.builder()
                        .required("content", KIND, "What it is")
                        .required("filename", Type.text(255), "The file, as the form's last part")
                        .notHere("the file comes as the form's last part", "tmpfilename"))
                .build(),
            new StorageRights(storages).upload(),
            this::upload),
        new Method(
            Verb.POST,
            StorageMethods.ONE + "/download-url",
            "Fetch a CD's image, a template or a disk's image from a web server.",
            Checksum.declare(
                    Parameters.builder()
                        .required("content", KIND, "What it is")
                        .required("filename", Type.text(255), "What it will be called")
                        .required("url", Type.text(2048), "Where it is")
                        .optional("compression", Type.oneOf("gz"), "Unpack it on the way")
                        .optional("verify-certificates", Type.BOOLEAN, "0 trusts whoever answers"))
                .build(),
            Permission.on("/storage/{storage}", "Datastore.AllocateTemplate")
                .and(StorageRights.FETCH),
            this::download),
        new Method(
            Verb.GET,
            "/nodes/{node}/query-url-metadata",
            "How large a file on a web server is, and what it is called.",
            Parameters.builder()
                .required("url", Type.text(2048), "Where it is")
                .optional("verify-certificates", Type.BOOLEAN, "0 trusts whoever answers")
                .build(),
            StorageRights.FETCH,
            this::metadata));
  }

  private static Content content(Call call) {
    return Content.of(call.string("content")).orElseThrow();
  }

  private Object upload(Call call) throws IOException {
    InputStream file =
        call.file()
            .orElseThrow(
                () ->
                    ApiException.parameter("filename", "Send the file itself, as a form's part."));
    StorageId storage = new StorageId(call.path("storage"));
    Checksum checksum = Checksum.of(call);
    long bytes;
    try (Receiving receiving =
        storages.files(storage).receive(content(call), call.string("filename"))) {
      bytes = copy(file, receiving, checksum, room(storage), -1, Optional.empty());
      checksum.require();
      receiving.keep();
      String told = "'" + receiving.id() + "' was uploaded, " + bytes + " bytes";
      return call.tasks().start("imgcopy", "", call.user(), log -> log.line(told)).toString();
    }
  }

  private long room(StorageId storage) throws IOException {
    Storage.Space space = storages.space(storages.definition(storage));
    return Math.max(0, space.available() - RESERVE);
  }

  /** Copies all of it, or fails as soon as it is known not to fit. */
  private static long copy(
      InputStream from,
      Receiving to,
      Checksum checksum,
      long room,
      long length,
      Optional<Progress> log)
      throws IOException {
    requireRoom(length, room);
    byte[] chunk = new byte[CHUNK];
    long copied = 0;
    int told = 0;
    try (OutputStream out = checksum.adding(to.out())) {
      for (int read = from.read(chunk); read >= 0; read = from.read(chunk)) {
        if (Thread.interrupted()) {
          throw new IOException("stopped");
        }
        copied += read;
        requireRoom(copied, room);
        out.write(chunk, 0, read);
        int percent = length > 0 ? (int) (copied * 100 / length) : 0;
        if (percent >= told + STEP && log.isPresent()) {
          told = percent;
          log.get().line(percent + " %");
        }
      }
      out.flush();
      to.sync();
    }
    if (length >= 0 && copied != length) {
      throw new IOException("only " + copied + " of " + length + " bytes came");
    }
    return copied;
  }

  private static void requireRoom(long bytes, long room) throws IOException {
    if (bytes > room) {
      throw new IOException(
          "the storage has room for " + (room >> 20) + " MiB only: free some, or use another one");
    }
  }

  private Object download(Call call) throws IOException {
    StorageId storage = new StorageId(call.path("storage"));
    Content content = content(call);
    URI uri = Download.uri(call.string("url"));
    String name = call.string("filename");
    boolean packed = call.optional("compression").isPresent();
    Checksum checksum = Checksum.of(call);
    Download download = downloads(call);
    try (Receiving look = storages.files(storage).receive(content, name)) {
      requireNew(look);
    }
    return call.tasks()
        .start(
            "download",
            storage.value(),
            call.user(),
            log -> {
              log.line("downloading " + Download.shown(uri) + " to " + storage);
              Download.File file = download.open("GET", uri);
              try (InputStream in = file.content();
                  InputStream plain = packed ? new GZIPInputStream(in) : in;
                  Receiving receiving = storages.files(storage).receive(content, name)) {
                long length = packed ? -1 : file.length();
                long bytes =
                    copy(plain, receiving, checksum, room(storage), length, Optional.of(log));
                checksum.require();
                requireNew(receiving);
                receiving.keep();
                log.line("'" + receiving.id() + "' is there, " + bytes + " bytes");
              }
            })
        .toString();
  }

  private Download downloads(Call call) throws IOException {
    return Download.of(call.flag("verify-certificates", true), configuration.datacenter(), guard);
  }

  private static void requireNew(Receiving file) {
    if (file.replaces()) {
      throw ApiException.failed(
          "'" + file.id() + "' is there already: remove it first, or give another name");
    }
  }

  private Object metadata(Call call) throws IOException, InterruptedException {
    Download download = downloads(call);
    Download.File file = download.open("HEAD", Download.uri(call.string("url")));
    file.content().close();
    Map<String, Object> row = new LinkedHashMap<>();
    String name = String.valueOf(file.uri().getPath()).replaceFirst("^.*/", "");
    if (!name.isEmpty()) {
      row.put("filename", name);
    }
    if (file.length() >= 0) {
      row.put("size", new DiskSize(Math.min(file.length(), DiskSize.MAX_BYTES)).bytes());
    }
    file.type().ifPresent(type -> row.put("mimetype", type.replaceFirst("\\s*;.*", "")));
    return row;
  }
}
