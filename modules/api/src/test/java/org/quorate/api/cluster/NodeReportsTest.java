package org.quorate.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.NodeForwarder;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** The paths that released nodes answer, and how their errors reach the cluster module. */
class NodeReportsTest {
  private static final NodeName NODE = new NodeName("node2");

  @Test
  void eachReportIsFetchedFromItsPath() throws IOException {
    NodeForwarder echo = (node, request) -> request.path();
    assertThat(NodeReports.links(echo).ask(NODE)).isEqualTo("/nodes/node2/quorate/links");
    assertThat(NodeReports.clock(echo).ask(NODE)).isEqualTo("/nodes/node2/quorate/clock");
    assertThat(NodeReports.trust(echo).ask(NODE)).isEqualTo("/nodes/node2/quorate/authority");
    assertThat(
            NodeReports.configuration((host, node, request) -> host + request.path())
                .ask("10.0.0.2", NODE))
        .isEqualTo("10.0.0.2/nodes/node2/quorate/corosync");
  }

  @Test
  void anUnreachableNodeIsAnIoError() {
    NodeForwarder down =
        (node, request) -> {
          throw new ApiException(595, Message.verbatim(node + ": Connection refused"));
        };
    assertThatThrownBy(() -> NodeReports.links(down).ask(NODE))
        .isInstanceOf(IOException.class)
        .hasMessage("node2: Connection refused");
  }
}
