package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentLine;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.files.PriorityFile;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.ha.locks.EditLock;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.rules.RulesFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.Sites;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.TextDigest;
import org.quorate.tree.Tree;

/**
 * Applies users' edits to the HA files: under the cluster lock, atomically, and only if the files
 * are unchanged since they were read. The digest is compared only if one is given.
 */
public final class HaConfigEditor {
  private final HaFiles files;
  private final EditLock lock;
  private final ClusterView cluster;

  HaConfigEditor(HaFiles files, EditLock lock, ClusterView cluster) {
    this.files = files;
    this.lock = lock;
    this.cluster = cluster;
  }

  /** A transformation of a file. */
  @FunctionalInterface
  public interface Edit<T> {
    T of(T before) throws IOException;
  }

  /** The HA resources and their placement rules. */
  record Placement(SectionConfig resources, RulesFile rules) {}

  /**
   * Edits both files, or neither if the edit is refused. The rules are written first, so repeating
   * an interrupted edit completes it.
   *
   * @param digest of the resources and their priorities
   */
  void placement(Optional<String> digest, Edit<Placement> edit) {
    placement(digest, edit, same -> same);
  }

  /**
   * Also edits the priorities. A resource that is added or removed loses its former entry there.
   */
  void placement(Optional<String> digest, Edit<Placement> edit, Edit<PriorityFile> prioritize) {
    locked(() -> {
      Tree tree = files.tree();
      SectionConfig resources = SectionConfig.parse(tree.read(HaFiles.RESOURCES).orElse(""));
      RulesFile rules = new PlacementFiles(files).rules();
      PriorityFile priorities = files.priorities();
      TextDigest.require(digest, resources.text() + priorities.text());
      Placement after = edit.of(new Placement(resources, rules));
      Set<String> had = ids(resources);
      Set<String> has = ids(after.resources());
      PriorityFile kept = priorities.without(sid -> had.contains(sid) != has.contains(sid));
      write(PriorityFile.PATH, priorities.text(), prioritize.of(kept).text());
      new PlacementFiles(files).keepEmptied(rules, after.rules());
      writeRules(rules, after.rules());
      announceReturns(resources, after.resources());
      write(HaFiles.RESOURCES, resources.text(), after.resources().text());
      return after;
    });
  }

  /**
   * Tells the master of guests that return to HA while it still has their former records, which
   * would claim that a lease covers them.
   */
  private void announceReturns(SectionConfig before, SectionConfig after) throws IOException {
    Set<String> entering = managedIds(after);
    entering.removeAll(managedIds(before));
    if (entering.isEmpty()) {
      return;
    }
    Set<ServiceId> recorded;
    try {
      recorded = files.managerStatus().services().keySet();
    } catch (InvalidInput damaged) {
      return; // no master can use those records either
    }
    for (ServiceId sid : recorded) {
      if (entering.contains(sid.toString())) {
        files.queueCommand(addAgain(sid));
      }
    }
  }

  /** Makes the next master replace the service's record. */
  public void invalidateRecord(ServiceId sid) throws IOException {
    if (!files.isQueued(addAgain(sid))) {
      queue(addAgain(sid));
    }
  }

  private static String addAgain(ServiceId sid) {
    return "re-add " + sid;
  }

  private static Set<String> managedIds(SectionConfig resources) {
    return resources.sections().stream()
        .filter(section -> !HaResources.isIgnored(section))
        .map(section -> section.type() + ":" + section.id())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Set<String> ids(SectionConfig resources) {
    return resources.sections().stream()
        .map(section -> section.type() + ":" + section.id())
        .collect(Collectors.toSet());
  }

  void groups(Optional<String> digest, Edit<SectionConfig> edit) {
    edit(GroupsFile.PATH, digest, SectionConfig::parse, SectionConfig::text, edit);
  }

  void rules(Optional<String> digest, Edit<RulesFile> edit) {
    locked(() -> {
      RulesFile before = new PlacementFiles(files).rules();
      TextDigest.require(digest, before.combinedText());
      RulesFile after = edit.of(before);
      writeRules(before, after);
      return after;
    });
  }

  /** A rule that changes its strictness enters the new file before it leaves the old one. */
  private void writeRules(RulesFile before, RulesFile after) throws IOException {
    boolean becomesStrict =
        before.nonStrict().sections().stream().anyMatch(old -> after.section(old.id()).isPresent());
    if (becomesStrict) {
      write(RulesFile.PATH, before.text(), after.text());
    }
    write(NonStrictRules.PATH, before.nonStrict().text(), after.nonStrict().text());
    if (!becomesStrict) {
      write(RulesFile.PATH, before.text(), after.text());
    }
  }

  void probes(Optional<String> digest, Edit<ProbesFile> edit) {
    edit(ProbesFile.PATH, digest, ProbesFile::parse, ProbesFile::text, edit);
  }

  void order(Edit<OrderFile> edit) {
    edit(OrderFile.PATH, Optional.empty(), OrderFile::parse, OrderFile::text, edit);
  }

  public void fence(Edit<FenceFile> edit) {
    edit(HaFiles.FENCE, Optional.empty(), FenceFile::new, FenceFile::text, edit);
  }

  void impairments(Optional<String> digest, Edit<ImpairmentLine> edit) {
    edit(ProfileFiles.QUORATE, digest, ImpairmentLine::new, ImpairmentLine::text, edit);
  }

  void sites(Edit<Sites> edit) {
    edit(Sites.PATH, Optional.empty(), Sites::parse, Sites::text, edit);
  }

  /** Puts a line into the master's queue. */
  public void queue(String line) {
    locked(() -> {
      files.queueCommand(line);
      return line;
    });
  }

  private <T> void edit(
      String path,
      Optional<String> digest,
      Function<String, T> parse,
      Function<T, String> text,
      Edit<T> edit) {
    locked(() -> {
      T before = parse.apply(files.tree().read(path).orElse(""));
      TextDigest.require(digest, text.apply(before));
      T after = edit.of(before);
      write(path, text.apply(before), text.apply(after));
      return after;
    });
  }

  void write(String path, String before, String after) throws IOException {
    if (!after.equals(before)) {
      files.tree().directories("ha");
      files.tree().write(path, after);
    }
  }

  <T> void locked(Callable<T> work) {
    if (!cluster.info().quorate()) {
      throw new Refused(Message.of("ha.no-quorum", "cluster not ready - no quorum?"));
    }
    try {
      lock.hold(cluster.info().nodeid(), work);
    } catch (InvalidInput | Refused refused) {
      throw refused;
    } catch (Exception failed) {
      throw new Refused(ErrorText.message(failed), failed);
    }
  }
}
