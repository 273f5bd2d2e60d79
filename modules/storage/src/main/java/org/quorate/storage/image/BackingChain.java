package org.quorate.storage.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.storage.DiskFormat;

/**
 * Resolves a disk's backing files instead of QEMU, and only as far as its storage allows.
 *
 * @param allowed whether the second file may be the backing file of the first; both are normalized
 */
public record BackingChain(BiPredicate<Path, Path> allowed) {
  /** Longer than any chain of nested clones; also stops a circular chain. */
  public static final int MAX_LENGTH = 64;

  /** To QEMU a colon ends the name of a protocol, {@code nbd:} or {@code json:}. */
  private static final Pattern FILE = Pattern.compile("[^:\\p{Cntrl}]+");

  /**
   * A disk with its backing files. One that does not exist has none.
   *
   * @throws InvalidInput if a header refers to a file that is not allowed
   * @throws IOException if a backing file is missing
   */
  public Image of(Path disk, DiskFormat format) throws IOException {
    return Files.exists(disk) ? of(disk, disk, format, 0) : new Image(disk.toString(), format);
  }

  private Image of(Path disk, Path file, DiskFormat format, int depth) throws IOException {
    Optional<QcowFile> header =
        format == DiskFormat.QCOW2 ? Optional.of(QcowFile.read(file)) : Optional.empty();
    Optional<Path> next = header.flatMap(qcow -> next(file, qcow));
    if (next.isEmpty()) {
      return new Image(file.toString(), format).inspected();
    }
    if (depth == MAX_LENGTH) {
      throw new InvalidInput(
          Message.of(
              "image.chain-too-long",
              "the backing chain of '{disk}' exceeds the limit of {max} files",
              disk,
              MAX_LENGTH));
    }
    if (!Files.exists(next.get())) {
      throw new IOException(
          "cannot read '" + disk + "': its backing file '" + next.get() + "' does not exist");
    }
    Image backing = of(disk, next.get(), format(file, header.get(), next.get()), depth + 1);
    return new Image(file.toString(), format, true, Optional.of(backing)).inspected();
  }

  /**
   * The backing file that a header names; it need not exist.
   *
   * @throws InvalidInput if it is not allowed, or the image has an external data file
   */
  public Optional<Path> next(Path file, QcowFile header) {
    requireOwnData(file, header);
    return header
        .backing()
        .map(name ->
            Optional.of(name)
                .filter(FILE.asMatchPredicate())
                .map(valid -> file.resolveSibling(valid).normalize())
                .filter(backing -> allowed.test(file, backing))
                .orElseThrow(() ->
                    new InvalidInput(
                        Message.of(
                            "image.forbidden-base",
                            "'{file}' has the backing file '{name}', which is not a permitted base image on its storage: convert it to a standalone image with 'qemu-img convert'",
                            file,
                            Quoted.of(name)))));
  }

  /**
   * A qcow2 disk without its backing files, which need not exist.
   *
   * @throws InvalidInput if it has an external data file
   */
  public static Image top(Path disk) throws IOException {
    if (Files.exists(disk)) {
      requireOwnData(disk, QcowFile.read(disk));
    }
    return new Image(disk.toString(), DiskFormat.QCOW2).inspected();
  }

  private static void requireOwnData(Path file, QcowFile header) {
    if (header.external()) {
      throw new InvalidInput(
          Message.of(
              "image.external-data",
              "'{file}' uses an external data file: convert it to a standalone image with 'qemu-img convert'",
              file));
    }
  }

  /** The name decides, as for every volume: a guest can write any header into a raw disk. */
  private static DiskFormat format(Path file, QcowFile header, Path backing) {
    String name = backing.toString();
    Optional<String> declared = header.backingFormat();
    String format =
        name.endsWith(".qcow2") ? "qcow2" : name.endsWith(".raw") ? "raw" : declared.orElse("");
    if (!format.matches("raw|qcow2") || !declared.orElse(format).equals(format)) {
      throw new InvalidInput(
          Message.of(
              "image.wrong-base-format",
              "'{file}' declares the wrong format '{declared}' for its backing file '{backing}'. The format must be raw or qcow2 and match the file extension: correct it with 'qemu-img rebase -u'",
              file,
              Quoted.of(declared.orElse("")),
              backing));
    }
    return DiskFormat.parse(format);
  }
}
