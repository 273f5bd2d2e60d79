package org.quorate.api.storage;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rights.StorageRights;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.storage.Content;
import org.quorate.storage.DiskSize;
import org.quorate.storage.config.StorageFile;
import org.quorate.storage.download.AddressGuard;
import org.quorate.storage.download.Download;
import org.quorate.storage.node.Storages;
import org.quorate.storage.transfer.Checksum;
import org.quorate.storage.transfer.FileTransfers;

/** Uploads of files to a storage, and downloads from a web server. */
final class TransferMethods implements MethodSet {
  private static final Type KIND = Type.oneOf("iso", "vztmpl", "import");

  private final Storages storages;
  private final FileTransfers transfers;
  private final StorageFile configuration;
  private final AddressGuard guard;

  TransferMethods(Storages storages, StorageFile configuration) {
    this(storages, configuration, AddressGuard.THIS_NODE);
  }

  TransferMethods(Storages storages, StorageFile configuration, AddressGuard guard) {
    this.guard = guard;
    this.configuration = configuration;
    this.storages = storages;
    this.transfers = new FileTransfers(storages);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            StorageMethods.ONE + "/upload",
            "Upload an ISO image, a template or a disk image as a multipart form.",
            withChecksum(
                    Parameters.builder()
                        .required("content", KIND, "Content type")
                        .required(
                            "filename",
                            Type.text(255),
                            "The file; must be the last part of the form")
                        .noEffect(
                            "tmpfilename",
                            Type.STRING,
                            "the file is the last part of the multipart form"))
                .build(),
            new StorageRights(storages).upload(),
            this::upload),
        new Method(
            Verb.POST,
            StorageMethods.ONE + "/download-url",
            "Download an ISO image, a template or a disk image from a URL.",
            withChecksum(
                    Parameters.builder()
                        .required("content", KIND, "Content type")
                        .required("filename", Type.text(255), "Name of the file to create")
                        .required("url", Type.text(2048), "URL of the file")
                        .optional(
                            "compression",
                            Type.oneOf("gz"),
                            "Decompress the download with this algorithm")
                        .optional(
                            "verify-certificates",
                            Type.BOOLEAN,
                            "Verify the server's TLS certificate (default: 1)"))
                .build(),
            Permission.on("/storage/{storage}", "Datastore.AllocateTemplate")
                .and(StorageRights.FETCH),
            this::download),
        new Method(
            Verb.GET,
            "/nodes/{node}/query-url-metadata",
            "Get the size and name of the file at a URL.",
            Parameters.builder()
                .required("url", Type.text(2048), "URL of the file")
                .optional(
                    "verify-certificates",
                    Type.BOOLEAN,
                    "Verify the server's TLS certificate (default: 1)")
                .build(),
            StorageRights.FETCH,
            Answering.with(UrlMetadata.class, this::metadata)));
  }

  private static Content content(Call call) {
    return Content.of(call.string("content")).orElseThrow();
  }

  private Download downloads(Call call) throws IOException {
    return Download.of(call.flag("verify-certificates", true), configuration.datacenter(), guard);
  }

  record UrlMetadata(@Nullable String filename, @Nullable Long size, Optional<String> mimetype) {}

  private UrlMetadata metadata(Call call) throws IOException, InterruptedException {
    Download download = downloads(call);
    Download.File file = download.open("HEAD", Download.uri(call.string("url")));
    file.content().close();

    String name = String.valueOf(file.uri().getPath()).replaceFirst("^.*/", "");
    return new UrlMetadata(
        name.isEmpty() ? null : name,
        file.length() < 0
            ? null
            : new DiskSize(Math.min(file.length(), DiskSize.MAX_BYTES)).bytes(),
        file.type().map(type -> type.replaceFirst("\\s*;.*", "")));
  }

  private static Parameters.Builder withChecksum(Parameters.Builder to) {
    return to.optional(
            "checksum", Type.matching("[0-9A-Fa-f]{32,128}"), "Expected checksum of the file")
        .optional(
            "checksum-algorithm",
            Type.oneOf("md5", "sha1", "sha224", "sha256", "sha384", "sha512"),
            "Checksum algorithm")
        .requires("checksum", "checksum-algorithm")
        .requires("checksum-algorithm", "checksum");
  }

  private static Checksum checksum(Call call) {
    return Checksum.of(
        call.optional("checksum-algorithm").orElse(""), call.optional("checksum").orElse(""));
  }

  private static FileTransfers.Target target(Call call) {
    return new FileTransfers.Target(
        new StorageId(call.path("storage")), content(call), call.string("filename"));
  }

  private Object upload(Call call) throws IOException {
    InputStream file =
        call.file()
            .orElseThrow(() ->
                ApiException.parameter(
                    "filename",
                    Message.of(
                        "storage.upload-not-multipart",
                        "Send the file as a part of a multipart form.")));
    FileTransfers.Stored stored = transfers.upload(file, target(call), checksum(call));
    String told = "'" + stored.id() + "' was uploaded, " + stored.bytes() + " bytes";
    return call.tasks().start("imgcopy", "", call.user(), log -> log.line(told)).toString();
  }

  private Object download(Call call) throws IOException {
    FileTransfers.Target target = target(call);
    URI uri = Download.uri(call.string("url"));
    boolean gzip = call.optional("compression").isPresent();
    Checksum checksum = checksum(call);
    Download download = downloads(call);
    transfers.requireAbsent(target);
    return call.tasks()
        .start(
            "download",
            target.storage().value(),
            call.user(),
            log -> transfers.download(download, uri, gzip, target, checksum, log))
        .toString();
  }
}
