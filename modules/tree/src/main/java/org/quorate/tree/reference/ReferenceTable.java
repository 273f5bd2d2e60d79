package org.quorate.tree.reference;

import static org.quorate.tree.reference.EntryRules.NAME;
import static org.quorate.tree.reference.EntryRules.entries;
import static org.quorate.tree.reference.EntryRules.item;
import static org.quorate.tree.reference.EntryRules.property;
import static org.quorate.tree.reference.LocatedValue.ID;
import static org.quorate.tree.reference.LocatedValue.TYPE_AND_ID;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.Sites;
import org.quorate.tree.reference.NamedObject.Kind;

/**
 * The references between the configuration files of {@code /etc/pve}. An option that names an
 * object of another section or file needs a row here; warnings, notices, the health check and the
 * renaming of a node follow from it.
 *
 * <p>Nodes are defined by {@code corosync.conf}, which this table does not read. Files of state,
 * keys and passwords are not in it either.
 */
public final class ReferenceTable {
  private record ConfigFile(
      String path, Function<String, List<LocatedValue>> syntax, List<EntryRules> entries) {}

  private static final String ANY = ".*";
  private static final String VMID = "([1-9][0-9]{2,8})";
  private static final String WORD = "([\\w.-]++)";
  private static final String RESOURCES = item("((?:vm:|ct:)?[0-9]++)");
  private static final String RANKED_NODES = item(WORD + "(?::-?[0-9]++)?");
  private static final String VOLUME = "([A-Za-z][\\w.-]*+):(?!/)[^,]*+";

  private static final Pattern GUEST_PATH =
      Pattern.compile(
          "nodes/([^/]+)/(" + String.join("|", GuestType.directories()) + ")/" + VMID + "\\.conf");

  private static final ConfigFile GUEST =
      file(
          "",
          LocatedValue::inGuest,
          entries(ANY, Message.of("reference.noun.snapshot", "snapshot"))
              .needs(
                  Kind.STORAGE,
                  DriveKeys.VOLUME_REFERENCE + "|hookscript",
                  property("(?:file=|volume=)?" + VOLUME))
              .needs(Kind.STORAGE, "cicustom", property("\\w++=" + VOLUME))
              .needs(Kind.STORAGE, "vmstatestorage")
              .needs(Kind.PCI_MAPPING, "hostpci[0-9]+", property("mapping=" + WORD))
              .needs(Kind.USB_MAPPING, "usb[0-9]+", property("mapping=" + WORD))
              .needs(Kind.DIRECTORY_MAPPING, "virtiofs[0-9]+", property("(?:dirid=)?" + WORD))
              .needs(Kind.CPU_MODEL, "cpu", property("(?:cputype=)?custom-" + WORD)));

  private static final EntryRules BACKUP_JOB =
      entries("vzdump", Message.of("reference.noun.backup-job", "backup job"))
          .defines(Kind.JOB)
          .needs(Kind.NODE, "node")
          .needs(Kind.POOL, "pool")
          .needs(Kind.STORAGE, "storage")
          .needs(Kind.GUEST, "vmid|exclude", item(VMID));

  private static final EntryRules HA_RULE =
      entries(ANY, Message.of("reference.noun.ha-rule", "HA rule"))
          .needs(Kind.HA_RESOURCE, "resources", RESOURCES)
          .needs(Kind.NODE, "nodes", RANKED_NODES);

  private static final EntryRules SDN =
      entries(ANY, Message.of("reference.noun.sdn-entry", "SDN entry"))
          .needs(Kind.NODE, "nodes?|exitnodes(-primary)?");

