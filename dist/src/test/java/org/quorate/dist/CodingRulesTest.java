package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.ProductClasses.callers;
import static org.quorate.dist.ProductClasses.installed;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.security.PrivateKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/**
 * Installed code uses the shared ways to replace files, run programs, read input and hold secrets.
 */
class CodingRulesTest {
  /** The classes that rename files without {@code DurableFile}, and what they rename. */
  private static final Map<String, String> RENAME_FILES =
      Map.ofEntries(
          Map.entry(
              "CertificateAuthorityFiles", "the next CA key, when it becomes the current one"),
          Map.entry("ClusterFiles", "the database, to and from its backup"),
          Map.entry("DatabaseCopies", "a copy that SQLite has written"),
          Map.entry("MetricStore", "the series of a former guest"),
          Map.entry("Directories", "the chunks and backups of a datastore"),
          Map.entry("DirectoryStorage", "disk images"),
          Map.entry("FileRestoreCommands", "a streamed download"),
          Map.entry("History", "a damaged database"),
          Map.entry("NetworkFiles", "the pending, current and previous interfaces files"),
          Map.entry("PartialFile", "a streamed upload or backup"),
          Map.entry("ReplicaFiles", "a disk image that QEMU has written"),
          Map.entry("ReplicaRecords", "a replica's record, when its guest resumes on it"),
          Map.entry("UndoImage", "an empty overlay that qemu-img has created"),
          Map.entry("RotatedLog", "the firewall's log, when it is rotated"),
          Map.entry("SavedDatabase", "a copy that SQLite has written"),
          Map.entry("Series", "an unreadable metrics file"),
          Map.entry("ReflinkSnapshots", "a reflink copy of a disk image"),
          Map.entry("Subvolume", "a btrfs subvolume"),
          Map.entry("TaskFiles", "the task index, when it is rotated"),
          Map.entry("ReplicatedFiles", "a guest's configuration, to another node"),
          Map.entry("UnsignedJars", "a jar, at build time"));

  /** The classes that write files without {@code DurableFile}, and why they can. */
  private static final Map<String, String> WRITE_IN_PLACE =
      Map.ofEntries(
          Map.entry(
              "ClusterIdentity", "only one node may create it, and readers wait for its content"),
          Map.entry("ApiTraining", "a temporary directory, at build time"),
          Map.entry("BitmapImage", "a temporary file for QEMU"),
          Map.entry("BlockLayer", "an empty marker in /run"),
          Map.entry("BootQueue", "an empty marker in /run"),
          Map.entry("BootStart", "a marker in /run"),
          Map.entry("AppArmorProfile", "a file of the kernel"),
          Map.entry("CgroupTree", "the control files of cgroups"),
          Map.entry("CloudInit", "a record in /run"),
          Map.entry("ConfigStore", "/etc/pve: exclusive creation reserves the guest ID"),
          Map.entry("CopyCommands", "a stream: an exported volume"),
          Map.entry("EfiImport", "a temporary file for qemu-img"),
          Map.entry("FirewallSysctls", "kernel settings in /proc/sys"),
          Map.entry("FirmwareCopy", "a stream: the temporary copy of firmware state"),
          Map.entry("HostIsolation", "kernel settings in /proc/sys"),
          Map.entry("HostReservations", "sysfs, and a log in /run"),
          Map.entry("IsolationReason", "an empty marker in /run"),
          Map.entry("JobLog", "a log"),
          Map.entry("LockedGuests", "a record in /run"),
          Map.entry("MigrationRecords", "an empty marker in /run"),
          Map.entry("MonitorStandbyService", "an empty marker in /run"),
          Map.entry("MountIdMap", "the ID maps of a user namespace, in /proc"),
          Map.entry("NetworkFiles", "a synced temporary copy with the original's owner and mode"),
          Map.entry("NfsLockRecovery", "a kernel setting in sysfs"),
          Map.entry("OomScore", "a kernel setting in /proc"),
          Map.entry("Osds", "a temporary file for ceph"),
          Map.entry("PauseTracker", "an empty marker in /run"),
          Map.entry("IncomingQemu", "the same marker"),
          Map.entry("PosixSpawn", "the pipe to a program's standard input"),
          Map.entry("PreJoinConfigs", "/etc/pve: exclusive creation keeps an existing guest"),
          Map.entry("QDeviceKeys", "a temporary file for the certificate tool"),
          Map.entry("Scan", "a temporary file for smbclient"),
          Map.entry("SeedDrive", "temporary files for the ISO image"),
          Map.entry("SiteRule", "a temporary file for crushtool"),
          Map.entry("SoftwareTpm", "a stream: the TPM state, into its volume"),
          Map.entry("SourceTokens", "an empty marker that exists during one run"),
          Map.entry(
              "SystemSettings",
              "hosts and resolv.conf, synced: a rename would break links and bind mounts"),
          Map.entry("TaskFiles", "task logs and their index, which are appended to"),
          Map.entry("UnsignedJars", "a stream: a jar, at build time"),
          Map.entry("VfioDevices", "sysfs"),
          Map.entry("VirtiofsDaemon", "a pid file in /run"));

