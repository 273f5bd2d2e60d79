package org.quorate.access.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

class UserFileTest {
  private static final String FILE =
      """
      # made by hand
      user:anna@pve:1:0:Anna:B:a@example.org:night%3A shift::
      token:anna@pve!ci:0:1::

      group:ops:anna@pve::
      future:thing:1:

      acl:1:/vms:@ops:PVEVMUser:
      """;

  @Test
  void whatIsNotUnderstoodIsNamedAndKept() {
    UserFile file = UserFile.parse(FILE + "user:nobody:1:\nacl:yes:/vms:@ops:PVEAdmin:\n");
    assertEquals(
        List.of(
            "line 6: unknown entry type 'future'",
            "line 9: 'nobody' is not a user id: use NAME@REALM",
            "line 10: propagate is 'yes': use 0 or 1"),
        file.notices().stream().map(Object::toString).toList());
    UserFile changed = file.with(new UserEntry.Group("ops", Set.of(), "now empty"));
    assertEquals(
        file.text().replace("group:ops:anna@pve::", "group:ops::now empty:"), changed.text());
  }

  @Test
  void newLinesStandWithTheirKind() {
    UserFile file = UserFile.parse(FILE);
    UserFile more =
        file.with(
            new UserEntry.User(UserId.parse("ben@pve"), true, 0, "", "", "", "", Secret.of("")));
    assertEquals(FILE.replace("!ci:0:1::\n", "!ci:0:1::\nuser:ben@pve:1:0::::::\n"), more.text());
    assertEquals(
        "role:Power:VM.PowerMgmt:\n",
        UserFile.parse("").with(new UserEntry.Role("Power", Set.of("VM.PowerMgmt"))).text());
  }

  @Test
  void takingOneRoleFromOneHolderLeavesTheOthersTheirs() {
    UserFile file = UserFile.parse("acl:1:/vms:a@pve,b@pve:PVEAuditor,PVEVMUser:\n");
    UserFile less =
        file.revoke(new UserEntry.Acl(true, "/vms", Set.of("a@pve"), Set.of("PVEVMUser")));
    assertEquals(
        "acl:1:/vms:b@pve:PVEAuditor,PVEVMUser:\nacl:1:/vms:a@pve:PVEAuditor:\n", less.text());
  }

  @Property(tries = 300)
  void anyTextIsReadAndKept(@ForAll("texts") String text) {
    assertEquals(text, UserFile.parse(text).text());
  }

  @Property(tries = 200)
  void anyCommentComesBack(@ForAll String comment) {
    UserEntry group = new UserEntry.Group("ops", Set.of(), comment.strip());
    UserFile file = UserFile.parse(UserFile.parse(FILE).with(group).text());
    // Unpaired surrogates cannot be stored in any file.
    if (comment.codePoints().noneMatch(c -> c >= 0xd800 && c < 0xe000)) {
      assertEquals(List.of(group), file.all(UserEntry.Group.class));
    }
  }

  @Property(tries = 300)
  void whatIsGivenIsHeldAndWhatIsTakenIsGone(
      @ForAll("lists") List<UserEntry.Acl> before, @ForAll("acls") UserEntry.Acl acl) {
    UserFile file = UserFile.parse("");
    for (UserEntry.Acl one : before) {
      file = file.grant(one);
    }
    UserFile given = UserFile.parse(file.grant(acl).text());
    UserFile taken = UserFile.parse(given.revoke(acl).text());
    for (String holder : acl.holders()) {
      for (String role : acl.roles()) {
        assertEquals(1, count(given, acl.path(), holder, role));
        assertEquals(0, count(taken, acl.path(), holder, role));
      }
    }
    assertEquals(List.of(), given.notices());
  }

  @Property(tries = 300)
  void aTokenNeverMayMoreThanItsOwner(
      @ForAll("lists") List<UserEntry.Acl> acls, @ForAll boolean separated) {
    UserId owner = UserId.parse("a@pve");
    UserId token = owner.withToken("t");
    UserFile file = UserFile.parse("").with(new UserEntry.Token(token, 0, separated, ""));
    for (UserEntry.Acl one : acls) {
      file = file.grant(one);
    }
    PrivilegeResolver decision = new PrivilegeResolver(file);
    for (String path : decision.paths()) {
      assertTrue(
          decision.on(owner, path).keySet().containsAll(decision.on(token, path).keySet()), path);
    }
  }

  private static long count(UserFile file, String path, String holder, String role) {
    return file.all(UserEntry.Acl.class).stream()
        .filter(acl -> acl.path().equals(path))
        .filter(acl -> acl.holders().contains(holder) && acl.roles().contains(role))
        .count();
  }

  Generator<String> texts() {
    Generator<String> word =
        Generators.of(
            "user",
            "token",
            "group",
            "pool",
            "role",
            "acl",
            "a@pve",
            "a@pve!t",
            "/vms",
            "1",
            "0",
            "@g",
            "NoAccess",
            "",
            "%",
            "%zz",
            "-1",
            "99999999999999",
            "ü",
            "\t",
            "#");
    return word.list(0, 9)
        .map(fields -> String.join(":", fields))
        .list(0, 8)
        .map(lines -> String.join("\n", lines));
  }

  Generator<UserEntry.Acl> acls() {
    Generator<String> paths = Generators.of("/", "/vms", "/vms/100", "/storage");
    Generator<Set<String>> subjects = Generators.of("a@pve", "a@pve!t", "@g", "b@pve").set(1, 4);
    Generator<Set<String>> roles = Generators.of("PVEAdmin", "PVEVMUser", "NoAccess").set(1, 3);
    return choices ->
        new UserEntry.Acl(
            Generators.booleans().next(choices),
            paths.next(choices),
            subjects.next(choices),
            roles.next(choices));
  }

  Generator<List<UserEntry.Acl>> lists() {
    return acls().list(0, 6);
  }
}
