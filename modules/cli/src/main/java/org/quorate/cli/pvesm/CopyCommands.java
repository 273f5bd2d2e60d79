package org.quorate.cli.pvesm;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.storage.ExportedImage;
import org.quorate.api.storage.StorageVolume;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.Unsupported;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code pvesm export} and {@code import}: a disk as a stream of its length (eight bytes,
 * little-endian) and its content.
 */
final class CopyCommands {
  private static final String STDIO = "-";
  private static final int CHUNK = 1 << 20;
  private static final byte[] EMPTY = new byte[CHUNK];
  private static final String NO_SNAPSHOTS =
      "a stream is always the whole volume, in which only a qcow2 file has snapshots: omit this option";

  private CopyCommands() {}

  static CommandSpec export(CommandSession session) {
    return command(
            "export",
            "Export a disk of a stopped guest to a file or to standard output.",
            (volume, format, file, _) -> export(session, volume, format, file),
            "pvesm export local:100/vm-100-disk-0.raw raw+size - | ssh other pvesm import …")
        .addOption(Unsupported.option("snapshot-list", NO_SNAPSHOTS));
  }

  static CommandSpec take(CommandSession session) {
    return command(
            "import",
            "Import a disk from the output of 'pvesm export'.",
            (volume, format, file, parsed) ->
                take(session, volume, format, file, Options.isOn(parsed, "allow-rename", false)),
            "pvesm import local:100/vm-100-disk-0.raw raw+size /tmp/disk")
        .addOption(Unsupported.option("delete-snapshot", NO_SNAPSHOTS))
        .addOption(Options.flag("allow-rename", "Use the next free name if the volume exists"));
  }

  private interface Copy {
    int run(String volume, String format, String file, ParseResult parsed) throws Exception;
  }

  private static CommandSpec command(String name, String description, Copy copy, String example) {
    CommandSpec spec =
        Commands.command(
            name,
            description,
            parsed ->
                copy.run(
                    parsed.matchedPositionalValue(0, ""),
                    parsed.matchedPositionalValue(1, ""),
                    parsed.matchedPositionalValue(2, ""),
                    parsed),
            example);
    spec.addPositional(Options.argument(0, "volume", "STORAGE:NAME"));
    spec.addPositional(Options.argument(1, "format", "The export format: raw+size or qcow2+size"));
    spec.addPositional(
        Options.argument(2, "filename", "A file, or - for standard input or output"));
    for (String option : List.of("base", "snapshot", "with-snapshots")) {
      spec.addOption(Unsupported.option(option, NO_SNAPSHOTS));
    }
    return spec;
  }

  private static String format(String typed) {
    if (!typed.matches("(raw|qcow2)\\+size")) {
      throw new InvalidInput(
          "'" + Quoted.of(typed) + "' is not an export format: use raw+size or qcow2+size");
    }
    return typed.substring(0, typed.indexOf('+'));
  }

  private static int export(CommandSession session, String volume, String typed, String name)
      throws IOException {
    String format = format(typed);
    StorageVolume found = VolumeCommands.read(session, volume);
    if (!format.equals(found.format())) {
      throw new InvalidInput("'" + volume + "' is " + found.format() + ", not " + format);
    }
    whileActive(
        session,
        volume,
        "read",
        path -> {
          try (InputStream in = Files.newInputStream(path)) {
            ExportedImage.requireAlone(
                format, in.readNBytes(ExportedImage.HEAD_BYTES), "'" + volume + "'");
          }
          write(session, path, name);
        });
    return 0;
  }

  private interface Access {
    void to(Path path) throws IOException;
  }

  /**
   * On shared LVM, a volume has an up-to-date device only while it is active.
   *
   * @param use {@code read} or {@code write}: no node can free the volume meanwhile
   */
  private static void whileActive(CommandSession session, String volume, String use, Access access)
      throws IOException {
    String path = VolumeCommands.path(session, volume);
    if (!path.startsWith("/")) {
      throw new InvalidInput(
          "'"
              + volume
              + "' is not a file or block device on this node: use 'qemu-img convert' with 'pvesm path'");
    }
    String url = VolumeCommands.url(session, volume).replaceFirst("/content/.*", "/activation");
    var active =
        session.calls().call(Verb.POST, url, Map.of("volume", volume, "active", "1", "use", use));
    try {
      access.to(Path.of(path));
    } finally {
      var released =
          session.calls().call(Verb.POST, url, Map.of("volume", volume, "active", "0", "use", use));
    }
  }

