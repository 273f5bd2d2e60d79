package org.quorate.clusterfs;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.corosync.conf.CorosyncText;

/**
 * When the tree's corosync.conf replaces the local one. Source: docs/internals/pmxcfs-protocol.md,
 * 9.
 */
public final class CorosyncConfRule {
  private static final Pattern VERSION =
      Pattern.compile("^[ \t]*config_version[ \t]*:[ \t]*(\\d{1,18})[ \t\r]*$", Pattern.MULTILINE);

  private CorosyncConfRule() {}

  /** The file's config_version; 0 when it has none. */
  public static long version(byte[] text) {
    Matcher matcher =
        VERSION.matcher(new String(CorosyncText.of(text), StandardCharsets.ISO_8859_1));
    long last = 0; // Corosync takes the last of repeated keys
    while (matcher.find()) {
      last = Long.parseLong(matcher.group(1));
    }
    return last;
  }

  /** Whether {@code cluster} is to be written over {@code local} (empty: no such file). */
  public static boolean replaces(byte[] cluster, Optional<byte[]> local) {
    return local
        .map(text -> !Arrays.equals(text, cluster) && version(cluster) >= version(text))
        .orElse(true);
  }
}