  /** The classes that start processes without {@code Program}, and why. */
  private static final Map<String, String> START_PROCESSES =
      Map.ofEntries(
          Map.entry("AgentRunner", "a fence agent has its own environment and kill sequence"),
          Map.entry("BesideCommands", "the child uses the caller's terminal"),
          Map.entry("BoundProcesses", "starts the programs that end with the daemon"),
          Map.entry("VirtiofsDaemon", "virtiofsd outlives the daemon"),
          Map.entry("Guestfish", "guestfish keeps its appliance between commands"),
          Map.entry("HostProgram", "qm and pct must survive a restart of quorate-ha"),
          Map.entry("IpmiSession", "ipmitool stays logged in between commands"),
          Map.entry("StreamProgram", "streams a volume of any size to or from another node"),
          Map.entry(
              "StreamProcess", "a container's archive streams through tar and a decompressor"),
          Map.entry("Foreground", "the program needs the caller's terminal"),
          Map.entry("TerminalMode", "stty needs the caller's terminal"),
          Map.entry("MountGuard", "the guard outlives the daemon"),
          Map.entry("NftOwner", "nft owns a table for as long as it runs"),
          Map.entry("MountIdMap", "a process holds a new user namespace until it is open"),
          Map.entry("Offline", "the child uses the caller's terminal"),
          Map.entry("PseudoTerminal", "a getty lives as long as its session"),
          Map.entry("QemuTool", "progress is parsed while qemu-img runs"),
          Map.entry("ZfsChanges", "a pipeline whose output grows with the disk"));

  /** The packages that refuse with plain text, and why they can. */
  private static final Map<String, String> REFUSE_WITHOUT_CODE =
      Map.of(
          "cli",
          "usage errors, on a terminal",
          "preflight",
          "a report on a terminal",
          "ha.takeover",
          "runs on Proxmox VE hosts, without the API",
          "clusterfs",
          "the parsers of its protocols and database, for the log");

  /** The classes outside the module {@code storage} with a storage type's name as a string. */
  private static final Map<String, String> NAME_STORAGE_TYPES =
      Map.ofEntries(
          Map.entry("StorageTrait", "the definition"),
          Map.entry("PoolStorages", "defines a storage for what it creates"),
          Map.entry("DirectoryMounts", "defines a storage for what it creates"),
          Map.entry("VolumeGroups", "defines a storage for what it creates"),
          Map.entry("ZfsPools", "defines a storage for what it creates"),
          Map.entry("ScanMethods", "the names of the scans"),
          Map.entry("Pvesm", "the names of the scans"),
          Map.entry("CephPoolMethods", "a name in Ceph"),
          Map.entry("FileSystems", "a name in Ceph"),
          Map.entry("Pveceph", "a name in Ceph"),
          Map.entry("GuardedDisks", "a name in Ceph"),
          Map.entry("Osds", "a program or its command"),
          Map.entry("CephBlocklist", "a program or its command"),
          Map.entry("RbdMappings", "a program or its command"),
          Map.entry("MissingProgram", "a program or its command"),
          Map.entry("Appliance", "a file system of the kernel"),
          Map.entry("SpaceMonitor", "a file system of the kernel"),
          Map.entry("TemporaryCopy", "a file system of the kernel"),
          Map.entry("CopyAdmission", "a file system of the kernel"),
          Map.entry("VolumeAttachment", "a file system of the kernel"),
          Map.entry("MountEntry", "a file system of the kernel"),
          Map.entry("FileSystemKind", "a file system of the kernel"),
          Map.entry("StorageClients", "a file system of the kernel"),
          Map.entry("NodeMappings", "a kind of resource mapping"),
          Map.entry("MappingConstraints", "a kind of resource mapping"),
          Map.entry("MappingFile", "a kind of resource mapping"),
          Map.entry("ReferenceTable", "a kind of resource mapping"),
          Map.entry("TlsDirectory", "an option of QEMU"),
          Map.entry("ImageName", "an option of QEMU"),
          Map.entry("GuestImages", "an option of QEMU"));

