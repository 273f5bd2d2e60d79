package org.quorate.backup.job;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.backup.ArchiveFormat;
import org.quorate.backup.FileBackupOptions;
import org.quorate.guest.GuestWaits;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.Content;
import org.quorate.storage.Retention;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.node.Datastores;
import org.quorate.storage.node.Storages;

/**
 * The vzdump options of a call or of a job in {@code jobs.cfg} (vzdump(1)).
 *
 * @param guests empty for {@code all}, or for those of the pool
 * @param pool the pool to back up; empty for none
 * @param dumpDirectory where the archives go instead of the storage
 * @param script the hook script; empty for none
 * @param retention empty for the storage's retention rules
 * @param notes a template with {@code {{vmid}}} and other variables
 * @param lockWait the limit of a wait for other backups to the target, and for a locked guest
 * @param stopOthers whether the node's other backups are stopped first
 * @param fullRead whether to read everything, and to reset the guests' change tracking
 * @param warnings about ignored settings that a user may rely on
 * @param remarks about other ignored settings
 * @param fileRemarks the same for a backup that copies files, to which more options apply
 */
public record BackupRequest(
    List<VmId> guests,
    String pool,
    List<VmId> exclude,
    StorageId storage,
    Optional<Path> dumpDirectory,
    String script,
    boolean stopped,
    String compression,
    long bytesPerSecond,
    FileBackupOptions files,
    ArchiveFormat format,
    Optional<Retention> retention,
    boolean prune,
    String notes,
    boolean kept,
    Duration stopWait,
    Duration lockWait,
    boolean stopOthers,
    BackupRecipients recipients,
    DatastoreOptions datastore,
    boolean fullRead,
    List<String> warnings,
    List<String> remarks,
    List<String> fileRemarks) {
  /** The storage that every node has. */
  private static final String DEFAULT_STORAGE = "local";

  private static final int KIB = 1024;

  /** The default of {@code stopwait} (vzdump(1)). */
  private static final String STOP_WAIT_MINUTES = "10";

  /** A year is effectively unlimited, and still fits a count of nanoseconds. */
  private static final long MAX_WAIT_MINUTES = 365 * 24 * 60;

  /** The only option that can be repeated; its values are separated by NUL. */
  public static final String EXCLUDE_PATH = "exclude-path";

  public static final String FULL_READ = "full-read";

  /** The options that state a retention; {@code maxfiles} is the older one. */
  public static final Set<String> RETENTION = Set.of("prune-backups", "maxfiles");

  /** As {@link #of(Map, BackupDefaults)}, without a node's defaults. */
  public static BackupRequest of(Map<String, String> options) {
    return of(options, BackupDefaults.NONE);
  }

  /**
   * Reads the options of a call or a job.
   *
   * @throws InvalidInput naming the one that is wrong
   */
  public static BackupRequest of(Map<String, String> given, BackupDefaults defaults) {
    Map<String, String> options = defaults.under(given);
    if (isSet(options, "stdout", false)) {
      throw new InvalidInput(
          Message.of(
              "backup.stdout",
              "stdout: backups require a storage: specify --storage, see 'pvesm status'"));
    }
    List<VmId> guests = ids(options.getOrDefault("vmid", ""));
    List<VmId> exclude = ids(options.getOrDefault("exclude", ""));
    String pool = options.getOrDefault("pool", "");
    // vzdump(1): exclude assumes all.
    boolean withoutGuests =
        guests.isEmpty() && pool.isEmpty() && exclude.isEmpty() && !isSet(options, "all", false);
    if (withoutGuests && !isSet(options, DatastoreOptions.CLUSTER_CONFIG, false)) {
      throw new InvalidInput(
          Message.of(
              "backup.no-guests", "no guests selected: specify VMIDs, --all 1 or --pool NAME"));
    }
    if (withoutGuests && dumpDirectory(options).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "backup.config-to-dumpdir",
              "cluster-config: it cannot be combined with 'dumpdir': specify a datastore with --storage"));
    }
    List<String> warnings = new ArrayList<>(defaults.warnings());
    List<String> remarks = new ArrayList<>();
    List<String> fileRemarks = new ArrayList<>();
    for (IgnoredOption option : IgnoredOption.among(options)) {
      String origin = given.containsKey(option.name()) ? "" : "vzdump.conf: ";
      (option.important() ? warnings : remarks).add(origin + option.text());
      if (!option.important()) {
        option.forFiles().ifPresent(still -> fileRemarks.add(origin + still.text()));
      }
    }
    return new BackupRequest(
        guests,
        pool,
        exclude,
        new StorageId(options.getOrDefault("storage", DEFAULT_STORAGE)),
        dumpDirectory(options),
        options.getOrDefault("script", "").strip(),
        options.getOrDefault("mode", "snapshot").equals("stop"),
        compression(options.getOrDefault("compress", "0")),
        number(
                "bwlimit",
                options.getOrDefault("bwlimit", "0"),
                Message.of("backup.unit.kib-per-second", "KiB/s"))
            * KIB,
        files(options),
        ArchiveFormat.parse(options.getOrDefault(ArchiveFormat.OPTION, "tar")),
        retention(options),
        isSet(options, "remove", true),
        options.getOrDefault("notes-template", "{{guestname}}"),
        isSet(options, "protected", false),
        Duration.ofMinutes(
            Math.min(
                MAX_WAIT_MINUTES,
                number(
                    "stopwait",
                    options.getOrDefault("stopwait", STOP_WAIT_MINUTES),
                    Message.of("backup.unit.minutes", "minutes")))),
        lockWait(options),
        isSet(options, "stop", false),
        BackupRecipients.of(options),
        DatastoreOptions.of(options, withoutGuests),
        isSet(options, FULL_READ, false),
        warnings,
        remarks,
        fileRemarks);
  }

  /** 0.3.0 accepted any value, so an invalid one is only an {@link IgnoredOption}. */
  static Duration lockWait(Map<String, String> options) {
    String minutes = options.getOrDefault("lockwait", "");
    return isNumber(minutes)
        ? Duration.ofMinutes(Math.min(MAX_WAIT_MINUTES, Long.parseLong(minutes)))
        : GuestWaits.DEFAULT_LIMIT;
  }

  static boolean isNumber(String text) {
    return text.matches("[0-9]{1,10}");
  }

  /** Refuses a call that would back up fewer guests than one of its options selects. */
  public static void requireOneSelection(Map<String, String> options) {
    if (Stream.of("all", "pool").anyMatch(name -> IgnoredOption.isOverruled(name, options))) {
      throw new InvalidInput(
          Message.of(
              "backup.several-selections",
              "select the guests by only one of VMIDs, --pool and --all"));
    }
  }

  /** Whether the options only ask to stop the running backups. */
  public static boolean onlyStops(Map<String, String> options) {
    return isSet(options, "stop", false)
        && !isSet(options, DatastoreOptions.CLUSTER_CONFIG, false)
        && !isSet(options, "all", false)
        && Stream.of("vmid", "pool", "exclude")
            .allMatch(key -> options.getOrDefault(key, "").isBlank());
  }

  /** The options of a call or a job, as a call for one of its guests on another node. */
  static Map<String, String> forGuest(Map<String, String> options, VmId vmid) {
    Map<String, String> call = new HashMap<>(options);
    call.keySet().removeAll(BackupDefaults.NOT_DEFAULTS);
    call.remove("job-id"); // the call would replace that node's own result of the job

    IgnoredOption.among(options).stream()
        .filter(option -> option.forFiles().isPresent())
        .forEach(option -> call.remove(option.name()));
    call.put("vmid", vmid.toString());
    return call;
  }

  /** The options of a job, with all values of a repeated one. */
  public static Map<String, String> options(Section job) {
    Map<String, String> options = new LinkedHashMap<>(job.properties());
    options.computeIfPresent(EXCLUDE_PATH, (key, _) -> String.join("\0", job.all(key)));
    return options;
  }

  /** The values of {@link #EXCLUDE_PATH}. */
  static List<String> patterns(String joined) {
    return Arrays.stream(joined.split("[\\x00\n]")).filter(one -> !one.isBlank()).toList();
  }

  private static Optional<Path> dumpDirectory(Map<String, String> options) {
    String path = options.getOrDefault("dumpdir", "");
    if (path.isBlank()) {
      return Optional.empty();
    }
    if (options.containsKey("storage")) {
      throw new InvalidInput(
          Message.of(
              "backup.dumpdir-with-storage",
              "dumpdir: it cannot be combined with 'storage': remove one of them"));
    }
    if (!path.matches("/\\P{Cntrl}*")) {
      throw new InvalidInput(
          Message.of(
              "backup.dumpdir-relative",
              "dumpdir: '{path}' is not an absolute path",
              Quoted.of(path)));
    }
    try {
      return Optional.of(Path.of(path));
    } catch (InvalidPathException unencodable) {
      throw new InvalidInput(
          Message.of(
              "backup.dumpdir-invalid",
              "dumpdir: '{path}' is not a valid file name in this node's locale",
              Quoted.of(path)));
    }
  }

  /** The storage or dump directory, as a noun phrase. */
  Message targetName() {
    return dumpDirectory
        .map(path -> Message.of("backup.target.directory", "directory '{path}'", path.normalize()))
        .orElse(Message.of("backup.target.storage", "storage '{storage}'", storage));
  }

  Optional<StorageDefinition> targetDatastore(StorageConfig storages) {
    return storages
        .storage(storage)
        .filter(target -> dumpDirectory.isEmpty() && target.has(StorageTrait.DEDUPLICATED));
  }

  /** Whether it includes the cluster configuration. */
  public boolean savesConfiguration(StorageConfig storages) {
    return switch (datastore.configuration()) {
      case ALWAYS -> datastore.withoutGuests() || targetDatastore(storages).isPresent();
      case IF_ENCRYPTED -> targetDatastore(storages).filter(KeyRing::isEncrypted).isPresent();
      case NEVER -> false;
    };
  }

  /** The options that have no effect on its type of target. */
  List<IgnoredOption> ignoredByTarget(StorageConfig storages) {
    return datastore.ignored(targetDatastore(storages).isPresent());
  }

  /** The requested mode, as in vzdump(1). */
  public String mode() {
    return stopped ? "stop" : files.suspend() ? "suspend" : "snapshot";
  }

  /** Nothing is refused here: these options must not prevent the backups of other guests. */
  private static FileBackupOptions files(Map<String, String> options) {
    return new FileBackupOptions(
        options.getOrDefault("mode", "").equals("suspend"),
        switch (options.getOrDefault("compress", "0")) {
          case "0" -> "";
          case "zstd", "gzip" -> options.getOrDefault("compress", "");
          default -> "lzop"; // vzdump(1): 1 is lzo
        },
        Optional.ofNullable(options.get("tmpdir")).filter(path -> !path.isBlank()),
        patterns(options.getOrDefault(EXCLUDE_PATH, "")),
        !Flag.isOff(options.getOrDefault("stdexcludes", "")));
  }

  private static Optional<Retention> retention(Map<String, String> options) {
    return Optional.ofNullable(options.get("prune-backups"))
        .or(() ->
            Optional.ofNullable(options.get("maxfiles"))
                .map(count ->
                    "keep-last="
                        + number("maxfiles", count, Message.of("backup.unit.backups", "backups"))))
        .map(Retention::parse);
  }

  /**
   * The target, activated on this node.
   *
   * @throws InvalidInput if it cannot store backups
   */
  StoredFiles open(Storages storages) throws IOException {
    StoredFiles files =
        dumpDirectory.isPresent()
            ? storages.dumpDirectory(dumpDirectory.get())
            : storages.stored(target(storages.config(), false).id());
    files.requireNewBackups();
    return files;
  }

  /** The directory of the archives; a hook script may still have to mount it. */
  Path directory(Storages storages) throws IOException {
    return dumpDirectory.isPresent()
        ? dumpDirectory.get()
        : open(storages).directory(Content.BACKUP);
  }

  /**
   * The target storage before a run, in which a hook script may enable it; empty for a dump
   * directory.
   *
   * @throws InvalidInput if no node can write backups to it
   */
  Optional<StorageDefinition> plannedTarget(StorageConfig storages) {
    return dumpDirectory.isPresent()
        ? Optional.empty()
        : Optional.of(target(storages, !script.isEmpty()));
  }

  private StorageDefinition target(StorageConfig storages, boolean mayBeDisabled) {
    StorageDefinition target =
        storages.storage(storage).orElseThrow(() -> new InvalidInput(storages.absence(storage)));
    Message why = Message.EMPTY;
    if (datastore.withoutGuests()) {
      Datastores.requireDatastore(target);
    }
    if (!target.isDirectory()) {
      why =
          Message.of(
              "backup.target.type",
              "storage type '{type}' does not support backups",
              target.type());
    } else if (target.disabled() && !mayBeDisabled) {
      why = Message.of("backup.target.disabled", "it is disabled");
    } else if (!target.content().contains(Content.BACKUP.word())) {
      why = Message.of("backup.target.content", "it does not have content type 'backup'");
    }
    if (!why.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "backup.target.unusable",
              "cannot back up to storage '{storage}': {why}. Use an enabled datastore, directory, NFS, CIFS or CephFS storage with content 'backup'",
              storage,
              why));
    }
    return target;
  }

  private static boolean isSet(Map<String, String> options, String key, boolean otherwise) {
    String value = options.get(key);
    return value == null ? otherwise : Flag.isOn(value);
  }

  /** A job may have been written by hand. */
  private static long number(String option, String text, Message unit) {
    if (!isNumber(text)) {
      throw new InvalidInput(
          Message.of(
              "backup.invalid-number",
              "{option}: '{value}' is not a valid number of {unit}",
              option,
              Quoted.of(text),
              unit));
    }
    return Long.parseLong(text);
  }

  /** The compression type of the disks in the archive, by QEMU's name. */
  private static String compression(String word) {
    return switch (word) {
      case "0" -> "";
      case "zstd", "lzo" -> "zstd"; // lzo is chosen for its speed
      default -> "zlib";
    };
  }

  private static List<VmId> ids(String text) {
    List<VmId> ids = new ArrayList<>();
    for (String word : text.split("[,;\\s\\x00]+")) {
      if (!word.isEmpty()) {
        ids.add(VmId.parse(word));
      }
    }
    return ids;
  }

  /** The notes of one guest's backup. */
  String notes(Map<String, String> names) {
    String text = notes.replace("\\n", "\n").replace("\\\\", "\\");
    for (Map.Entry<String, String> name : names.entrySet()) {
      text = text.replace("{{" + name.getKey() + "}}", name.getValue());
    }
    return text;
  }
}
