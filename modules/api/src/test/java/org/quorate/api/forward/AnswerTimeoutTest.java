package org.quorate.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.api.Caller;
import org.quorate.api.Download;
import org.quorate.api.Method;
import org.quorate.api.Request;
import org.quorate.api.Verb;

/** How long a node waits for the answer to a request that it forwards. */
class AnswerTimeoutTest {
  private static Duration timeout(Verb verb, String drive) {
    return HttpsNodes.timeout(
        new Request(
            verb, "/nodes/node2/qemu/100/config", Map.of("scsi0", drive), Caller.LOCAL_ROOT));
  }

  @Test
  void onlyAChangeThatWaitsForAnImportMayTakeHours() {
    String imported = "local:0,import-from=local:import/a.qcow2";
    assertThat(timeout(Verb.PUT, imported)).isGreaterThan(Duration.ofHours(1));
    assertThat(timeout(Verb.POST, imported)).isEqualTo(HttpsNodes.ANSWER_TIMEOUT);
    assertThat(timeout(Verb.PUT, "local:8")).isEqualTo(HttpsNodes.ANSWER_TIMEOUT);
  }

  @Test
  void aContainerHasTimeToFormatOrConvertItsVolumes() {
    assertThat(ofContainer(Verb.PUT, "config", Map.of("mp0", "local:8192,mp=/srv")))
        .isGreaterThan(HttpsNodes.ANSWER_TIMEOUT);
    assertThat(ofContainer(Verb.POST, "template", Map.of()))
        .isGreaterThan(HttpsNodes.ANSWER_TIMEOUT);
    assertThat(ofContainer(Verb.PUT, "config", Map.of("cores", "2")))
        .isEqualTo(HttpsNodes.ANSWER_TIMEOUT);
  }

  @Test
  void aFileRestoreHasTimeToStartItsAppliance() {
    Request request = new Request(Verb.GET, "/nodes/node2/any", Map.of(), Caller.LOCAL_ROOT);
    assertThat(HttpsNodes.timeout(request.waitingFor(Method.Wait.BACKUP_FILES)))
        .isEqualTo(Download.PREPARATION);
    assertThat(HttpsNodes.timeout(request.waitingFor(Method.Wait.DOWNLOAD)))
        .isEqualTo(Download.PREPARATION);
    assertThat(HttpsNodes.timeout(request.waitingFor(Method.Wait.STORAGE)))
        .isEqualTo(HttpsNodes.ANSWER_TIMEOUT);
  }

  private static Duration ofContainer(Verb verb, String method, Map<String, String> parameters) {
    return HttpsNodes.timeout(
        new Request(verb, "/nodes/node2/lxc/200/" + method, parameters, Caller.LOCAL_ROOT));
  }
}