  /** Use {@link org.quorate.model.io.DurableFile}, which cleans up and syncs as the place needs. */
  @Test
  void filesAreReplacedThroughDurableFile() {
    Set<String> renaming = Set.of("java.nio.file.Files.move", "java.io.File.renameTo");
    assertThat(callers(installed(), renaming::contains))
        .filteredOn(name -> !name.equals("DurableFile"))
        .containsExactlyInAnyOrderElementsOf(RENAME_FILES.keySet());
  }

  /** A crash during a write in place leaves a truncated file. Use {@code DurableFile}. */
  @Test
  void persistentFilesAreNotWrittenInPlace() {
    Set<String> writing =
        Set.of(
            "java.nio.file.Files.write",
            "java.nio.file.Files.writeString",
            "java.nio.file.Files.newOutputStream",
            "java.nio.file.Files.newBufferedWriter",
            "java.io.FileOutputStream.<init>",
            "java.io.FileWriter.<init>");
    assertThat(callers(installed(), writing::contains))
        .filteredOn(name -> !name.equals("DurableFile"))
        .containsExactlyInAnyOrderElementsOf(WRITE_IN_PLACE.keySet());
  }

  /** Use {@link org.quorate.linux.process.Program}, which limits time and output. */
  @Test
  void programsAreRunThroughProgram() {
    assertThat(
            callers(
                installed(),
                target ->
                    target.startsWith("java.lang.ProcessBuilder.")
                        || target.equals("java.lang.Runtime.exec")))
        .filteredOn(name -> !name.equals("Program"))
        .containsExactlyInAnyOrderElementsOf(START_PROCESSES.keySet());
  }

  /** Without the number, nobody can tell when code for an old release may be removed. */
  @Test
  void codeThatServesAnOlderReleaseNamesIt() {
    assertThat(
            Documents.unnamedReleases("// as an earlier\n  // release did\n\"old \" + \"builds\""))
        .containsExactly("earlier release", "old builds");
    assertThat(Documents.unnamedReleases("0.2.0 and earlier; an earlier version of a file"))
        .isEmpty();

    List<String> found = new ArrayList<>();
    Documents.SOURCES
        .files()
        .forEach((file, source) -> {
          if (file.toString().contains("/src/main/")) {
            Documents.unnamedReleases(source).forEach(one -> found.add(file + ": " + one));
          }
        });
    assertThat(found).as("name the last release that needs the code, such as 0.2.0").isEmpty();
  }

  /** Use {@link org.quorate.model.config.DriveKeys}, so that no list misses a kind of drive. */
  @Test
  void driveKeysAreDefinedOnce() {
    String key = "\\b(ide|sata|scsi|virtio|efidisk|tpmstate|rootfs|mp)0?(?![\\w-])";
    assertThat(sourcesWith("[^/]+", key + "[^\"\\s]*\\|[(?:]*" + key)).containsExactly("DriveKeys");
  }

  /**
   * Use {@link org.quorate.model.config.StorageTrait}, so that a new type is added in one place.
   */
  @Test
  void storageTypesAreNotComparedByName() {
    String others = "(?!storage/|web/)[^/]+";
    String name =
        "\"(dir|btrfs|nfs|cifs|cephfs|lvm|lvmthin|zfs|zfspool|rbd|iscsi|iscsidirect|pbs|esxi|glusterfs)\"";
    assertThat(sourcesWith(others, name))
        .containsExactlyInAnyOrderElementsOf(NAME_STORAGE_TYPES.keySet());
    assertThat(sourcesWith(others, "type\\(\\)\\s*\\.equals\\(\\s*" + name)).isEmpty();
  }

