package org.quorate.dist;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.cli.Programs;
import picocli.CommandLine.Model.CommandSpec;

/** This version's methods and commands, as {@link ReleasedInterfacesTest} reads them. */
final class InterfaceLists {
  /** One option of each family: a program declares only those that are typed. */
  static final List<String> NUMBERED =
      Stream.of(
              "acmedomain",
              "dev",
              "hostpci",
              "ide",
              "ipconfig",
              "link",
              "mp",
              "net",
              "parallel",
              "sata",
              "scsi",
              "serial",
              "unused",
              "usb",
              "virtio",
              "virtiofs")
          .map(family -> "--" + family + "0")
          .toList();

  private InterfaceLists() {}

  static String methods(Stream<Method> methods) {
    return methods
        .map(one -> one.verb() + "\t" + one.path() + "\t" + parameters(one.parameters()) + "\n")
        .sorted()
        .collect(Collectors.joining());
  }

  private static String parameters(Parameters parameters) {
    return Stream.concat(
            parameters.declared().stream()
                .sorted(Comparator.comparing(Parameters.Declared::name))
                .map(one ->
                    String.join(
                        ":",
                        one.name(),
                        one.type().schema(),
                        one.required() ? "required" : "optional")),
            parameters.families().stream()
                .map(family -> "/" + family.names() + "/:" + family.type().schema()))
        .collect(Collectors.joining("; "));
  }

  static String commands(Function<String, CommandSpec> programs) {
    Set<String> lines = new TreeSet<>();
    Programs.names().forEach(name -> add(name, programs.apply(name), lines));
    return String.join("\n", lines) + "\n";
  }

  private static void add(String words, CommandSpec command, Set<String> lines) {
    lines.add(words + " .");
    command.optionsMap().keySet().forEach(option -> lines.add(words + " " + option));
    command
        .subcommands()
        .forEach((name, next) -> add(words + " " + name, next.getCommandSpec(), lines));
  }
}
