package org.quorate.cluster.history;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.HistoryContent;
import org.quorate.clusterfs.client.HistoryEntry;
import org.quorate.clusterfs.difference.UnifiedDiff;
import org.quorate.model.Refused;
import org.quorate.model.config.FileText;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.io.ErrorText;

/** The changes of a file as rows of the API. */
public final class FileHistory {
  /** The maximum length of one change's diff, in characters; nobody reads more. */
  private static final int DIFFERENCE_MAX = 64 << 10;

  private final ClusterFsClient clusterFs;

  public FileHistory(ClusterFsClient clusterFs) {
    this.clusterFs = clusterFs;
  }

  /** All changes as they were recorded, newest first; for root@pam. */
  public List<FileChangeRow> rows(String path, int limit, boolean withDifference) {
    try {
      List<FileChangeRow> rows = new ArrayList<>();
      for (HistoryEntry entry : clusterFs.history(path, limit)) {
        Optional<String> diff =
            withDifference && !entry.directory()
                ? Optional.of(versions(entry).map(both -> difference(path, both)).orElse(""))
                : Optional.empty();
        rows.add(FileChangeRow.of(entry, _ -> true, diff));
      }
      return rows;
    } catch (IOException failed) {
      throw new Refused(ErrorText.message(failed));
    }
  }

  /**
   * The changes for any other caller, newest first. A VMID is reused, so the history of a guest's
   * file ends where the present guest begins, or may have begun.
   *
   * @param guest whether the file is a guest's configuration
   * @param view what the caller is shown of the file's text; empty for no differences
   * @param mayName whether the caller may see the path from or to which the file was renamed
   */
  public List<FileChangeRow> limitedRows(
      String path,
      boolean guest,
      int limit,
      Optional<UnaryOperator<String>> view,
      Predicate<String> mayName) {

    try {
      List<FileChangeRow> rows = new ArrayList<>();
      for (HistoryEntry entry : clusterFs.history(path, limit)) {
        if (guest && entry.kind().equals("removed")) {
          break;
        }
        Optional<Versions> versions =
            entry.directory() || (!guest && view.isEmpty()) ? Optional.empty() : versions(entry);
        // After a gap in the record, the previous content may be that of another guest.
        boolean afterGap = entry.synced() || entry.kind().equals("found");
        boolean otherGuest =
            guest && (afterGap || versions.filter(Versions::replacesGuest).isPresent());
        Optional<String> diff =
            view.map(shown ->
                versions
                    .filter(both -> !otherGuest)
                    .map(both -> difference(path, both.through(shown)))
                    .orElse(""));
        rows.add(FileChangeRow.of(entry, mayName, diff));
        if (otherGuest || (guest && entry.kind().equals("created"))) {
          break;
        }
      }
      return rows;
    } catch (IOException failed) {
      throw new Refused(ErrorText.message(failed));
    }
  }

  /** A file's content around one change; null where the file did not exist. */
  private static final class Versions {
    final byte @Nullable [] before;
    final byte @Nullable [] after;

    Versions(byte @Nullable [] before, byte @Nullable [] after) {
      this.before = before;
      this.after = after;
    }

    Versions through(UnaryOperator<String> view) {
      return new Versions(through(view, before), through(view, after));
    }

    private static byte @Nullable [] through(UnaryOperator<String> view, byte @Nullable [] file) {
      return file == null
          ? null
          : view.apply(FileText.of(file).text()).getBytes(StandardCharsets.UTF_8);
    }

    /** A removal and a creation within a second are recorded as one change. */
    boolean replacesGuest() {
      Optional<String> earlier = guestUuid(before);
      return earlier.isPresent() && !earlier.equals(guestUuid(after));
    }

    private static Optional<String> guestUuid(byte @Nullable [] file) {
      return Optional.ofNullable(file)
          .flatMap(bytes -> GuestSummary.parse(FileText.of(bytes).text()).get("smbios1"))
          .flatMap(smbios ->
              Arrays.stream(smbios.split(","))
                  .filter(part -> part.startsWith("uuid="))
                  .findFirst());
    }
  }

  /** Empty for the oldest change that is kept, since the content before it is unknown. */
  private Optional<Versions> versions(HistoryEntry entry) throws IOException {
    HistoryContent content = clusterFs.historyContent(entry.path(), entry.number());
    boolean created = entry.kind().equals("created");
    if (content.previous().isEmpty() && !created) {
      return Optional.empty();
    }
    byte[] before =
        created
            ? null
            : clusterFs
                .historyContent(entry.path(), content.previous().getAsLong())
                .bytes()
                .orElse(null);
    return Optional.of(new Versions(before, content.bytes().orElse(null)));
  }

  private static String difference(String path, Versions versions) {
    String text = UnifiedDiff.of(path, versions.before, versions.after).text();
    return text.length() <= DIFFERENCE_MAX
        ? text
        : text.substring(0, text.lastIndexOf('\n', DIFFERENCE_MAX) + 1)
            + "(truncated; "
            + text.length()
            + " characters in total)\n";
  }
}
