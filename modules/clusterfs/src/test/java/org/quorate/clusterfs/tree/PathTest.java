package org.quorate.clusterfs.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The purpose of a path follows from the path alone. */
class PathTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # path                     private, volatile, lock
          '',                        false,   false,    false
          priv,                      true,    false,    false
          priv/a,                    true,    false,    false
          'priv/a\nb',               true,    false,    false
          privy,                     false,   false,    false
          priv/lock,                 true,    true,     false
          priv/lock/a,               true,    true,     true
          priv/lock/a/b,             true,    true,     false
          priv/locks,                true,    false,    false
          nodes,                     false,   false,    false
          nodes/a,                   false,   false,    false
          nodes/priv,                false,   false,    false
          nodes/a/priv,              true,    false,    false
          nodes/a/priv/b,            true,    false,    false
          pve-www.key,               true,    false,    false
          nodes/a/pve-ssl.key,       true,    false,    false
          nodes/a/pve-ssl.key.tmp.7, true,    false,    false
          nodes/a/pveproxy-ssl.key,  true,    false,    false
          nodes/a/pve-ssl.pem,       false,   false,    false
          nodes/a/privy,             false,   false,    false
          nodes/a/b/priv,            false,   false,    false
          nodes/a/lrm_status,        false,   true,     false
          nodes/a/lrm_status.tmp.7,  false,   false,    false
          nodes/a/b/lrm_status,      false,   false,    false
          nodes/lrm_status,          false,   false,    false
          ha/manager_status,         false,   true,     false
          ha/manager_status/a,       false,   false,    false
          priv/remotes/endpoint-1.token, true, true,    false
          priv/remotes/west.token,   true,    false,    false
          """)
  void whatItIsFor(String path, boolean isPrivate, boolean isVolatile, boolean isLock) {
    assertThat(Path.isPrivate(path)).as("private").isEqualTo(isPrivate);
    assertThat(Path.isVolatile(path)).as("volatile").isEqualTo(isVolatile);
    assertThat(Path.isLock(path)).as("lock").isEqualTo(isLock);
  }
}
