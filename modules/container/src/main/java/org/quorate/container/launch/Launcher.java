package org.quorate.container.launch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.SystemdScope;
import org.quorate.guest.config.ShellWords;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.OomScore;
import org.quorate.linux.process.Program;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code lxc-start} below a small shell script that outlives the daemons. The script starts it
 * again after a reboot from inside, so that LXC reads the changes that were made meanwhile.
 *
 * <p>With systemd the script is a transient service. A scope would inherit the daemon's seccomp
 * filters, which break 32-bit containers.
 */
public record Launcher(ContainerNetwork network, CpuSets cpuSets) {
  static final String SECCOMP = "seccomp";
  static final String START_HOOK = "start-host";
  static final String STOP_HOOK = "post-stop";
  static final String MONITOR_CGROUP = "monitor";

  private static final Logger LOG = LoggerFactory.getLogger(Launcher.class);
  private static final Path COMMON_SECCOMP = Path.of("/usr/share/lxc/config/common.seccomp");
  private static final String PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";
  private static final Duration POLL = Duration.ofMillis(20);

  /** PF_FORKNOEXEC in the kernel's sched.h: the process has not executed a program. */
  private static final long NOT_EXECUTED = 0x40;

  /** The index of the flags among the fields after the name in /proc/PID/stat. */
  private static final int FLAGS = 6;

  /**
   * Writes everything that a start needs, and reserves its CPUs: see {@link CpuSets#reserve}.
   *
   * @return the settings that have no effect
   */
  public List<String> prepare(LaunchFiles files, ContainerConfig config, boolean debug)
      throws IOException, InterruptedException {
    files.create(config.idMap().rootGid());
    for (ContainerNet net : config.nets()) {
      network.write(files, net);
    }
    // With ENOSYS, programs do without keyrings, which all unprivileged containers would share.
    LaunchFiles.write(
        files.run(SECCOMP),
        ReadLimit.DEFAULT.readString(COMMON_SECCOMP).stripTrailing()
            + "\n[all]\nkeyctl errno 38\n");
    String directory = "cd " + Shell.quoted(files.run("")) + " || exit\n";
    LaunchFiles.write(
        files.run(START_HOOK),
        directory
            + confinement(files)
            + """
            for script in net*.inside; do
              [ ! -e "$script" ] || sh "$script" "$LXC_PID" || exit
            done
            echo "$LXC_PID" >init
            """);
    // If this hook fails, LXC exits instead of rebooting with the configuration in its memory.
    LaunchFiles.write(
        files.run(STOP_HOOK),
        directory + "[ \"$LXC_TARGET\" != reboot ] || { : >reboot; exit 1; }\n");
    LaunchFiles.write(files.run("launch"), script(files, config, debug));
    return writeConfig(files, config, cpuSets.reserve(files.vmid(), config));
  }

  /**
   * The commands that run just before init is executed. Until then LXC has directories of the host
   * open, to which a link to /proc/self/fd/N in the container leads. So the working directory must
   * be on one of the container's mounts, and its tree is closed to the other containers' paths.
   */
  private static String confinement(LaunchFiles files) {
    return """
    chmod g-x %s || exit
    if ! [ "/proc/$LXC_PID/cwd" -ef "/proc/$LXC_PID/root" ]; then
      mount=$(sed -n 's/^mnt_id:[[:space:]]*//p' /proc/self/fdinfo/0 <"/proc/$LXC_PID/cwd")
      [ -n "$mount" ] && grep -q "^$mount " "/proc/$LXC_PID/mountinfo" || {
        echo 'lxc.init.cwd leads out of the container: correct it, or the link in its path' >>%s
        exit 1
      }
    fi
    """
        .formatted(Shell.quoted(files.paths().directory(files.vmid())), Shell.quoted(files.log()));
  }

  /** Writes LXC's configuration, which takes effect at the next start or reboot. */
  public List<String> writeConfig(
      LaunchFiles files, ContainerConfig config, SortedSet<Integer> cpus)
      throws IOException, InterruptedException {
    Map<String, String> devices = DeviceNodes.create(files, config);
    LxcConfig.Result result =
        LxcConfig.of(
            files,
            config,
            new LxcConfig.Resources(
                LxcHost.read(cpuSets.cgroups()),
                cpus,
                devices,
                network.taps().bridges(),
                config.environment().isEmpty() ? List.of() : Lxcfs.files(files.paths())));
    LaunchFiles.write(files.paths().lxcConfig(files.vmid()), result.text());
    return result.warnings();
  }

