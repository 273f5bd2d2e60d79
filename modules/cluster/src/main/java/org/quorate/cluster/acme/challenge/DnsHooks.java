package org.quorate.cluster.acme.challenge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.cluster.acme.config.AcmePlugin;
import org.quorate.cluster.acme.config.ConfigId;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Mount;

/**
 * The hook programs that root has installed on this node, each under the name of its API.
 *
 * @param limit for one run
 */
public record DnsHooks(Path directory, Duration limit) {
  private static final int WRITABLE_BY_OTHERS = 0022;
  private static final int STICKY = 01000;

  /**
   * @param etc normally /etc
   */
  public static DnsHooks below(Path etc) {
    return new DnsHooks(etc.resolve("quorate/acme-hooks"), Duration.ofMinutes(5));
  }

  /** The names of the usable hooks. */
  public List<String> names() throws IOException {
    return Mount.listNames(directory).stream()
        .filter(name ->
            name.matches(ConfigId.PATTERN)
                && !name.equals(AcmePlugin.Dns.NSUPDATE)
                && problem(name).isEmpty())
        .toList();
  }

  /** Why the hook cannot run; empty if it can. */
  public Optional<Message> problem(String api) {
    try {
      var unused = program(api);
      return Optional.empty();
    } catch (IOException | Refused unusable) {
      return Optional.of(ErrorText.message(unusable));
    }
  }

  /**
   * The hook's real path; {@link Refused} if it is missing or others than root could replace it.
   */
  Path program(String api) throws IOException {
    Path file = directory.resolve(ConfigId.checked(api));
    if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
      throw new Refused(
          Message.of(
              "acme.hook-missing",
              "the DNS API '{api}' has no effect without its hook: install an executable {file}, or"
                  + " use the built-in API nsupdate",
              api,
              file.toString()));
    }
    Path real = file.toRealPath();
    requireProtected(directory.toRealPath());
    requireProtected(real);
    return real;
  }

  private static void requireProtected(Path start) throws IOException {
    int daemon = (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    for (Path path = start; path != null; path = path.getParent()) {
      int owner = (Integer) Files.getAttribute(path, "unix:uid");
      int mode = (Integer) Files.getAttribute(path, "unix:mode");
      boolean stickyAncestor = !path.equals(start) && (mode & STICKY) != 0;
      if ((owner != 0 && owner != daemon)
          || ((mode & WRITABLE_BY_OTHERS) != 0 && !stickyAncestor)) {
        throw new Refused(
            Message.of(
                "acme.hook-unprotected",
                "the DNS hook is not run, because other users than root can change {path}: correct"
                    + " that with 'chown root' and 'chmod go-w'",
                path.toString()));
      }
    }
  }
}
