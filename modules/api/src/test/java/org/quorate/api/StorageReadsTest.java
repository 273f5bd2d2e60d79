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
  @CsvSource({"STORAGE,platform", "BACKUP_FILES,platform", "DOWNLOAD,platform", "NOTHING,virtual"})
  void itHasAThreadOfItsOwnAndIsForwardedAsSuch(Method.Wait waits, String thread) throws Exception {
    MethodSet methods =
        () ->
            List.of(
                new Method(
                        Verb.GET,
                        "/nodes/{node}/thread",
                        "Its thread.",
                        Parameters.none(),
                        Permission.rootOnly(),
                        _ -> Thread.currentThread().isVirtual() ? "virtual" : "platform")
                    .waitingFor(waits));
    NodeName node = new NodeName("one");
    Dispatcher dispatcher =
        new Dispatcher(
            node,
            new MethodTable(List.of(methods)),
            new TasksAtOnce(node, new ArrayList<>()),
            (_, forwarded) -> forwarded.waits(),
            ChangeAttributor.NOBODY);
    Request request = new Request(Verb.GET, "/nodes/one/thread", Map.of(), Caller.LOCAL_ROOT);
    FutureTask<String> answer = new FutureTask<>(() -> String.valueOf(dispatcher.answer(request)));

    Thread.startVirtualThread(answer);

    assertThat(answer.get()).isEqualTo(thread);
    assertThat(
            dispatcher.answer(
                new Request(Verb.GET, "/nodes/two/thread", Map.of(), Caller.LOCAL_ROOT)))
        .isEqualTo(waits);
  }
}