  /** The shell commands that move the shell into the cgroup that proves the container's end. */
  static String joinCgroup(LaunchFiles files) {
    return """
    group=%s
    if [ -e $group/unified/cgroup.procs ]; then group=$group/unified
    elif [ ! -e $group/cgroup.controllers ]; then group=$group/freezer; fi
    group=$group/%s/launcher
    mkdir -p $group && echo $$ >$group/cgroup.procs || exit
    """
        .formatted(ContainerCgroup.ROOT, ContainerCgroup.of(files.vmid()).monitorName());
  }

  private static String script(LaunchFiles files, ContainerConfig config, boolean debug) {
    List<String> start = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", "--"));
    start.addAll(List.of("/" + HostSupport.LXC_START, "-F", "-P", files.paths().lxc().toString()));
    start.addAll(List.of("-n", files.vmid().toString(), "-o", files.log().toString()));
    start.addAll(List.of("-l", debug ? "DEBUG" : "ERROR"));
    config
        .entrypoint()
        .ifPresent(line -> {
          start.add("--");
          start.addAll(ShellWords.split(line));
        });
    ContainerCgroup cgroup = ContainerCgroup.of(files.vmid());
    return """
    exec </dev/null >/dev/null 2>>%1$s
    cd %2$s || exit
    umask 022
    trap ': >ended' EXIT
    %3$s: >launched
    while :; do
      (cd / && chmod g+x %9$s && exec %4$s) 2>/dev/null
      for client in *.dhcp; do
        [ ! -e "$client" ] || { %8$s; }
      done
      [ -e reboot ] || break
      rm reboot
      : >%1$s
      for attempt in 1 2 3 4 5 6 7 8 9 10; do
        left=$(ls -d %5$s/%6$s %5$s/*/%6$s %5$s/%7$s %5$s/*/%7$s 2>/dev/null)
        [ -z "$left" ] && break
        find $left -depth -type d -delete 2>/dev/null || sleep 0.1
      done
    done
    : >ended
    # Whatever a hook has left running would count as the container.
    [ ! -e $group/../cgroup.kill ] || echo 1 >$group/../cgroup.kill
    """
        .formatted(
            Shell.quoted(files.log()),
            Shell.quoted(files.run("")),
            joinCgroup(files),
            Shell.command(start),
            ContainerCgroup.ROOT,
            cgroup.name(),
            cgroup.monitorName() + "/" + MONITOR_CGROUP,
            ContainerNetwork.endDhcpClient(files),
            Shell.quoted(files.paths().directory(files.vmid())));
  }

  /**
   * Starts the prepared container, and waits until its init has been executed.
   *
   * @return false if init has exited already
   * @throws IOException with LXC's reason; the caller must then remove what is left
   */
  public boolean launch(LaunchFiles files, Duration limit)
      throws IOException, InterruptedException {
    List<String> script =
        List.of("env", "-i", "--default-signal", PATH, "/bin/sh", files.run("launch").toString());
    List<String> argv = new ArrayList<>();
    if (SystemdScope.isPossible()) {
      argv.addAll(SystemdScope.containerService(files.vmid(), System.currentTimeMillis()));
      argv.addAll(script);
    } else {
      argv.addAll(List.of("setsid", "--fork"));
      argv.addAll(script);
      argv = OomScore.neutral(argv, LOG::warn);
    }
    Program.Result result = Program.run(argv, limit);
    if (result.exitCode() != 0) {
      throw new IOException("start failed: " + result.errors().replace('\n', ' '));
    }
    return awaitInit(files, limit);
  }

  private boolean awaitInit(LaunchFiles files, Duration limit)
      throws IOException, InterruptedException {
    ContainerCgroup cgroup = new ContainerCgroup(cpuSets.cgroups(), files.vmid());
    Deadline deadline = Deadline.after(limit);
    while (!hasExecuted(files)) {
      if (Files.exists(files.run("ended"))
          || (Files.exists(files.run("launched")) && !cgroup.isRunning())) {
        LxcLog log = LxcLog.read(files.log());
        if (Files.exists(files.run("init")) && !log.reportsFailedStart()) {
          return false;
        }
        throw new IOException("start failed: " + log.reason());
      }
      if (deadline.hasPassed()) {
        throw new IOException(
            "start failed: LXC did not execute init within %d s; see %s"
                .formatted(limit.toSeconds(), files.log()));
      }
      deadline.backOff(POLL);
    }
    return true;
  }

  private static boolean hasExecuted(LaunchFiles files) {
    if (!Files.exists(files.run("init"))) {
      return false;
    }
    try {
      String pid = ReadLimit.DEFAULT.readString(files.run("init")).strip();
      String stat =
          ReadLimit.DEFAULT.readString(
              Path.of("/proc", Long.toString(Long.parseLong(pid)), "stat"),
              StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return (Long.parseLong(fields[FLAGS]) & NOT_EXECUTED) == 0;
    } catch (IOException | NumberFormatException endedOrBeingWritten) {
      return false;
    }
  }
}
