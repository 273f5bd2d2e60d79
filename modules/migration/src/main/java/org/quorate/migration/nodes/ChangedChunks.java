package org.quorate.migration.nodes;

import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.blocks.BackupBitmap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** The chunks that each backup bitmap of a disk marks, by the bitmap's name. */
public record ChangedChunks(Map<String, BitSet> bitmaps) {
  /** Two bitmaps of the largest disk that a datastore takes. */
  public static final int MAX_CHARS = 1_400_000;

  /** As {@code NAME=BASE64,…}. */
  public String text() {
    return bitmaps.entrySet().stream()
        .map(one ->
            one.getKey()
                + "="
                + Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(one.getValue().toByteArray()))
        .collect(Collectors.joining(","));
  }

  public static ChangedChunks parse(String text) {
    Map<String, BitSet> bitmaps = new HashMap<>();
    for (String bitmap : text.split(",", -1)) {
      String[] parts = bitmap.split("=", -1);
      if (parts.length != 2
          || !BackupBitmap.isName(parts[0])
          || !parts[1].matches("[\\w-]*")
          || parts[1].length() % 4 == 1) {
        throw new InvalidInput(
            Message.of(
                "migration.invalid-bitmaps",
                "invalid dirty bitmaps: use the format NAME=BASE64,…"));
      }
      bitmaps.put(parts[0], BitSet.valueOf(Base64.getUrlDecoder().decode(parts[1])));
    }
    return new ChangedChunks(bitmaps);
  }
}
