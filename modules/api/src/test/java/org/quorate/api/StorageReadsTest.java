package org.quorate.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.NodeName;

/** A request that may hang on a storage occupies no carrier of the virtual threads. */
class StorageReadsTest {
  @ParameterizedTest
  @CsvSource({
    "storage/{storage}/content,platform",
    "storage/{storage}/prunebackups,platform",
    "storage/{storage}/file-restore/list,platform",
    "vzdump/extractconfig,platform",
    "storage/{storage}/status,virtual"
  })
  void itHasAThreadOfItsOwn(String path, String thread) throws Exception {
    MethodSet methods =
        () ->
            List.of(
                new Method(
                    Verb.GET,
                    "/nodes/{node}/" + path,
                    "Its thread.",
                    Parameters.none(),
                    Permission.rootOnly(),
                    _ -> Thread.currentThread().isVirtual() ? "virtual" : "platform"));
    NodeName node = new NodeName("one");
    Dispatcher dispatcher =
        new Dispatcher(
            node,
            new MethodTable(List.of(methods)),
            new TasksAtOnce(node, new ArrayList<>()),
            (_, _) -> null,
            ChangeAttributor.NOBODY);
    Request request =
        new Request(
            Verb.GET, "/nodes/one/" + path.replace("{storage}", "ds"), Map.of(), Caller.LOCAL_ROOT);
    FutureTask<String> answer = new FutureTask<>(() -> String.valueOf(dispatcher.answer(request)));

    Thread.startVirtualThread(answer);

    assertThat(answer.get()).isEqualTo(thread);
  }
}
