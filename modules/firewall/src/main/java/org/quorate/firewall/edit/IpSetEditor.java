package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.IpSet;
import org.quorate.firewall.config.IpSetEdits;
import org.quorate.firewall.config.IpSetEntry;
import org.quorate.firewall.config.NameKind;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;

/** The IP sets of a file, and their entries. */
public record IpSetEditor(FirewallStore store) {
  /** A row of the list of sets. */
  public record FirewallIpSet(String name, Optional<String> comment, String digest) {}

  /** An address, network or alias in a set. */
  public record FirewallIpSetEntry(
      String cidr, Optional<Boolean> nomatch, Optional<String> comment, String digest) {
    static FirewallIpSetEntry of(IpSetEntry entry, String digest) {
      return new FirewallIpSetEntry(
          entry.cidr(),
          entry.nomatch() ? Optional.of(true) : Optional.empty(),
          RowValues.text(entry.comment()),
          digest);
    }
  }

  public List<FirewallIpSet> list(FirewallPath path) throws IOException {
    FirewallFile file = store.read(path);
    String digest = EditRequest.digestOf(headers(file));
    return file.ipSets().stream()
        .map(set -> new FirewallIpSet(set.name(), RowValues.text(set.comment()), digest))
        .toList();
  }

  public void create(EditRequest request, String name, String comment) {
    store.edit(
        request,
        file -> {
          request.requireUnchanged(headers(file));
          return IpSetEdits.add(file, name, comment);
        });
  }

  /** Without a comment, the set keeps its own. */
  public void update(EditRequest request, String name, String newName, Optional<String> comment) {
    store.change(
        request,
        file -> {
          request.requireUnchanged(headers(file));
          IpSet set = require(file, name);
          return new Definition(NameKind.IPSET, set.name())
              .rename(
                  store,
                  file,
                  newName,
                  old -> IpSetEdits.change(old, name, newName, comment.orElse(set.comment())));
        });
  }

  public void delete(EditRequest request, String name, boolean withEntries) {
    store.change(
        request,
        file -> {
          IpSet set = require(file, name);
          List<FirewallFile> writes = new Definition(NameKind.IPSET, name).delete(store, file);
          if (!withEntries && !set.entries().isEmpty()) {
            throw new Refused(
                Message.of(
                    "firewall.edit.set-not-empty",
                    "IPSet '{name}' is not empty: set force=1 to delete it with its entries",
                    name));
          }
          return writes;
        });
  }

  public List<FirewallIpSetEntry> entries(FirewallPath path, String name) throws IOException {
    List<IpSetEntry> entries = require(store.read(path), name).entries();
    String digest = EditRequest.digestOf(entries);
    return entries.stream().map(entry -> FirewallIpSetEntry.of(entry, digest)).toList();
  }

  public FirewallIpSetEntry entry(FirewallPath path, String name, String cidr) throws IOException {
    IpSet set = require(store.read(path), name);
    return FirewallIpSetEntry.of(requireEntry(set, cidr), EditRequest.digestOf(set.entries()));
  }

  public void addEntry(EditRequest request, String name, IpSetEntry entry) {
    store.edit(request, file -> IpSetEdits.addEntry(file, require(file, name).name(), entry));
  }

  /** The entry keeps what is not given, so that a new comment cannot end an exclusion. */
  public void updateEntry(
      EditRequest request,
      String name,
      String cidr,
      Optional<Boolean> nomatch,
      Optional<String> comment) {
    store.edit(
        request,
        file -> {
          IpSetEntry old = requireUnchanged(request, require(file, name), cidr);
          IpSetEntry entry =
              new IpSetEntry(cidr, nomatch.orElse(old.nomatch()), comment.orElse(old.comment()));
          return IpSetEdits.replaceEntry(file, name, entry);
        });
  }

  public void deleteEntry(EditRequest request, String name, String cidr) {
    store.edit(
        request,
        file -> {
          requireUnchanged(request, require(file, name), cidr);
          return IpSetEdits.deleteEntry(file, name, cidr);
        });
  }

  private static IpSetEntry requireUnchanged(EditRequest request, IpSet set, String cidr) {
    request.requireUnchanged(set.entries());
    return requireEntry(set, cidr);
  }

  private static IpSet require(FirewallFile file, String name) {
    return file.ipSet(name).orElseThrow(() -> ObjectKind.IP_SET.missing(name));
  }

  private static IpSetEntry requireEntry(IpSet set, String cidr) {
    return set.entry(cidr).orElseThrow(() -> ObjectKind.IP_SET_ENTRY.missing(cidr));
  }

  private static List<List<String>> headers(FirewallFile file) {
    return file.ipSets().stream().map(set -> List.of(set.name(), set.comment())).toList();
  }
}
