package org.quorate.bench;

import org.quorate.lab.report.LabFailure;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The program behind {@code ./bench}. */
@Command(
    name = "./bench",
    description =
        "Run Quorate's benchmarks on this machine. Other load on it distorts the results.",
    mixinStandardHelpOptions = false,
    subcommands = {
      ClusterFsCommand.class,
      HaCommand.class,
      FailoverCommand.class,
      CephCommand.class,
      ApiCommand.class,
      IdleCommand.class,
      FirewallCommand.class,
      MicroCommand.class,
      MigrateCommand.class,
      EvacuateCommand.class,
      SizeCommand.class,
      BackupCommand.class,
      RemoteCommand.class,
      StorageCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench clusterfs                      /etc/pve on three nodes, about 6 minutes",
      "  ./bench clusterfs --quick              the same in about 90 seconds, less precise",
      "  ./bench clusterfs --json result.json   also write the results as JSON",
      "  ./bench ha                             the HA manager's rounds, about 2 minutes",
      "  ./bench failover                       from power cut to restart, about 3 minutes",
      "  ./bench ceph                           the same on Ceph, about 6 minutes",
      "  ./bench migrate                        live migration compared with libvirt,"
          + " about 5 minutes",
      "  ./bench evacuate                       emptying a node of 20 guests, about 4 minutes",
      "  ./bench api                            REST API requests, about 2 minutes",
      "  ./bench storage                        disk operations compared with plain QEMU, 1 minute",
      "  ./bench backup                         incremental backups compared with restic and borg",
      "  ./bench remote                         a sync to another cluster compared with bare TLS",
      "  ./bench size                           16 nodes with 5,000 guests, about 10 minutes",
      "  ./bench idle                           an idle node with 100 guests, about 4 minutes",
      "  ./bench firewall                       rules and traffic of 1,000 guests, about 2 minutes",
      "  ./bench micro                          microbenchmarks of the state machines (JMH)"
    })
public final class Bench extends BenchCommand {
  private static final int FAILED = 1;
  private static final int USAGE = 2;

  private Bench() {}

  /** Runs one benchmark and exits with its exit code. */
  @SuppressWarnings("SystemOut") // a program that talks to the terminal
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Bench())
            .setExecutionExceptionHandler((e, line, parsed) -> {
              if (e instanceof LabFailure) {
                line.getErr().println("bench: " + e.getMessage());
              } else {
                line.getErr().println("bench: unexpected error: " + e);
                e.printStackTrace(line.getErr());
              }
              return FAILED;
            })
            .setParameterExceptionHandler((e, ignored) -> {
              CommandLine line = e.getCommandLine();
              line.getErr()
                  .println(
                      "bench: %s: see '%s --help'."
                          .formatted(e.getMessage(), line.getCommandSpec().qualifiedName()));
              return USAGE;
            })
            .execute(arguments));
  }

  /** Without a command: the help. */
  @Override
  public Integer call() {
    new CommandLine(new Bench()).usage(out);
    return 0;
  }
}
