package org.quorate.access.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.UserId;

/** Tests one user file against a table of the resulting privileges. */
class PrivilegeResolverTest {
  private static final long NOW = 1_000;

  private static final PrivilegeResolver DECISION =
      new PrivilegeResolver(
          UserFile.parse(
              """
              user:anna@pve:1:0:::::
              user:ben@pve:1:0:::::
              user:carl@pve:1:0:::::
              user:dora@pve:1:0:::::
              user:off@pve:0:0:::::
              user:late@pve:1:999:::::
              user:soon@pve:1:1001:::::
              token:anna@pve!all:0:0::
              token:anna@pve!some:0:1::
              token:anna@pve!late:999:0::
              token:off@pve!all:0:0::
              token:root@pam!all:0:0::
              token:root@pam!some:0:1::
              group:ops:ben@pve,carl@pve:operators:
              group:audit:carl@pve::
              pool:web::100,101:shared:
              role:Power:VM.PowerMgmt:
              acl:1:/vms:anna@pve:PVEVMUser:
              acl:1:/vms/102:anna@pve:Power:
              acl:1:/vms/103:anna@pve:NoAccess,PVEVMAdmin:
              acl:1:/vms/104:anna@pve:Misspelt:
              acl:0:/storage:anna@pve:PVEDatastoreUser:
              acl:1:/vms/100:anna@pve!some:PVEVMAdmin:
              acl:1:/vms/100:root@pam!some:Power:
              acl:1:/vms:@ops:Power:
              acl:1:/vms:@audit:PVETemplateUser:
              acl:1:/vms/105:carl@pve:PVEAuditor:
              acl:1:/pool/web:dora@pve:Power,PVEDatastoreUser:
              acl:1:/vms/101:dora@pve:NoAccess:
              """));

  @ParameterizedTest(name = "{0} on {1}: {2} ({3})")
  @CsvSource(
      textBlock =
          """
          anna@pve,      /vms/100,  VM.PowerMgmt, yes, what is given on /vms holds for every guest
          anna@pve,      /vms/100,  VM.Migrate,   no,  her role does not have it
          anna@pve,      /vms/102,  VM.PowerMgmt, yes, the most specific path gives it
          anna@pve,      /vms/102,  VM.Audit,     no,  the most specific path replaces what is above
          anna@pve,      /vms/103,  VM.PowerMgmt, no,  NoAccess beats a role beside it
          anna@pve,      /vms/104,  VM.Audit,     no,  a role that does not exist gives nothing
          anna@pve,      /storage,  Datastore.Audit, yes, given on the path itself
          anna@pve,      /storage/a, Datastore.Audit, no, and does not propagate
          anna@pve,      /,         VM.Audit,     no,  nothing goes upwards
          ben@pve,       /vms/100,  VM.PowerMgmt, yes, his group has it
          ben@pve,       /vms/100,  VM.Clone,     no,  another group has it
          carl@pve,      /vms/100,  VM.PowerMgmt, yes, both his groups count
          carl@pve,      /vms/100,  VM.Clone,     yes, both his groups count
          carl@pve,      /vms/105,  VM.PowerMgmt, no,  his own entry replaces the groups'
          dora@pve,      /vms/100,  VM.PowerMgmt, yes, the guest is in her pool
          dora@pve,      /vms/101,  VM.PowerMgmt, no,  NoAccess on the guest beats the pool
          dora@pve,      /vms/102,  VM.PowerMgmt, no,  the guest is in no pool
          dora@pve,      /storage/shared, Datastore.Audit, yes, the storage is in her pool
          anna@pve!all,  /vms/100,  VM.PowerMgmt, yes, the token may what she may
          anna@pve!some, /vms/100,  VM.PowerMgmt, yes, the token and she have it
          anna@pve!some, /vms/100,  VM.Migrate,   no,  the token has it but she does not
          anna@pve!some, /vms/102,  VM.PowerMgmt, no,  she has it but the token does not
          anna@pve!none, /vms/100,  VM.PowerMgmt, no,  there is no such token
          root@pam,      /vms/103,  VM.Allocate,  yes, root@pam may everything
          root@pam!all,  /vms/103,  VM.Allocate,  yes, so may a token without privileges of its own
          root@pam!some, /vms/100,  VM.PowerMgmt, yes, the other may what it was given
          root@pam!some, /vms/100,  VM.Allocate,  no,  and nothing else
          nobody@pve,    /vms/100,  VM.Audit,     no,  was given nothing
          """)
  void decides(String who, String path, String privilege, String may, String why) {
    boolean has = DECISION.on(UserId.parse(who), path).containsKey(privilege);
    assertEquals(may.equals("yes"), has, why);
  }

  @ParameterizedTest(name = "{0} is active: {1}")
  @CsvSource(
      textBlock =
          """
          anna@pve, true
          off@pve, false
          late@pve, false
          soon@pve, true
          nobody@pve, false
          anna@pve!all, true
          anna@pve!late, false
          anna@pve!none, false
          off@pve!all, false
          root@pam, true
          root@pam!all, true
          root@pam!none, false
          """)
  void onlyWhoExistsIsEnabledAndHasNotExpiredMayComeIn(String who, boolean active) {
    assertEquals(active, DECISION.active(UserId.parse(who), NOW));
  }

  @ParameterizedTest
  @CsvSource({"PVEAdmin", "PVEAuditor", "PVEVMAdmin", "PVEUserAdmin"})
  void builtInRolesCannotGiveThemselvesMore(String role) {
    Set<String> privileges = Roles.BUILT_IN.getOrDefault(role, Set.of());
    assertFalse(privileges.isEmpty());
    assertFalse(privileges.contains("Permissions.Modify"), role);
    assertFalse(privileges.contains("Sys.Modify"), role);
  }

  @ParameterizedTest
  @CsvSource({"PVEVMAdmin", "NoAccess"})
  void aFileCannotRedefineABuiltInRole(String role) {
    PrivilegeResolver decision =
        new PrivilegeResolver(
            UserFile.parse("role:" + role + ":Sys.Modify:\nacl:1:/:eve@pve:" + role + ":\n"));
    Map<String, Boolean> held = decision.on(UserId.parse("eve@pve"), "/vms/100");
    assertEquals(
        new TreeSet<>(Roles.BUILT_IN.getOrDefault(role, Set.of())),
        held.keySet().stream().collect(Collectors.toCollection(TreeSet::new)));
  }
}
