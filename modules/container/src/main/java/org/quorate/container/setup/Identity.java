package org.quorate.container.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.linux.process.Program;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/** What a container must not share with its template or with the container it was cloned from. */
final class Identity {
  private static final List<String> KEY_TYPES = List.of("rsa", "ecdsa", "ed25519");

  /** An RSA key takes a second or two. */
  private static final Duration KEYGEN_LIMIT = Duration.ofMinutes(2);

  private static final Pattern PERIODIC =
      Pattern.compile("[0-9]{1,2}(\\s.*/etc/cron\\.(?:hourly|daily|weekly|monthly).*)");

  private Identity() {}

  /** The host's ssh-keygen makes the keys: no program of the container runs outside it. */
  static void renewHostKeys(ManagedFiles files, String hostname, Progress progress)
      throws IOException, InterruptedException {
    if (files.root().isForeign("/etc/ssh")) {
      return;
    }
    List<String> old =
        files.root().list("/etc/ssh").stream()
            .filter(name -> name.matches("ssh_host_(\\w+_)?key(\\.pub)?"))
            .toList();
    for (String name : old) {
      if (!files.isIgnored("/etc/ssh/" + name.replace(".pub", ""))) {
        files.remove("/etc/ssh/" + name);
      }
    }
    if (old.isEmpty()
        && !files.root().exists("/etc/ssh/sshd_config")
        && !files.root().exists("/usr/sbin/sshd")) {
      return;
    }
    Path directory = Files.createTempDirectory("quorate-host-keys");
    try {
      for (String type : KEY_TYPES) {
        generate(files, type, hostname, directory.resolve("key"), progress);
      }
    } catch (IOException failed) {
      progress.warn(
          "cannot create the container's SSH host keys: "
              + ErrorText.describe(failed)
              + ". Run 'ssh-keygen -A' in the container.");
    } finally {
      Files.delete(directory);
    }
  }

  private static void generate(
      ManagedFiles files, String type, String hostname, Path key, Progress progress)
      throws IOException, InterruptedException {
    String path = "/etc/ssh/ssh_host_" + type + "_key";
    if (files.isIgnored(path)) {
      return;
    }
    Path publicKey = Path.of(key + ".pub");
    try {
      Program.Result result =
          Program.run(
              List.of(
                  "ssh-keygen",
                  "-q",
                  "-t",
                  type,
                  "-N",
                  "",
                  "-C",
                  "root@" + hostname,
                  "-f",
                  key.toString()),
              KEYGEN_LIMIT);
      if (result.exitCode() != 0) {
        throw new IOException("ssh-keygen failed: " + result.errors());
      }
      files.write(path, ReadLimit.DEFAULT.readString(key), 0600);
      files.write(path + ".pub", ReadLimit.DEFAULT.readString(publicKey), 0644);
      progress.line("Created the SSH host key " + path);
    } finally {
      Files.deleteIfExists(key);
      Files.deleteIfExists(publicKey);
    }
  }

  /** An empty file makes systemd generate an ID without running its first-boot setup. */
  static void clearMachineId(ManagedFiles files) throws IOException {
    if (files.root().exists("/etc/machine-id")) {
      files.write("/etc/machine-id", "", 0444);
    }
    String dbus = "/var/lib/dbus/machine-id";
    if (!files.isIgnored("/etc/machine-id") && files.root().readLink(dbus).isEmpty()) {
      files.remove(dbus);
    }
  }

  /** Keeps the containers of a host from running their periodic jobs in the same minute. */
  static void spreadCron(ManagedFiles files, Random random) throws IOException {
    files.edit(
        "/etc/crontab",
        0644,
        text -> {
          List<String> lines = Lines.of(text);
          lines.replaceAll(line -> {
            Matcher job = PERIODIC.matcher(line);
            return line.length() < 256 && job.matches() ? random.nextInt(60) + job.group(1) : line;
          });
          return Lines.join(lines);
        });
  }
}
