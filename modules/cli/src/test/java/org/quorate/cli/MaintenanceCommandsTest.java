package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.Page;
import org.quorate.api.datastore.MaintenanceMethods;
import org.quorate.api.tasks.TaskMethods;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.Manifest;
import org.quorate.health.datastore.DatastoreMaintenance;
import org.quorate.health.datastore.DatastoreStates;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskScope;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Tree;

/** The commands and permissions of a datastore's maintenance, on real datastores. */
class MaintenanceCommandsTest {
  private static final NodeName NODE = new NodeName("node1");

  @TempDir Path dir;
  private Tree tree;
  private Terminal terminal;
  private Caller caller = Caller.LOCAL_ROOT;
  private final Set<String> granted = new HashSet<>();

  @BeforeEach
  void twoDatastores() throws IOException {
    tree = new Tree(Files.createDirectory(dir.resolve("pve")), Tree.LIMIT);
    tree.write(
        "storage.cfg",
        "datastore: main\n\tpath %1$s/main\n\ndatastore: copy\n\tpath %1$s/copy\n\ndir: local\n\tpath %1$s/local\n"
            .formatted(dir));
    Datastore.create(Files.createDirectory(dir.resolve("main")));
    Datastore.create(Files.createDirectory(dir.resolve("copy")));
    for (String type : List.of("vm", "host")) {
      try (BackupWriter writer = store("main").begin()) {
        writer.addBlob(type.equals("vm") ? "qemu-server.conf.blob" : "a.blob", new byte[1]);
        writer.attribute(Manifest.WITHOUT_SECRETS, "1");
        writer.commit(new BackupId(type, "100", Instant.EPOCH));
      }
    }
    DatastoreMaintenance maintenance =
        new DatastoreMaintenance(
            NODE,
            new Storages(tree.root().resolve("storage.cfg"), NODE),
            new DatastoreStates(
                tree, () -> List.of(NODE), () -> List.of(NODE), List::of, InstantSource.system()),
            (_, edit) -> edit.call());
    TaskList tasks =
        TaskList.open(NODE, dir.resolve("tasks"), InstantSource.system(), () -> {}, TaskScope.NONE);
    MethodTable table =
        new MethodTable(
            List.of(new MaintenanceMethods(maintenance), new TaskMethods(tasks)),
            _ -> Optional.of((path, privilege) -> granted.contains(path + " " + privilege)));
    terminal =
        new Terminal(
            table.methods(),
            (verb, path, parameters) -> {
              Object answer = table.answer(table.find(verb, path), caller, parameters, tasks);
              return answer instanceof Page page ? page.rows() : answer;
            });
  }

  @AfterEach
  void close() {
    tree.close();
  }

  private Datastore store(String name) throws IOException {
    return Datastore.open(dir.resolve(name), Optional.empty());
  }

  @Test
  void theStatusShowsWhatTheCommandsDid() {
    assertThat(terminal.run("pvesm", "gc", "main")).as(terminal::complained).isZero();
    assertThat(terminal.run("pvesm", "verify", "main")).as(terminal::complained).isZero();
    assertThat(terminal.run("pvesm", "datastore-status", "main")).as(terminal::complained).isZero();
    assertThat(terminal.shown())
        .contains("2 (0 damaged, 0 not verified yet)")
        .containsPattern("gc +06:00 .* completed")
        .containsPattern("verify +sat 08:00 .* completed");
    assertThat(terminal.shown().lines().filter(line -> line.matches("(gc|verify) .* completed")))
        .allMatch(line -> line.length() <= 80);
  }

  @Test
  void wrongStoragesAreRefused() {
    assertThat(terminal.run("pvesm", "gc", "local")).isNotZero();
    assertThat(terminal.run("pvesm", "verify", "nosuch")).isNotZero();
    assertThat(terminal.run("pvesm", "sync", "main", "main")).isNotZero();
    assertThat(terminal.complained())
        .contains("'local' is not a datastore", "'nosuch'", "to itself");
  }

  @Test
  void aSyncNeedsBothStoragesAndLeavesTheConfigurationToRoot() throws IOException {
    caller = new Caller(UserId.parse("ops@pve"), "127.0.0.1", null, null, false);
    granted.addAll(
        List.of("/storage/main Datastore.AllocateSpace", "/storage/copy Datastore.Allocate"));
    assertThat(terminal.run("pvesm", "sync", "main", "copy")).isNotZero();
    assertThat(terminal.run("pvesm", "sync", "copy", "main")).isNotZero();
    assertThat(store("copy").list()).isEmpty();
    granted.add("/storage/main Datastore.Allocate");
    terminal.run("pvesm", "sync", "main", "copy");
    assertThat(store("copy").list()).extracting(BackupId::type).containsExactly("vm");
    caller = Caller.LOCAL_ROOT;
    assertThat(terminal.run("pvesm", "sync", "main", "copy")).isZero();
    assertThat(store("copy").list()).hasSize(2);
  }
}