  private static final List<ConfigFile> FILES =
      List.of(
          sections(
              "storage.cfg",
              entries(ANY, Kind.STORAGE.noun())
                  .defines(Kind.STORAGE)
                  .needs(Kind.NODE, "nodes")
                  .needs(Kind.STORAGE, "base", property(VOLUME))
                  .needs(Kind.STORAGE, "sync-to")),
          sections(
              "jobs.cfg",
              BACKUP_JOB,
              entries("realm-sync", Message.of("reference.noun.realm-sync-job", "realm sync job"))
                  .needs(Kind.REALM, "realm")),
          file("vzdump.cron", LocatedValue::inCrontab, BACKUP_JOB),
          sections(
              "replication.cfg",
              entries(ANY, Message.of("reference.noun.replication-job", "replication job"))
                  .defines(Kind.JOB)
                  .shownOn(id -> Kind.GUEST.named(id.split("-", 2)[0]).accessPath())
                  .needs(Kind.GUEST, ID, "^" + VMID + "-")
                  .needs(Kind.NODE, "target")
                  .records(Kind.NODE, "source")),
          sections(
              "remotes.cfg",
              entries("remote", Message.of("reference.noun.remote", "remote"))
                  .needs(Kind.POOL, "pool")
                  .needs(Kind.TOKEN, "account", account("![\\w.-]++"))),
          sections(
              "remote-replication.cfg",
              entries(ANY, Message.of("remote.job.noun", "remote replication job"))
                  .defines(Kind.JOB)
                  .needs(Kind.GUEST, "guests", item(VMID))
                  .needs(Kind.POOL, "pool")),
          sections("domains.cfg", entries(ANY, Kind.REALM.noun()).defines(Kind.REALM)),
          sections(
              "recovery-plans.cfg",
              entries(ANY, Message.of("recovery.noun", "recovery plan")).needs(Kind.POOL, "pool")),
          file(
              "user.cfg",
              LocatedValue::inUsers,
              entries("user", Kind.USER.noun())
                  .defines(Kind.USER)
                  .needs(Kind.REALM, ID, "@" + WORD + "\\s*+$"),
              entries("token", Kind.TOKEN.noun())
                  .defines(Kind.TOKEN)
                  .needs(Kind.USER, ID, "^\\s*+(\\S+)!"),
              entries("group", Kind.GROUP.noun())
                  .defines(Kind.GROUP)
                  .needs(Kind.USER, "users", account("")),
              entries("role", Kind.ROLE.noun()).defines(Kind.ROLE),
              entries("pool", Kind.POOL.noun())
                  .defines(Kind.POOL)
                  .needs(Kind.GUEST, "vms", item(VMID))
                  .needs(Kind.STORAGE, "storage"),
              entries("acl", Message.of("reference.noun.permission", "the permission on"))
                  .shownLike(Kind.USER)
                  .needs(Kind.USER, "users", account(""))
                  .needs(Kind.TOKEN, "users", account("![\\w.-]++"))
                  .needs(Kind.GROUP, "users", item("@" + NAME))
                  .needs(Kind.ROLE, "roles")
                  .needs(Kind.NODE, ID, below("nodes"))
                  .needs(Kind.GUEST, ID, below("vms"))
                  .needs(Kind.STORAGE, ID, below("storage"))
                  .needs(Kind.POOL, ID, below("pool"))
                  .needs(Kind.GROUP, ID, below("access/groups"))
                  .needs(Kind.REALM, ID, below("access/realm"))
                  .needs(Kind.PCI_MAPPING, ID, below("mapping/pci"))
                  .needs(Kind.USB_MAPPING, ID, below("mapping/usb"))
                  .needs(Kind.DIRECTORY_MAPPING, ID, below("mapping/dir"))
                  .needs(Kind.CPU_MODEL, ID, below("mapping/cpu"))),
          sections(
              "notifications.cfg",
              entries("(?!matcher$).*", Kind.TARGET.noun())
                  .defines(Kind.TARGET)
                  .needs(Kind.USER, "mailto-user", account("")),
              entries("matcher", Message.of("reference.noun.matcher", "matcher"))
                  .shownLike(Kind.TARGET)
                  .needs(Kind.TARGET, "target", "^(.*[^\\h\\s])")
                  .needs(Kind.NODE, "match-field", exactly("hostname"))
                  .needs(Kind.JOB, "match-field", exactly("job-id"))),
          sections(
              "ha/resources.cfg",
              entries("vm|ct", Kind.HA_RESOURCE.noun())
                  .defines(Kind.HA_RESOURCE)
                  .defines(Kind.HA_RESOURCE, TYPE_AND_ID)
                  .needs(Kind.GUEST, TYPE_AND_ID)
                  .needs(Kind.HA_GROUP, "group")),
          sections(
              "ha/groups.cfg",
              entries("group", Kind.HA_GROUP.noun())
                  .defines(Kind.HA_GROUP)
                  .needs(Kind.NODE, "nodes", RANKED_NODES)),
          sections("ha/rules.cfg", HA_RULE),
          sections("ha/quorate-rules.cfg", HA_RULE),
          sections(
              "ha/quorate-order.cfg",
              entries(ANY, Message.of("reference.noun.start-order-rule", "start order rule"))
                  .needs(Kind.HA_RESOURCE, "resources|after", RESOURCES)),
          sections(
              "ha/quorate-probes.cfg",
              entries(ANY, Message.of("reference.noun.probe", "the probe of"))
                  .needs(Kind.HA_RESOURCE, ID, RESOURCES)),
          sections(
              "ha/quorate-priorities.cfg",
              entries(ANY, Message.of("reference.noun.priority", "the priority of"))
                  .needs(Kind.HA_RESOURCE, ID, RESOURCES)),
          sections(
              "ha/quorate-default.cfg",
              entries("scope", Message.of("reference.noun.ha-by-default", "HA by default for"))
                  .needs(Kind.POOL, ID, "^pool/(.+)"),
              entries("guest", Message.of("reference.noun.ha-by-default", "HA by default for"))
                  .records(Kind.GUEST, ID)),
          sections(
              "protection.cfg",
              entries(
                      "target",
                      Message.of("reference.noun.recovery-target", "the recovery target of"))
                  .needs(Kind.POOL, ID, "^pool/(.+)")
                  .needs(Kind.GUEST, ID, "^" + VMID + "$")),
          sections(
              Sites.PATH,
              entries(ANY, Message.of("reference.noun.site", "site")).needs(Kind.NODE, "nodes")),
          file(
              "ha/fence.cfg",
              LocatedValue::inFenceDevices,
              entries("connect", Message.of("reference.noun.fence-device", "fence device"))
                  .needs(Kind.NODE, "node"),
              entries(
                      "options",
                      Message.of("reference.noun.fencing-options", "a line of fencing options"))
                  .needs(Kind.NODE, "node")),
          mappings("pci", Kind.PCI_MAPPING),
          mappings("usb", Kind.USB_MAPPING),
          mappings("dir", Kind.DIRECTORY_MAPPING),
          mappings("directory", Kind.DIRECTORY_MAPPING),
          sections(
              "virtual-guest/cpu-models.conf",
              entries("cpu-model", Kind.CPU_MODEL.noun()).defines(Kind.CPU_MODEL)),
          sections(
              "priv/acme/plugins.cfg",
              entries(ANY, Message.of("reference.noun.acme-plugin", "ACME plugin"))
                  .needs(Kind.NODE, "nodes")),
          sections("sdn/zones.cfg", SDN),
          sections("sdn/controllers.cfg", SDN));

