package org.quorate.storage.image;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The dirty bitmaps in a qcow2 image that no QEMU has open.
 *
 * @param file as {@link Image#topFileName}
 */
public record StoredBitmaps(String file) {
  /** Removes those of replication and backups, before a change that they would not record. */
  public void removeOwn() throws IOException {
    remove(bitmap -> bitmap.path("name").asString("").matches("(replica|rest|backup)-[0-9a-f-]+"));
  }

  /** Removes those that a crash has made useless. QEMU refuses to resize an image that has one. */
  public static void beforeResize(VolumeId id, Image image) throws IOException {
    if (image.format() == DiskFormat.QCOW2) {
      try {
        new StoredBitmaps(image.topFileName())
            .remove(bitmap ->
                bitmap
                    .path("flags")
                    .valueStream()
                    .anyMatch(flag -> flag.asString("").equals("in-use")));
      } catch (IOException failed) {
        throw notEnlarged(id, failed);
      }
    }
  }

  /** The error of any step of a resize. */
  public static IOException notEnlarged(VolumeId id, IOException cause) {
    return new IOException(
        "qemu-img could not enlarge '" + id + "': " + ErrorText.describe(cause), cause);
  }

  private void remove(Predicate<JsonNode> which) throws IOException {
    String info = run("qemu-img", "info", "-f", "qcow2", "--output=json", file);
    for (JsonNode bitmap : JsonMapper.shared().readTree(info).at("/format-specific/data/bitmaps")) {
      if (which.test(bitmap)) {
        var done =
            run("qemu-img", "bitmap", "--remove", "--", file, bitmap.path("name").asString(""));
      }
    }
  }

  private static String run(String... argv) throws IOException {
    Program.Result result = Uninterruptible.get(() -> Program.run(List.of(argv), Program.NO_LIMIT));
    if (result.exitCode() != 0) {
      throw new IOException("cannot update the image's dirty bitmaps: " + result.errors());
    }
    return result.output();
  }
}
