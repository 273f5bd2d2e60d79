package org.quorate.health.settings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.quorate.backup.job.BackupJobList;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.notifications.config.NotificationConfig;
import org.quorate.storage.StorageConfig;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.ConfigEntry;
import org.quorate.tree.reference.ConfigReference;
import org.quorate.tree.reference.FileReferences;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.NamedObject.Kind;
import org.quorate.tree.reference.ReferenceTable;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * Checks the files of {@code /etc/pve} against each other. A shared file is parsed, and a guest's
 * file is read, only when it has changed.
 */
public final class SettingsAudit {
  private static final String COROSYNC = "corosync.conf";

  private static final Set<Kind> DEFINED_BY_FILES =
      ReferenceTable.sharedFiles().stream()
          .flatMap(path -> ReferenceTable.kindsDefinedBy(path).stream())
          .collect(Collectors.toUnmodifiableSet());

  private record Parsed(String text, FileReferences content) {}

  private final Tree tree;
  private final GuestConfigs configs;

  /** The objects that exist without a line in any file. */
  private final Set<NamedObject> builtIn =
      new HashSet<>(
          List.of(
              Kind.STORAGE.named("local"),
              Kind.USER.named(UserId.ROOT.toString()),
              Kind.REALM.named("pam"),
              Kind.REALM.named("pve")));

  /** The latest content of each shared file; replaced by the audit that finds another text. */
  private final Map<String, Parsed> cache = new ConcurrentHashMap<>();

  public SettingsAudit(Tree tree, GuestConfigs configs, Set<String> builtInRoles) {
    this.tree = tree;
    this.configs = configs;
    builtInRoles.forEach(role -> builtIn.add(Kind.ROLE.named(role)));
    new NotificationConfig(SectionConfig.empty())
        .targets()
        .forEach(target -> builtIn.add(Kind.TARGET.named(target.id())));
  }

  /** Checks all files. */
  public AuditResult all() throws IOException {
    Reading reading = new Reading();
    List<ConfigReference> references = new ArrayList<>();
    for (String path : ReferenceTable.sharedFiles()) {
      references.addAll(reading.add(path).references());
    }
    reading.addNodes();
    Map<VmId, GuestConfigs.Guest> guests = guests();
    for (GuestConfigs.Guest guest : guests.values()) {
      reading.defined.addAll(guest.references().defined());
      references.addAll(guest.references().references());
    }
    ReplicaIndex.all(tree).forEach(replica -> references.addAll(needs(replica)));
    List<IneffectiveSetting> settings = new ArrayList<>(reading.dangling(references));
    if (!reading.unknown.contains(Kind.POOL) && !reading.unknown.contains(Kind.STORAGE)) {
      StorageConfig storages =
          StorageConfig.parse(
              FileText.of(reading.text(StorageConfig.PATH).getBytes(StandardCharsets.UTF_8)));
      BackupJobList jobs =
          BackupJobList.of(reading.text("jobs.cfg"), reading.text("vzdump.cron"), storages);
      settings.addAll(new IdleBackupJobs(jobs, storages, guests, references).besides(settings));
    }
    settings.addAll(idleEntries(reading.text(NotificationConfig.FILE)));
    return new AuditResult(settings, reading.unreadable);
  }

  /**
   * Checks one guest's options. It reads no other guest, and only the files that define what this
   * one names.
   */
  public AuditResult ofGuest(String path) throws IOException {
    List<ConfigReference> references =
        ReferenceTable.read(path, tree.read(path).orElse("")).references().stream()
            .filter(reference -> reference.line() > 0)
            .toList();
    Set<Kind> needed =
        references.stream()
            .map(ConfigReference::target)
            .filter(target -> !builtIn.contains(target))
            .map(NamedObject::kind)
            .collect(Collectors.toSet());
    Reading reading = new Reading();
    for (String shared : ReferenceTable.sharedFiles()) {
      if (!Collections.disjoint(needed, ReferenceTable.kindsDefinedBy(shared))) {
        var unused = reading.add(shared);
      }
    }
    return new AuditResult(reading.dangling(references), reading.unreadable);
  }

