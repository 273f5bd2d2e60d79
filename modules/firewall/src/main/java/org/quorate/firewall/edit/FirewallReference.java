package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;

/**
 * An alias or IP set that a rule can name.
 *
 * @param ref its spelling in a rule, without the scope
 */
public record FirewallReference(
    Type type, String name, String ref, Scope scope, Optional<String> comment) {
  /** What it names. */
  public enum Type {
    ALIAS,
    IPSET
  }

  /** Which file defines it. */
  public enum Scope {
    DC,
    GUEST
  }

  /** Those of the cluster, then those of the file if it is a guest's. */
  public static List<FirewallReference> usableIn(FirewallStore store, FirewallPath path)
      throws IOException {
    List<FirewallReference> all =
        new ArrayList<>(definedIn(store.read(FirewallPath.CLUSTER), Scope.DC));
    if (path.kind() == FileKind.GUEST) {
      all.addAll(definedIn(store.read(path), Scope.GUEST));
    }
    return all;
  }

  private static List<FirewallReference> definedIn(FirewallFile file, Scope scope) {
    return Stream.concat(
            file.aliases().stream()
                .map(alias ->
                    new FirewallReference(
                        Type.ALIAS,
                        alias.name(),
                        alias.name(),
                        scope,
                        RowValues.text(alias.comment()))),
            file.ipSets().stream()
                .map(set ->
                    new FirewallReference(
                        Type.IPSET,
                        set.name(),
                        "+" + set.name(),
                        scope,
                        RowValues.text(set.comment()))))
        .toList();
  }
}
