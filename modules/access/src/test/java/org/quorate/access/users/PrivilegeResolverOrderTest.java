package org.quorate.access.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.quorate.model.UserId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The result of a permission query does not depend on earlier queries. */
class PrivilegeResolverOrderTest {
  private static final List<String> USERS =
      List.of("a@pve", "b@pve", "a@pve!all", "a@pve!own", "root@pam!own");
  private static final List<String> HOLDERS =
      List.of("a@pve", "b@pve", "a@pve!own", "root@pam!own", "@one", "@both");
  private static final List<String> ROLES =
      List.of("Administrator", "NoAccess", "PVEAuditor", "PVEVMUser", "Unknown");
  private static final List<String> PATHS =
      List.of(
          "/ /vms /vms/100 /vms/101 /vms/102 /storage /storage/s /storage/t /access /access/groups /access/groups/one /pool /pool/p /pool/p/q /pool/p/q/r /pool/z"
              .split(" ", -1));

  private static String any(Random random, List<String> values) {
    return values.get(random.nextInt(values.size()));
  }

  @Property(tries = 100, soakTries = 300)
  void aCachedAnswerIsTheFreshAnswer(@ForAll long seed) {
    Random random = new Random(seed);
    StringBuilder text =
        new StringBuilder(
            """
            user:a@pve:1:0:
            user:b@pve:1:0:
            token:a@pve!all:0:0:
            token:a@pve!own:0:1:
            token:root@pam!own:0:1:
            group:one:a@pve::
            group:both:a@pve,b@pve::
            pool:p::100:s:
            pool:p/q::101:s:
            """);
    for (int lines = random.nextInt(12); lines >= 0; lines--) {
      text.append(
          "acl:%d:%s:%s:%s:\n"
              .formatted(
                  random.nextInt(2), any(random, PATHS), any(random, HOLDERS), any(random, ROLES)));
    }
    UserFile file = UserFile.parse(text.toString());
    PrivilegeResolver cached = new PrivilegeResolver(file);
    for (int i = 0; i < 100; i++) {
      UserId who = UserId.parse(any(random, USERS));
      String path = any(random, PATHS) + any(random, List.of("", "", "", "/", "/x", "//x"));
      assertThat(cached.on(who, path))
          .as("%s on %s in%n%s", who, path, text)
          .isEqualTo(new PrivilegeResolver(file).on(who, path));
    }
  }

  @Test
  void aRoleOnTheRootWithoutPropagationCountsThereOnly() {
    PrivilegeResolver decision =
        new PrivilegeResolver(UserFile.parse("acl:0:/:top@pve:Administrator:\n"));
    UserId top = UserId.parse("top@pve");
    assertThat(decision.on(top, "/")).isNotEmpty();
    assertThat(decision.on(top, "/storage")).isEmpty();
  }

  @Test
  void noAccessOnAPoolOverridesRolesOnItsMembersAndOnNestedPools() {
    PrivilegeResolver decision =
        new PrivilegeResolver(
            UserFile.parse(
                """
                pool:p/q::100::
                acl:1:/vms:a@pve:PVEVMAdmin:
                acl:1:/pool/p:a@pve:NoAccess:
                """));
    assertThat(decision.on(UserId.parse("a@pve"), "/vms/100")).isEmpty();
    assertThat(decision.on(UserId.parse("a@pve"), "/vms/101")).isNotEmpty();
  }
}
