package org.quorate.api.access.files;

import java.nio.charset.StandardCharsets;
import org.quorate.api.ApiException;

/**
 * Keeps the last part of a shared file for administrators. Limits per user do not suffice: many
 * users together could fill the 1 MiB that a file in /etc/pve may have.
 */
public final class FileReserve {
  /** Leaves 64 KiB, enough for some hundred users or permissions. */
  private static final int MAX_SELF_SERVICE_KIB = 960;

  private FileReserve() {}

  /**
   * Refuses a change that grows the file into the reserve.
   *
   * @throws ApiException naming file and limit
   */
  public static void require(String path, String before, String after) {
    int bytes = bytes(after);
    if (bytes > MAX_SELF_SERVICE_KIB << 10 && bytes > bytes(before)) {
      throw ApiException.failed(
          "/etc/pve/%s would exceed %d KiB, and the rest is reserved for administrators: ask one to remove unused entries"
              .formatted(path, MAX_SELF_SERVICE_KIB));
    }
  }

  /** The size of a text in a file. */
  public static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
