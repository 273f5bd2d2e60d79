package org.quorate.api.reserve;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Verb;
import org.quorate.ha.files.Tree;

/**
 * Keeps the last part of a shared file for administrators. Limits per user do not suffice: many
 * users together could fill the 1 MiB that a file in /etc/pve may have.
 */
public final class FileReserve {
  /** Leaves 64 KiB, enough for some hundred users or permissions. */
  private static final int MAX_SELF_SERVICE_KIB = 960;

  /** More than the line of a password or token, or a pool member, takes. */
  private static final int ENTRY_BYTES = 512;

  /** True during the calls and tasks of a caller who may not use the reserve. */
  private static final ScopedValue<Boolean> LIMITED = ScopedValue.newInstance();

  private FileReserve() {}

  /** Whether the caller may use the reserve of shared files. */
  public static boolean isAdministrator(Call call) {
    return call.isRoot() || call.may("/access", "Permissions.Modify");
  }

  /** Runs a handler under its caller's limit. A deletion has none: it may have to add a mark. */
  static @Nullable Object answer(Verb verb, Handler handler, Call call) throws Exception {
    return ScopedValue.where(LIMITED, verb != Verb.DELETE && !isAdministrator(call))
        .<@Nullable Object, Exception>call(() -> handler.answer(call));
  }

  /** The work with the limit of the current call, for a task that runs in another thread. */
  public static Runnable inherited(Runnable work) {
    ScopedValue.Carrier limit = ScopedValue.where(LIMITED, isLimited());
    return () -> limit.run(work);
  }

  /**
   * Writes a shared file.
   *
   * @param before its text, read under its lock
   * @throws ApiException when a limited caller would grow the file into the reserve
   */
  public static void write(Tree tree, String path, String before, String after) throws IOException {
    if (isLimited() && bytes(after) > Math.max(MAX_SELF_SERVICE_KIB << 10, bytes(before))) {
      throw full(path);
    }
    tree.write(path, after);
  }

  /**
   * Refuses a limited caller if the file has no room for another entry. For a change of several
   * files, which should not be refused halfway.
   */
  public static void requireRoom(String path, String text) {
    if (isLimited() && bytes(text) + ENTRY_BYTES > MAX_SELF_SERVICE_KIB << 10) {
      throw full(path);
    }
  }

  /** The size of a text in a file. */
  public static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static boolean isLimited() {
    return LIMITED.orElse(false);
  }

  private static ApiException full(String path) {
    return ApiException.failed(
        "/etc/pve/%s would exceed %d KiB, and the rest is reserved for administrators: ask one to remove unused entries"
            .formatted(path, MAX_SELF_SERVICE_KIB));
  }
}
