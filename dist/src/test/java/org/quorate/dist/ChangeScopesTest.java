package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.Verb;
import org.quorate.api.daemon.ApiDaemon;

/** The daemon's methods that change settings declare it, and no others wait for an audit. */
class ChangeScopesTest {
  private static final Map<ChangeScope, List<String>> EXPECTED =
      Map.of(
          ChangeScope.CLUSTER,
              List.of(
                  "\\w+ /(storage|pools|access/(acl|domains|groups|roles|users))(/.*)?(?<!unlock-tfa|/key|/key/export)",
                  "\\w+ /cluster/(acme/plugins|backup|jobs|mapping|qemu|remotes|replication|notifications/(endpoints|matchers))(/.*)?",
                  "\\w+ /cluster/(protection|recovery-plans(/[^/]+)?|remote-replication(/jobs/[^/]+)?)",
                  "\\w+ /cluster/ha/(groups|resources|rules|quorate/(default|fence|fence-options|order|probes|sites))(/[^/]+)?",
                  "DELETE /nodes/[^/]+/(disks|ceph/(fs|pool))/.*",
                  "\\w+ /nodes/[^/]+/quorate/(history|config-restore|rebuild)"),
          ChangeScope.NODE_REMOVAL, List.of("DELETE /cluster/config/nodes/[^/]+"),
          ChangeScope.GUEST_REMOVAL, List.of("DELETE /nodes/[^/]+/(qemu|lxc)/[^/]+"),
          ChangeScope.VM,
              List.of("\\w+ /nodes/[^/]+/qemu(/[^/]+/(config|snapshot/[^/]+/rollback))?"),
          ChangeScope.CONTAINER,
              List.of("\\w+ /nodes/[^/]+/lxc(/[^/]+/(config|snapshot/[^/]+/rollback))?"));

  @Test
  void eachMethodDeclaresItsScope(@TempDir Path directory) throws IOException {
    try (ApiDaemon daemon = Product.start(directory)) {
      assertThat(daemon.methods())
          .isNotEmpty()
          .filteredOn(method -> method.changes() != expected(method))
          .map(ChangeScopesTest::name)
          .isEmpty();
    }
  }

  private static ChangeScope expected(Method method) {
    return EXPECTED.entrySet().stream()
        .filter(scope ->
            method.verb() != Verb.GET && scope.getValue().stream().anyMatch(name(method)::matches))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(ChangeScope.NONE);
  }

  private static String name(Method method) {
    return method.verb() + " " + method.path();
  }
}
