package org.quorate.api.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.access.acl.RemovedObjects;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.ceph.CephMethods;
import org.quorate.api.disks.DiskMethods;
import org.quorate.api.hardware.CpuModelMethods;
import org.quorate.api.hardware.HardwareMethods;
import org.quorate.api.hardware.MappingMethods;
import org.quorate.api.host.network.NetworkMethods;
import org.quorate.api.storage.StorageMethods;
import org.quorate.ceph.CephFile;
import org.quorate.ceph.CephNode;
import org.quorate.host.disks.DiskManagement;
import org.quorate.host.hardware.CustomCpuModels;
import org.quorate.host.hardware.HostDevices;
import org.quorate.host.hardware.ResourceMappings;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkStatus;
import org.quorate.host.system.ServiceUnits;
import org.quorate.host.system.SystemSettings;
import org.quorate.model.NodeName;
import org.quorate.model.json.CodedText;
import org.quorate.storage.config.StorageFile;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import tools.jackson.databind.json.JsonMapper;

/** The exact JSON of the answers that depend on a host's hardware, its programs and its Ceph. */
class HostAnswersTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final JsonMapper JSON = JsonMapper.shared();

  @TempDir private Path root;

  @Test
  void keysAndTypesStay() throws IOException {
    for (Map.Entry<String, String> file : sections("files.txt").entrySet()) {
      Path path = root.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    MethodTable table = methods();
    Map<String, String> answers = sections("answers.txt");
    assertThat(answers).isNotEmpty();

    SoftAssertions.assertSoftly(softly ->
        answers.forEach((request, expected) ->
            softly
                .assertThatObject(JSON.readTree(get(table, request)))
                .as(request)
                .isEqualTo(JSON.readTree(expected))));
  }

  private String get(MethodTable table, String request) {
    List<String> words = List.of(request.split(" "));
    Map<String, String> parameters =
        words.stream()
            .skip(1)
            .map(word -> word.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    Object answer =
        table.answer(
            Verb.GET, words.getFirst(), parameters, new TasksAtOnce(NODE, new ArrayList<>()));
    return JSON.writeValueAsString(CodedText.omit(answer)).replace(root.toString(), "");
  }

  private MethodTable methods() {
    Tree tree = new Tree(root, Tree.LIMIT);
    FileLock lock = (_, edit) -> edit.call();
    StorageFile storages = StorageMethods.storageFile(tree, lock);
    HostDevices devices = new HostDevices(root.resolve("sys"), root.resolve("pci.ids"));
    NetworkFiles network = new NetworkFiles(root);
    return new MethodTable(
        List.of(
            new CephMethods(
                new CephNode(NODE, root, root, new CephFile(tree, lock), HostAnswersTest::output),
                storages),
            new DiskMethods(DiskManagement.of(HostAnswersTest::output, storages, NODE, root)),
            new ServiceMethods(new ServiceUnits(root, HostAnswersTest::output)),
            new SystemMethods(new SystemSettings(root, HostAnswersTest::output)),
            new NetworkMethods(new NetworkStatus(root, network), network),
            new HardwareMethods(devices),
            new CpuModelMethods(new SectionFile(tree, lock, CustomCpuModels.FILE)),
            new MappingMethods(
                new RemovedObjects(tree, lock),
                new ResourceMappings(tree, lock, devices),
                NODE,
                (_, _) ->
                    List.of(
                        Map.of(
                            "id",
                            "stick",
                            "error",
                            List.of(Map.of("severity", "error", "message", "from 0.3.0")))))));
  }

  /** The first section whose title is part of the command. */
  private static String output(List<String> argv) throws IOException {
    String command = String.join(" ", argv);
    return sections("programs.txt").entrySet().stream()
        .filter(program -> command.contains(program.getKey()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("unexpected command: " + command))
        .getValue();
  }

  /** The texts below the lines {@code == TITLE}. */
  private static Map<String, String> sections(String resource) throws IOException {
    Map<String, String> sections = new LinkedHashMap<>();
    try (InputStream in = HostAnswersTest.class.getResourceAsStream(resource)) {
      Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("(?m)^== "))
          .skip(1)
          .map(section -> section.split("\n", 2))
          .forEach(parts -> sections.put(parts[0], parts[1]));
    }
    return sections;
  }
}
