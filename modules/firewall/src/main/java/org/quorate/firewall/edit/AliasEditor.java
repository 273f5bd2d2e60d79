package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.firewall.config.Alias;
import org.quorate.firewall.config.AliasEdits;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.NameKind;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.model.ObjectKind;

/** The section {@code [ALIASES]}. */
public record AliasEditor(FirewallStore store) {
  /** An alias; it has no IP version if its address is malformed. */
  public record FirewallAlias(
      String name,
      String cidr,
      Optional<String> comment,
      Optional<Integer> ipversion,
      String digest) {
    static FirewallAlias of(Alias alias, String digest) {
      return new FirewallAlias(
          alias.name(),
          alias.cidr(),
          RowValues.text(alias.comment()),
          AddressRange.parse(alias.cidr()).map(range -> RowValues.version(range.family())),
          digest);
    }
  }

  public List<FirewallAlias> list(FirewallPath path) throws IOException {
    List<Alias> aliases = store.read(path).aliases();
    String digest = EditRequest.digestOf(aliases);
    return aliases.stream().map(alias -> FirewallAlias.of(alias, digest)).toList();
  }

  public FirewallAlias read(FirewallPath path, String name) throws IOException {
    FirewallFile file = store.read(path);
    return FirewallAlias.of(require(file, name), EditRequest.digestOf(file.aliases()));
  }

  public void create(EditRequest request, Alias alias) {
    store.edit(request, file -> AliasEdits.add(file, alias));
  }

  /** Without a comment, the alias keeps its own. */
  public void update(
      EditRequest request, String name, String newName, String cidr, Optional<String> comment) {
    store.change(
        request,
        file -> {
          Definition definition = unchanged(request, file, name);
          Alias alias = new Alias(newName, cidr, comment.orElse(require(file, name).comment()));
          return definition.rename(
              store, file, newName, old -> AliasEdits.replace(old, name, alias));
        });
  }

  public void delete(EditRequest request, String name) {
    store.change(request, file -> unchanged(request, file, name).delete(store, file));
  }

  private static Definition unchanged(EditRequest request, FirewallFile file, String name) {
    request.requireUnchanged(file.aliases());
    return new Definition(NameKind.ALIAS, require(file, name).name());
  }

  private static Alias require(FirewallFile file, String name) {
    return file.alias(name).orElseThrow(() -> ObjectKind.FIREWALL_ALIAS.missing(name));
  }
}