  private static void write(CommandSession session, Path path, String name) throws IOException {
    try (FileChannel from = FileChannel.open(path, StandardOpenOption.READ);
        OutputStream to =
            name.equals(STDIO)
                ? new Kept(session.out())
                : Files.newOutputStream(
                    session.cwd().resolve(name), StandardOpenOption.CREATE_NEW)) {
      long size = from.position(from.size()).position(); // of a device too
      from.position(0);
      to.write(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(size).array());
      Channels.newInputStream(from).transferTo(to);
      to.flush();
    }
  }

  /** The session's output outlives this command. */
  private static final class Kept extends java.io.FilterOutputStream {
    Kept(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
    }

    @Override
    public void close() throws IOException {
      flush();
    }
  }

  private static int take(
      CommandSession session, String volume, String typed, String name, boolean mayRename)
      throws IOException, InterruptedException {
    String format = format(typed);
    String file = volume.replaceFirst("^[^:]*:", "").replaceFirst("^.*/", "");
    String vmid = file.replaceFirst("^vm-([0-9]+)-.*", "$1");
    if (vmid.equals(file)) {
      throw new InvalidInput(
          "'" + Quoted.of(volume) + "' is not a guest disk name: use vm-ID-disk-N");
    }
    try (DataInputStream from =
        new DataInputStream(
            new BufferedInputStream(
                name.equals(STDIO)
                    ? session.in()
                    : Files.newInputStream(session.cwd().resolve(name))))) {
      long size = Long.reverseBytes(from.readLong());
      if (size < 1) {
        throw new InvalidInput("the input is not an export stream: its size header is missing");
      }
      from.mark(ExportedImage.HEAD_BYTES);
      ExportedImage.requireAlone(
          format, from.readNBytes(ExportedImage.HEAD_BYTES), "the exported disk");
      from.reset();
      Map<String, String> parameters = new LinkedHashMap<>();
      parameters.put("vmid", vmid);
      parameters.put("filename", file);
      parameters.put("size", (size + 1023) / 1024 + "K");
      parameters.put("format", format);
      String url = VolumeCommands.url(session, volume).replaceFirst("/content/.*", "/content");
      if (mayRename
          && JsonData.readList(
                  session.calls().call(Verb.GET, url, Map.of("vmid", vmid)), StorageVolume.class)
              .stream()
              .anyMatch(row -> row.volid().replaceFirst(".*[:/]", "").equals(file))) {
        parameters.put("filename", "");
      }
      String made = String.valueOf(session.calls().call(Verb.POST, url, parameters));
      boolean whole = false;
      try {
        whileActive(session, made, "write", path -> copy(from, path, size, format.equals("qcow2")));
        whole = true;
      } finally {
        if (!whole) {
          var unused =
              TaskFollower.show(
                  session,
                  session.calls().call(Verb.DELETE, VolumeCommands.url(session, made), Map.of()));
        }
      }
      session.out().println("successfully imported '" + made + "'");
    }
    return 0;
  }

  /**
   * Skips zero blocks unless the target has other data there: a new LVM volume still contains its
   * blocks' old data.
   */
  private static void copy(InputStream from, Path path, long size, boolean truncate)
      throws IOException {
    try (FileChannel to =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (truncate) {
        to.truncate(0);
      }
      long at = 0;
      while (at < size) {
        byte[] chunk = from.readNBytes((int) Math.min(CHUNK, size - at));
        if (chunk.length == 0) {
          throw new IOException("the input ended after " + at + " of " + size + " bytes");
        }
        boolean last = at + chunk.length == size;
        if (last || !isEmpty(chunk) || !isEmpty(present(to, at, chunk.length))) {
          ByteBuffer bytes = ByteBuffer.wrap(chunk);
          while (bytes.hasRemaining()) {
            int written = to.write(bytes, at + bytes.position());
            if (written < 0) {
              throw new IOException("the volume cannot be written");
            }
          }
        }
        at += chunk.length;
      }
      to.force(true);
    }
  }

  private static boolean isEmpty(byte[] chunk) {
    return Arrays.equals(chunk, 0, chunk.length, EMPTY, 0, chunk.length);
  }

  /** The volume's content at that offset; zeros beyond its end. */
  private static byte[] present(FileChannel volume, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    int count;
    do {
      count = volume.read(bytes, at + bytes.position());
    } while (count > 0 && bytes.hasRemaining());
    return bytes.array();
  }
}
