package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.config.Alias;
import org.quorate.firewall.config.AliasEdits;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.IpSet;
import org.quorate.firewall.config.IpSetEdits;
import org.quorate.firewall.config.NameKind;
import org.quorate.firewall.config.References;
import org.quorate.firewall.config.RuleEdits;
import org.quorate.firewall.config.RuleList;
import org.quorate.firewall.config.SecurityGroup;
import org.quorate.firewall.rules.Origin;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.FileText;

/** An alias, IP set or security group, which is renamed and deleted with regard to its uses. */
record Definition(NameKind kind, String name) {
  /** Refuses while a line refers to it, even a disabled one. */
  List<FirewallFile> delete(FirewallStore store, FirewallFile file) throws IOException {

    if (!hasDefault(file)) {
      List<Origin> uses =
          Stream.concat(Stream.of(file), store.dependents(file.path()).stream())
              .flatMap(user -> references(file).in(user).stream())
              .toList();
      if (!uses.isEmpty()) {
        throw new Refused(
            Message.of(
                "firewall.edit.in-use",
                "cannot delete '{name}': it is used in {file}, line {line} ({count}"
                    + " {count|use|uses} in all). Remove the references first",
                name,
                uses.getFirst().file(),
                uses.getFirst().line(),
                uses.size()));
      }
    }
    return List.of(removedFrom(file));
  }

  /** These names stay defined without a definition. */
  boolean hasDefault(FirewallFile file) {
    return file.path().kind() == FileKind.CLUSTER
        && switch (kind) {
          case ALIAS -> name.equalsIgnoreCase("local_network");
          case IPSET -> name.equalsIgnoreCase("management");
          case GROUP -> false;
        };
  }

  /**
   * Renames it with all references. While other files are rewritten, {@code cluster.fw} keeps a
   * copy under the old name. If that copy is left behind, the same request completes the rename.
   *
   * @param redefine changes the definition itself
   */
  List<FirewallFile> rename(
      FirewallStore store, FirewallFile file, String newName, UnaryOperator<FirewallFile> redefine)
      throws IOException {
    if (newName.equalsIgnoreCase(name)) {
      return List.of(redefine.apply(file));
    }
    String mark = "being renamed to " + newName;
    boolean resumed =
        comment(file).equals(Optional.of(mark))
            && new Definition(kind, newName).comment(file).isPresent();
    References references = references(file);
    FirewallFile renamed =
        references.renamed(resumed ? removedFrom(file) : redefine.apply(file), newName);
    List<FirewallFile> writes = new ArrayList<>();
    for (FirewallFile other : store.dependents(file.path())) {
      if (!references.in(other).isEmpty()) {
        writes.add(references.renamed(other, newName));
      }
    }
    if (!writes.isEmpty()) {
      writes.addFirst(withCopy(renamed, newName, mark));
    }
    writes.add(renamed);
    return writes;
  }

  private References references(FirewallFile file) {
    return new References(kind, file.path().kind(), name);
  }

  private Optional<String> comment(FirewallFile file) {
    return switch (kind) {
      case ALIAS -> file.alias(name).map(Alias::comment);
      case IPSET -> file.ipSet(name).map(IpSet::comment);
      case GROUP -> file.group(name).map(SecurityGroup::comment);
    };
  }

  private FirewallFile removedFrom(FirewallFile file) {
    return switch (kind) {
      case ALIAS -> AliasEdits.delete(file, name);
      case IPSET -> IpSetEdits.delete(file, name);
      case GROUP -> RuleEdits.deleteGroup(file, name);
    };
  }

  private FirewallFile withCopy(FirewallFile file, String original, String comment) {
    return switch (kind) {
      case ALIAS ->
          AliasEdits.add(file, new Alias(name, file.alias(original).orElseThrow().cidr(), comment));
      case IPSET ->
          withSection(
              file,
              "IPSET",
              comment,
              file.ipSet(original).orElseThrow().entries().stream()
                  .map(entry -> (entry.nomatch() ? "!" : "") + entry.cidr()));
      case GROUP -> {
        String[] lines = file.text().split("\n", -1);
        yield withSection(
            file,
            "group",
            comment,
            file.ruleLines(RuleList.group(original)).stream().map(number -> lines[number - 1]));
      }
    };
  }

  /** Adding the lines one by one would parse a large set once for each. */
  private FirewallFile withSection(
      FirewallFile file, String type, String comment, Stream<String> lines) {
    String section =
        "\n["
            + type
            + " "
            + name
            + "] # "
            + comment
            + "\n"
            + lines.map(line -> line + "\n").collect(Collectors.joining());
    return FirewallFile.parse(file.path(), FileText.of(file.bytes()).bytes(file.text() + section));
  }
}