  /** They count as disabled, and so only warn: the replicas have a health check of their own. */
  private static List<ConfigReference> needs(ReplicaIndex replica) {
    List<RequiredObject> needs =
        new ArrayList<>(Objects.requireNonNullElse(replica.needs(), List.of()));
    needs.add(RequiredObject.of(Kind.STORAGE.named(replica.history()), "history", true));
    return needs.stream()
        .flatMap(need ->
            need.object().filter(object -> DEFINED_BY_FILES.contains(object.kind())).stream()
                .map(object ->
                    new ConfigReference(
                        ReplicaIndex.path(replica.id()),
                        0,
                        0,
                        new ConfigEntry("", "", true),
                        replica.description(),
                        "/vms/" + replica.id(),
                        need.key(),
                        object,
                        true)))
        .toList();
  }

  private Map<VmId, GuestConfigs.Guest> guests() throws IOException {
    Map<VmId, GuestConfigs.Guest> guests = new LinkedHashMap<>();
    if (tree.exists("nodes")) {
      configs.all().forEach(guest -> guests.put(guest.id(), guest));
    }
    return guests;
  }

  private static List<IneffectiveSetting> idleEntries(String notifications) {
    NotificationConfig config = new NotificationConfig(SectionConfig.parse(notifications));
    List<IneffectiveSetting> idle = new ArrayList<>();
    for (Section entry : config.entries()) {
      NamedObject target = Kind.TARGET.named(entry.id());
      Message holder =
          config.target(entry.id()).isPresent()
              ? target.label()
              : NamedObject.label(Message.of("reference.noun.matcher", "matcher"), entry.id());
      config
          .whyIdle(entry)
          .ifPresent(why ->
              idle.add(
                  new IneffectiveSetting(
                      NotificationConfig.FILE,
                      entry.line(),
                      holder,
                      "",
                      why,
                      Optional.empty(),
                      List.of(target.accessPath()),
                      true)));
    }
    return idle;
  }

  /** What one audit has read so far. */
  private final class Reading {
    private final Map<String, String> texts = new HashMap<>();
    private final Set<NamedObject> defined = new HashSet<>(builtIn);
    private final Set<Kind> unknown = EnumSet.noneOf(Kind.class);
    private final List<String> unreadable = new ArrayList<>();

    String text(String path) {
      return texts.getOrDefault(path, "");
    }

    FileReferences add(String path) throws IOException {
      try {
        String text = tree.read(path).orElse("");
        Parsed parsed = cache.get(path);
        if (parsed == null || !parsed.text().equals(text)) {
          parsed = new Parsed(text, ReferenceTable.read(path, text));
          cache.put(path, parsed);
        }
        texts.put(path, text);
        defined.addAll(parsed.content().defined());
        return parsed.content();
      } catch (IOException | InvalidInput failed) {
        var available = tree.list(""); // fails, and so ends the audit, if no file can be read
        unreadable.add(path);
        unknown.addAll(ReferenceTable.kindsDefinedBy(path));
        return FileReferences.NONE;
      }
    }

    /** A removed node may keep its directory, so that counts only without a cluster. */
    void addNodes() throws IOException {
      try {
        Optional<String> cluster = tree.read(COROSYNC);
        List<String> names =
            cluster.isEmpty()
                ? tree.list("nodes")
                : CorosyncConf.parse(cluster.get()).nodes().stream()
                    .map(node -> node.name().value())
                    .toList();
        names.forEach(name -> defined.add(Kind.NODE.named(name)));
      } catch (InvalidInput invalid) {
        unreadable.add(COROSYNC);
        unknown.add(Kind.NODE);
      }
    }

    List<IneffectiveSetting> dangling(List<ConfigReference> references) {
      return references.stream()
          .filter(ConfigReference::required)
          .filter(reference ->
              !defined.contains(reference.target()) && !unknown.contains(reference.target().kind()))
          .map(reference -> IneffectiveSetting.of(reference, !reference.entry().disabled()))
          .toList();
    }
  }
}