  /** The classes of those modules whose source has a match. Both are regular expressions. */
  private static Stream<String> sourcesWith(String modules, String text) {
    Pattern wanted = Pattern.compile(text);
    return Documents.SOURCES.files().entrySet().stream()
        .filter(file -> file.getKey().toString().matches("modules/" + modules + "/src/main/.*"))
        .filter(file -> wanted.matcher(file.getValue()).find())
        .map(file -> file.getKey().getFileName().toString().replace(".java", ""));
  }

  /** An exception's own message may be null or only a file name: use {@code ErrorText}. */
  @Test
  void exceptionsAreDescribedInOnePlace() {
    assertThat(sourcesWith("[a-z]+", "(\\.|::)get(Localized)?Message\\b"))
        .containsExactlyInAnyOrder("ErrorText");
  }

  /** The console translates a refusal by its code: pass a {@link Message}. */
  @Test
  void aRefusalHasACode() {
    Set<String> refusals =
        Set.of(Refused.class.getName(), InvalidInput.class.getName(), ApiException.class.getName());
    assertThat(
            installed()
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> refusals.contains(call.getTargetOwner().getName()))
                .filter(call -> takes(call, String.class) && !takes(call, Message.class))
                .map(call ->
                    REFUSE_WITHOUT_CODE.keySet().stream()
                        .filter(exempt ->
                            call.getOriginOwner()
                                .getName()
                                .startsWith("org.quorate." + exempt + "."))
                        .findFirst()
                        .orElseGet(call::getDescription))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(REFUSE_WITHOUT_CODE.keySet());
  }

  private static boolean takes(JavaCodeUnitAccess<?> call, Class<?> parameter) {
    return call.getTarget().getRawParameterTypes().stream()
        .anyMatch(type -> type.isEquivalentTo(parameter));
  }

  /** NullAway checks only the packages that are marked. */
  @Test
  void everyInstalledPackageIsNullMarked() {
    assertThat(
            installed()
                .map(JavaClass::getPackage)
                .distinct()
                .filter(one -> !one.isAnnotatedWith(NullMarked.class))
                .map(JavaPackage::getName))
        .isEmpty();
  }

  /** Use {@link org.quorate.model.io.ReadLimit}, so that no input can exhaust a daemon's heap. */
  @Test
  void nothingIsReadIntoMemoryWithoutASizeLimit() {
    Set<String> unlimited = Set.of("readAllBytes", "readAllLines", "readString", "readAllAsString");
    assertThat(
            installed()
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().getPackageName().startsWith("java."))
                .filter(call -> unlimited.contains(call.getName()))
                .map(JavaAccess::getDescription))
        .isEmpty();
  }

  /** The generated {@code toString} of a record prints every component. */
  @Test
  void recordsDoNotPrintSecrets() {
    record Leaky(String user, Optional<String> password, PrivateKey key) {}
    assertThat(printedSecrets(Stream.of(new ClassFileImporter().importClass(Leaky.class))))
        .hasSize(2);
    assertThat(printedSecrets(installed()))
        .as("use org.quorate.model.Secret, or declare toString")
        .isEmpty();
  }

  private static List<String> printedSecrets(Stream<JavaClass> types) {
    return types
        .filter(JavaClass::isRecord)
        .filter(type -> type.getMethod("toString").getModifiers().contains(JavaModifier.FINAL))
        .flatMap(type -> type.getFields().stream())
        .filter(CodingRulesTest::printsASecret)
        .map(JavaField::getFullName)
        .toList();
  }

  private static boolean printsASecret(JavaField field) {
    Set<JavaClass> types = field.getType().getAllInvolvedRawTypes();
    boolean key =
        types.stream()
            .anyMatch(type ->
                type.isAssignableTo(PrivateKey.class) || type.isAssignableTo(SecretKey.class));
    boolean text = types.stream().anyMatch(type -> type.isEquivalentTo(String.class));
    return !field.getModifiers().contains(JavaModifier.STATIC)
        && (key
            || (text
                && field
                    .getName()
                    .matches("(?i).*(password|secret|token|ticket|csrf|hash|keyring)(e?s)?")));
  }
}
