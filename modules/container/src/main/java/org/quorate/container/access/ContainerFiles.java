package org.quorate.container.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.SystemdScope;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;

/**
 * Copies files into and out of a running container. The container's side is a process inside it, so
 * its links and mounts lead only where its own root could go. That process gets a pipe, never a
 * descriptor of the host's file. The container needs {@code sh} and {@code cat}.
 */
public record ContainerFiles(ContainerCommands commands) {
  /**
   * The owner and mode of the copy, by name or number on the side that receives it.
   *
   * @param permissions octal, such as {@code 0640}
   */
  public record Attributes(
      Optional<String> user, Optional<String> group, Optional<String> permissions) {
    public static final Attributes DEFAULT =
        new Attributes(Optional.empty(), Optional.empty(), Optional.empty());

    public Attributes {
      for (Optional<String> name : List.of(user, group)) {
        if (name.isPresent() && !name.get().matches("[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}")) {
          throw new InvalidInput(
              Message.of(
                  "ct.file.owner",
                  "'{name}' is not a user or group name or ID",
                  Quoted.of(name.get())));
        }
      }
      if (permissions.isPresent() && !permissions.get().matches("0?[0-7]{1,4}")) {
        throw new InvalidInput(
            Message.of(
                "ct.file.mode",
                "'{permissions}' is not an octal mode such as 0640",
                Quoted.of(permissions.get())));
      }
    }

    private String owner() {
      return user.orElse("") + group.map(name -> ":" + name).orElse("");
    }
  }

  /**
   * Arguments: file, owner, mode, and the mode of a new file if none is given. A new file is
   * private until it has its owner and content.
   */
  private static final String RECEIVE =
      """
      set -e; \
      mode=$3; \
      [ -n "$mode" ] || [ -e "$1" ] || mode=$4; \
      umask 077; \
      : >"$1"; \
      [ -z "$2" ] || chown "$2" "$1"; \
      [ -z "$3" ] || chmod 600 "$1"; \
      cat >"$1"; \
      [ -z "$mode" ] || chmod "$mode" "$1"\
      """;

  /** Prints a line with the file's mode, then its content. */
  private static final String SEND =
      """
      [ -f "$1" ] || { echo 'no such regular file' >&2; exit 1; }; \
      stat -L -c %a "$1" 2>/dev/null || echo 600; \
      exec cat "$1"\
      """;

  private static final String PUSH = "file=$1; shift; cat -- \"$file\" | \"$@\" >/dev/null";

  /**
   * Arguments: file, owner, mode, the size limit in KiB, the umask, then the sender. The sender's
   * mode is untrusted. Only attributes that the caller gave must be applied, because /etc/pve has
   * fixed ones.
   */
  private static final String PULL =
      """
      set -e
      file=$1 owner=$2 mode=$3 mask=$5
      ulimit -f "$4"
      shift 5
      partial=$(mktemp -- "$file.XXXXXX")
      trap 'rm -f -- "$partial"' EXIT
      sent=$("$@" </dev/null | { read -r -n 8 line && cat >"$partial" && echo "$line"; })
      [[ $sent =~ ^[0-7]{1,4}$ ]] || { echo 'stat printed an invalid mode' >&2; exit 1; }
      if [ -z "$mode" ]; then
        if [[ -f $file && ! -L $file && ! -u $file && ! -g $file ]]; then
          cp --attributes-only --preserve=mode,ownership -- "$file" "$partial" || :
        else
          chmod "$(printf %o $((8#$sent & 0777 & ~mask)))" -- "$partial" || :
        fi 2>/dev/null
      fi
      [ -z "$owner" ] || chown "$owner" -- "$partial"
      [ -z "$mode" ] || chmod "$mode" -- "$partial"
      mv -T -- "$partial" "$file"
      """;

  /** A container can send without end; it may fill only this part of the host's free space. */
  private static final double SHARE_OF_FREE_SPACE = 0.9;

  /**
   * Copies a file of the host to a path in the container. Without a mode, the copy gets the one
   * that cp(1) would give it with the umask 022, but no set-ID bits.
   */
  public void push(VmId vmid, Path file, String destination, Attributes attributes)
      throws IOException, InterruptedException {
    String failure =
        "cannot copy '%s' to '%s' in CT %s".formatted(file, Quoted.of(destination), vmid);
    if (!Files.isRegularFile(file)) {
      throw new IOException(failure + ": the source is not a regular file");
    }
    List<String> arguments = new ArrayList<>(List.of(file.toString()));
    arguments.addAll(
        inside(
            vmid,
            RECEIVE,
            absolute(destination),
            attributes.owner(),
            attributes.permissions().orElse(""),
            Integer.toOctalString((int) Files.getAttribute(file, "unix:mode") & 0755)));
    run(failure, PUSH, arguments);
  }

  /**
   * Copies a file of the container to the host, where it replaces the destination atomically.
   * Without a mode, the copy gets the one that cp(1) would give it, but no set-ID bits.
   */
  public void pull(VmId vmid, String path, Path destination, Attributes attributes, int umask)
      throws IOException, InterruptedException {
    Path file = destination.toAbsolutePath();
    String failure = "cannot copy '%s' of CT %s to '%s'".formatted(Quoted.of(path), vmid, file);
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(failure + ": the destination is not a regular file");
    }
    long limitKib =
        (long) (file.resolveSibling(".").toFile().getUsableSpace() * SHARE_OF_FREE_SPACE / 1024);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                file.toString(),
                attributes.owner(),
                attributes.permissions().orElse(""),
                Long.toString(limitKib),
                Integer.toString(umask)));
    arguments.addAll(inside(vmid, SEND, absolute(path)));
    run(failure, PULL, arguments);
  }

  private static String absolute(String path) {
    if (path.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidInput(
          Message.of(
              "ct.file.path",
              "the path '{path}' has a control character: use another name",
              Quoted.of(path)));
    }
    return path.startsWith("/") ? path : "/" + path;
  }

  private List<String> inside(VmId vmid, String script, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", script, "sh"));
    command.addAll(List.of(arguments));
    List<String> attach = commands.exec(vmid, command, false);
    boolean native64 = commands.store().require(vmid).arch().endsWith("64");
    return native64 ? attach : SystemdScope.unfiltered(attach, false);
  }

  /** The script is constant; all data is in its arguments. */
  private static void run(String failure, String script, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(List.of("bash", "-o", "pipefail", "-c", script, "pct"));
    argv.addAll(arguments);
    Program.Result result = Program.run(argv, Program.NO_LIMIT);
    if (result.exitCode() != 0) {
      throw new IOException(failure + ": " + Quoted.of(result.errors().replace('\n', ' ')));
    }
  }
}
