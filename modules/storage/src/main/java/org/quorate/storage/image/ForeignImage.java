package org.quorate.storage.image;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.DiskSize;
import org.quorate.storage.QcowHeader;
import tools.jackson.databind.json.JsonMapper;

/**
 * A disk image from outside the cluster that was found to be self-contained: it has no backing
 * file, external data file, VMDK extent or VMDK parent. The check reads the headers itself, because
 * {@code qemu-img info} already follows some of these references. It can be used until its file is
 * closed.
 */
public final class ForeignImage {
  private static final String RAW = "raw";
  private static final String QCOW2 = "qcow2";
  private static final String VMDK = "vmdk";

  private static final String VMDK_MAGIC = "KDMV";
  private static final int VMDK_CAPACITY_AT = 12;
  private static final int VMDK_DESCRIPTOR_AT = 28;
  private static final int SECTOR = 512;

  /** QEMU looks for a VMDK's parent in the 10 KiB after the first sector. */
  private static final int HEAD_BYTES = 64 << 10;

  private static final Duration INFO_LIMIT = Duration.ofSeconds(30);

  /** Headers state how much qemu-img allocates. The tables of real images take a few MiB. */
  private static final long MAX_MEMORY_BYTES = 1L << 30;

  /**
   * The command that runs a qemu-img which copies such an image. It limits writable memory and not
   * the address space, of which each thread of a storage library reserves much that it never uses.
   */
  public static final List<String> COPY_LAUNCHER =
      List.of("prlimit", "--core=0", "--data=" + MAX_MEMORY_BYTES, "--");

  private static final List<String> INFO_LAUNCHER =
      List.of(
          "prlimit",
          "--core=0",
          "--as=" + MAX_MEMORY_BYTES,
          "--cpu=" + INFO_LIMIT.toSeconds(),
          "--");

  /** How {@code qemu-img check} reports a missing cluster of a qcow2 and of a VMDK image. */
  private static final Pattern BEYOND_THE_END =
      Pattern.compile("exceeding the end of the file|points after EOF");

  private final FileRange content;
  private final String format;

  private ForeignImage(FileRange content, String format) {
    this.content = content;
    this.format = format;
  }

  /**
   * Checks a whole file under its own name.
   *
   * @throws InvalidInput if it refers to another file or has an unsupported format
   */
  public static ForeignImage of(FileRange file) throws IOException {
    return of(file, String.valueOf(file.origin().getFileName()));
  }

  /**
   * Checks an image. A {@code .raw} or {@code .iso} file and a block device are raw whatever they
   * contain, since a guest may have written it. Otherwise the header decides, because cloud images
   * in qcow2 are commonly named {@code .img}.
   *
   * @throws InvalidInput if it refers to another file or has an unsupported format
   */
  public static ForeignImage of(FileRange content, String fileName) throws IOException {
    String name = fileName.toLowerCase(Locale.ROOT);
    boolean device = content.isBlockDevice() && !name.endsWith(".qcow2");
    if (device || name.endsWith(".raw") || name.endsWith(".iso")) {
      return new ForeignImage(content, RAW);
    }
    Optional<String> marked = requireNoReference(content);
    if (marked.isEmpty() && !name.endsWith(".img")) {
      throw new InvalidInput(
          Message.of(
              "image.unknown-format",
              "'{image}' is not a qcow2 image or a single-file VMDK image: give it the extension .raw if it is a raw image, or convert it with 'qemu-img convert -O qcow2'",
              content.label()));
    }
    return new ForeignImage(content, marked.orElse(RAW));
  }

  /**
   * Refuses a file whose header refers to another file, whatever its name is.
   *
   * @return the format of its header; empty if it has none
   */
  static Optional<String> requireNoReference(FileRange content) throws IOException {
    byte[] head = content.read(0, HEAD_BYTES);
    String what = "'" + content.label() + "'";
    if (QcowHeader.isMarked(head)) {
      QcowHeader.parse(head)
          .orElseThrow(() ->
              new InvalidInput(
                  Message.of(
                      "image.too-large",
                      "{image} declares a virtual size above the limit of {max} TiB: check it with 'qemu-img info' on the source system",
                      what,
                      DiskSize.MAX_BYTES >> 40)))
          .requireAlone(what);
      return Optional.of(QCOW2);
    }
    String text = new String(head, StandardCharsets.ISO_8859_1);
    boolean sparse = text.startsWith(VMDK_MAGIC) && head.length >= SECTOR;
    if (text.startsWith("# Disk DescriptorFile") || (sparse && hasReference(content, head))) {
      throw new InvalidInput(QcowHeader.notStandalone(what));
    }
    return sparse ? Optional.of(VMDK) : Optional.empty();
  }

  /** With a capacity of 0, QEMU opens the extents that the embedded descriptor lists. */
  private static boolean hasReference(FileRange vmdk, byte[] head) throws IOException {
    ByteBuffer header = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
    return header.getLong(VMDK_CAPACITY_AT) == 0
        || namesParent(head)
        || namesParent(vmdk.read(header.getLong(VMDK_DESCRIPTOR_AT) * SECTOR, HEAD_BYTES));
  }

  private static boolean namesParent(byte[] descriptor) {
    return new String(descriptor, StandardCharsets.ISO_8859_1).contains("parentFileNameHint");
  }

  /** Its name in messages. */
  public String label() {
    return content.label();
  }

  /** Whether it is read as raw although it begins with a qcow2 header. */
  public boolean looksMisnamed() throws IOException {
    return format.equals(RAW) && QcowHeader.isMarked(content.read(0, QcowHeader.LENGTH));
  }

  /** The image as the source of a qemu-img command. */
  public List<String> arguments() throws IOException {
    Map<String, Object> node = new LinkedHashMap<>();
    node.put("driver", format);
    node.put("file", content.node());
    if (!format.equals(RAW)) {
      node.put("backing", BlockOptions.NO_BACKING);
    }
    return List.of("-f", format, BlockOptions.fileName(node));
  }

  /**
   * The size of the disk in it.
   *
   * @throws InvalidInput if the image is damaged or empty
   */
  public DiskSize size() throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(INFO_LAUNCHER);
    argv.addAll(List.of("qemu-img", "info", "--output=json"));
    argv.addAll(arguments());
    Program.Result info = Program.run(argv, INFO_LIMIT);
    if (info.exitCode() != 0) {
      String why = info.errors().replaceFirst("^qemu-img: Could not open 'json:.*}': ", "");
      throw new InvalidInput(
          Message.of("image.unreadable", "'{image}' cannot be read: {why}", label(), why));
    }
    long bytes = JsonMapper.shared().readTree(info.output()).path("virtual-size").asLong(0);
    if (bytes == 0) {
      throw new InvalidInput(
          Message.of("image.empty", "'{image}' is empty: copy or upload it again", label()));
    }
    return new DiskSize(bytes);
  }

  /**
   * Refuses a truncated image, whose missing clusters {@code qemu-img convert} would copy as zeros
   * without an error. The check's exit code is of no use: it also reports wrong reference counts,
   * which do not affect a copy.
   */
  public void requireComplete() throws IOException, InterruptedException {
    if (format.equals(RAW)) {
      return;
    }
    List<String> argv = new ArrayList<>(COPY_LAUNCHER);
    argv.addAll(List.of("qemu-img", "check"));
    argv.addAll(arguments());
    if (BEYOND_THE_END
        .matcher(Program.of(argv).endWithDaemon().run(Program.NO_LIMIT).errors())
        .find()) {
      throw new InvalidInput(
          Message.of(
              "image.truncated", "'{image}' is truncated: copy or upload it again", label()));
    }
  }
}
