package org.quorate.access.users;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** All privileges, and the built-in roles. */
public final class Roles {
  /** Removes all privileges, regardless of other roles. */
  public static final String NO_ACCESS = "NoAccess";

  /** Every privilege there is. */
  public static final Set<String> PRIVILEGES =
      words(
          """
          VM.Allocate VM.Audit VM.Backup VM.Clone VM.Config.CDROM VM.Config.CPU
          VM.Config.Cloudinit VM.Config.Disk VM.Config.HWType VM.Config.Memory VM.Config.Network
          VM.Config.Options VM.Console VM.GuestAgent.Audit VM.GuestAgent.FileRead
          VM.GuestAgent.FileSystemMgmt VM.GuestAgent.FileWrite VM.GuestAgent.Unrestricted
          VM.Migrate VM.PowerMgmt VM.Replicate VM.Snapshot VM.Snapshot.Rollback
          Sys.AccessNetwork Sys.Audit Sys.Console Sys.Incoming Sys.Modify Sys.PowerMgmt Sys.Syslog
          Datastore.Allocate Datastore.AllocateSpace Datastore.AllocateTemplate Datastore.Audit
          SDN.Allocate SDN.Audit SDN.Use Pool.Allocate Pool.Audit
          Mapping.Audit Mapping.Modify Mapping.Use Realm.Allocate Realm.AllocateUser
          User.Modify Group.Allocate Permissions.Modify
          """);

  /** Privileges that only {@code Administrator} has, because they allow obtaining all others. */
  private static final Set<String> ADMINISTRATORS =
      words(
          """
          Mapping.Modify Permissions.Modify Realm.Allocate
          Sys.AccessNetwork Sys.Incoming Sys.Modify Sys.PowerMgmt
          """);

  /** By name. */
  public static final Map<String, Set<String>> BUILT_IN = builtIn();

  private Roles() {}

  private static Map<String, Set<String>> builtIn() {
    Map<String, Set<String>> roles = new TreeMap<>();
    roles.put("Administrator", PRIVILEGES);
    roles.put(NO_ACCESS, Set.of());
    roles.put("PVEAdmin", those(privilege -> !ADMINISTRATORS.contains(privilege)));
    roles.put("PVEAuditor", those(privilege -> privilege.endsWith(".Audit")));
    roles.put("PVEVMAdmin", those(privilege -> privilege.startsWith("VM.")));
    roles.put(
        "PVEVMUser",
        words(
            "VM.Audit VM.Backup VM.Config.CDROM VM.Config.Cloudinit VM.Console"
                + " VM.GuestAgent.Audit VM.PowerMgmt"));
    roles.put("PVETemplateUser", words("VM.Audit VM.Clone"));
    roles.put("PVESysAdmin", words("Sys.Audit Sys.Console Sys.Syslog"));
    roles.put("PVEDatastoreAdmin", those(privilege -> privilege.startsWith("Datastore.")));
    roles.put("PVEDatastoreUser", words("Datastore.AllocateSpace Datastore.Audit"));
    roles.put("PVESDNAdmin", those(privilege -> privilege.startsWith("SDN.")));
    roles.put("PVESDNUser", words("SDN.Audit SDN.Use"));
    roles.put("PVEPoolAdmin", those(privilege -> privilege.startsWith("Pool.")));
    roles.put("PVEPoolUser", words("Pool.Audit"));
    roles.put("PVEMappingAdmin", those(privilege -> privilege.startsWith("Mapping.")));
    roles.put("PVEMappingUser", words("Mapping.Audit Mapping.Use"));
    roles.put("PVEUserAdmin", words("Group.Allocate Realm.AllocateUser User.Modify"));
    return Map.copyOf(roles);
  }

  private static Set<String> those(Predicate<String> wanted) {
    return PRIVILEGES.stream().filter(wanted).collect(Collectors.toUnmodifiableSet());
  }

  private static Set<String> words(String text) {
    return Set.copyOf(new TreeSet<>(Arrays.asList(text.strip().split("\\s+"))));
  }
}
