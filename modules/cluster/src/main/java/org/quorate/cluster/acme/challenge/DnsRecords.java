package org.quorate.cluster.acme.challenge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.acme.config.AcmePlugin;
import org.quorate.cluster.acme.config.PluginFile;
import org.quorate.cluster.options.OptionStore;
import org.quorate.linux.tls.HttpProxy;
import org.quorate.model.InvalidInput;
import org.quorate.model.ObjectKind;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Tree;

/**
 * Publishes and removes TXT records, for one order at a time. Each is noted in a local file before
 * it is published, so that it is also removed after a crash.
 */
public final class DnsRecords {
  private static final Duration UPDATE_LIMIT = Duration.ofSeconds(30);

  /** A week of the hourly job. A record whose zone or plugin is gone can never be removed. */
  private static final int REMOVALS_MAX = 168;

  /**
   * @param failures of its removal; null in a file of 0.4.0
   */
  private record TxtRecord(String plugin, String name, String value, @Nullable Integer failures) {}

  private record Noted(List<TxtRecord> records) {}

  private final Tree tree;
  private final DnsHooks hooks;
  private final Path file;

  public DnsRecords(Tree tree, DnsHooks hooks, Path file) {
    this.tree = tree;
    this.hooks = hooks;
    this.file = file;
  }

  void add(AcmePlugin plugin, String name, String value, Progress log)
      throws IOException, InterruptedException {
    AcmePlugin.Dns dns = plugin.dns().orElseThrow();
    DnsProvider provider = provider(dns);
    if (!dns.needsHook()) {
      dns.data().variables().keySet().stream()
          .filter(key -> !UpdateSettings.VARIABLES.containsKey(key))
          .forEach(key -> log.line("WARN: the variable " + key + " has no effect on nsupdate"));
    }
    List<TxtRecord> records = new ArrayList<>(noted(log));
    records.add(new TxtRecord(plugin.id(), name, value, 0));
    note(records);
    log.line("adding the TXT record " + name + " with plugin " + plugin.id());
    provider.apply(DnsProvider.Change.ADD, name, value, log);
  }

  public boolean exist() {
    return Files.exists(file);
  }

  /** Tries once to remove the records. Those that remain stay noted for the next call. */
  public void removeAll(Progress log) throws IOException, InterruptedException {
    List<TxtRecord> remaining = new ArrayList<>();
    // The newest first, and one failure for each name: a silent server takes its whole limit.
    Set<String> failing = new HashSet<>();
    for (TxtRecord record : noted(log).reversed()) {
      if (failing.contains(record.name()) || !remove(record, log)) {
        failing.add(record.name());
        int failures = Objects.requireNonNullElse(record.failures(), 0) + 1;
        if (failures < REMOVALS_MAX) {
          remaining.addFirst(
              new TxtRecord(record.plugin(), record.name(), record.value(), failures));
        } else {
          log.warn("giving up: the TXT record " + record.name() + " must be removed manually");
        }
      }
    }
    if (remaining.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      note(remaining);
    }
  }

  private boolean remove(TxtRecord record, Progress log) throws IOException, InterruptedException {
    PluginFile plugins = PluginFile.read(tree);
    try {
      log.line("removing the TXT record " + record.name());
      AcmePlugin.Dns dns =
          plugins
              .plugin(record.plugin())
              .dns()
              .orElseThrow(() -> ObjectKind.ACME_PLUGIN.missing(record.plugin()));
      provider(dns).apply(DnsProvider.Change.REMOVE, record.name(), record.value(), log);
      return true;
    } catch (IOException | Refused | InvalidInput failed) {
      log.warn(
          "cannot remove the TXT record " + record.name() + " yet: " + ErrorText.describe(failed));
      return false;
    }
  }

  private void note(List<TxtRecord> records) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    DurableFile.write(file, StoredJson.text(new Noted(records)).getBytes(UTF_8));
  }

  private List<TxtRecord> noted(Progress log) throws IOException {
    try {
      return exist()
          ? List.copyOf(StoredJson.read(ReadLimit.DEFAULT.readString(file), Noted.class).records())
          : List.of();
    } catch (RuntimeException | CharacterCodingException damaged) {
      log.warn(file + " is damaged: old _acme-challenge records may have to be removed manually");
      return List.of();
    }
  }

  private DnsProvider provider(AcmePlugin.Dns dns) throws IOException {
    return dns.needsHook()
        ? new DnsHook(
            hooks.program(dns.api()),
            dns.data(),
            HttpProxy.url(tree.read(OptionStore.DATACENTER).orElse("")),
            hooks.limit())
        : new DynamicUpdate(UpdateSettings.of(dns.data()), UPDATE_LIMIT);
  }
}