  private ReferenceTable() {}

  private static ConfigFile file(
      String path, Function<String, List<LocatedValue>> syntax, EntryRules... entries) {
    return new ConfigFile(path, syntax, List.of(entries));
  }

  private static ConfigFile sections(String path, EntryRules... entries) {
    return file(path, LocatedValue::inSections, entries);
  }

  private static ConfigFile mappings(String name, Kind kind) {
    return file(
        "mapping/" + name + ".cfg",
        LocatedValue::inMappings,
        entries(ANY, Message.of("reference.noun.mapping", "mapping"))
            .defines(kind)
            .needs(Kind.NODE, "map", property("node\\h*+=\\h*+" + WORD)));
  }

  /** Finds the user IDs in a list that have this suffix. A user's name may contain quotes. */
  private static String account(String suffix) {
    return "(?<![^,;\\s])([^@,;\\s][^,;\\s]*@[\\w.-]++" + suffix + ")(?![^,;\\s])";
  }

  /** Finds the object of an ACL path. */
  private static String below(String directory) {
    return "^\\s*+/++" + directory + "/++(\\S*[^/\\s])";
  }

  /** Finds the values that a matcher compares a field with. */
  private static String exactly(String field) {
    return "(?:^exact:" + field + "=|\\G(?!^),)\\h*+" + WORD + "\\h*+";
  }

  /** The paths of all files but the guests', which name no node in their text. */
  public static List<String> sharedFiles() {
    return FILES.stream().map(ConfigFile::path).toList();
  }

  /** The kinds of object that one of the {@link #sharedFiles} can define. */
  public static List<Kind> kindsDefinedBy(String path) {
    return shared(path).stream()
        .flatMap(file -> file.entries().stream())
        .flatMap(entry -> entry.rules().stream())
        .filter(rule -> rule.use() == EntryRules.Use.DEFINES)
        .map(EntryRules.Rule::kind)
        .toList();
  }

  /** The {@link #sharedFiles} whose entries can depend on an object of these kinds. */
  public static List<String> filesNeeding(Set<Kind> kinds) {
    return FILES.stream()
        .filter(file ->
            file.entries().stream()
                .flatMap(entry -> entry.rules().stream())
                .anyMatch(
                    rule -> rule.use() == EntryRules.Use.NEEDS && kinds.contains(rule.kind())))
        .map(ConfigFile::path)
        .toList();
  }

  /** Whether the path is that of a guest's configuration. */
  public static boolean isGuest(String path) {
    return GUEST_PATH.matcher(path).matches();
  }

  private static Optional<ConfigFile> shared(String path) {
    return FILES.stream().filter(file -> file.path().equals(path)).findFirst();
  }

  /**
   * Reads any text. A file that is not in the table defines and names nothing.
   *
   * @param path below {@code /etc/pve}
   */
  public static FileReferences read(String path, String text) {
    Matcher guest = GUEST_PATH.matcher(path);
    ConfigFile file = guest.matches() ? GUEST : shared(path).orElse(null);
    if (file == null) {
      return FileReferences.NONE;
    }
    Set<NamedObject> defined = new HashSet<>();
    List<ConfigReference> references = new ArrayList<>();
    String label = "";
    List<EntryRules> entries = file.entries();
    if (guest.matches()) {
      GuestType type =
          guest.group(2).equals(GuestType.VM.directory()) ? GuestType.VM : GuestType.CONTAINER;
      label = type.label() + " " + guest.group(3);
      NamedObject self = Kind.GUEST.named(guest.group(3));
      String accessPath = self.accessPath();
      entries = entries.stream().map(rules -> rules.shownOn(_ -> accessPath)).toList();
      defined.add(self);
      defined.add(Kind.GUEST.named(type.serviceType() + ":" + self.name()));
      references.add(
          new ConfigReference(
              path,
              0,
              0,
              new ConfigEntry("", "", false),
              Message.verbatim(label),
              accessPath,
              ID,
              Kind.NODE.named(guest.group(1)),
              true));
    }
    for (LocatedValue value : file.syntax().apply(text)) {
      for (EntryRules rules : entries) {
        rules.collect(path, label, value, defined, references);
      }
    }
    return new FileReferences(defined, references);
  }

  /**
   * The text of one of the {@link #sharedFiles}, with every reference to a node changed to its new
   * name. All else is kept, also comments, host names and objects that are called like the node.
   */
  public static String withNodeRenamed(String path, String text, NodeName from, NodeName to) {
    String[] lines = LocatedValue.lines(text);
    read(path, text).references().stream()
        .filter(place -> place.line() > 0 && place.target().equals(Kind.NODE.named(from.value())))
        .sorted(Comparator.comparingInt(ConfigReference::column).reversed())
        .forEach(place -> {
          String line = lines[place.line() - 1];
          lines[place.line() - 1] =
              line.substring(0, place.column())
                  + to.value()
                  + line.substring(place.column() + from.value().length());
        });
    return String.join("\n", lines);
  }
}
