package org.quorate.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;
import org.quorate.testing.Checkout;
import tools.jackson.databind.JsonNode;

/**
 * Debian's Prometheus with the shipped rules, Alertmanager and message sinks, in the lab's switch.
 */
final class MonitoringServers implements AutoCloseable {
  static final Path SHIPPED = Checkout.ROOT.resolve("dist/src/main/package/monitoring");
  static final String ADDRESS = LabPlan.SWITCH_ADDRESS;
  static final String ALERT_MAILBOX = "alertmanager@example.org";

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();

  /**
   * @param token an API token, as {@code USER!NAME=SECRET}
   * @param authority the cluster's CA certificate
   */
  MonitoringServers(Path directory, List<LabNode> nodes, String token, String authority)
      throws IOException {
    this.directory = directory;
    Files.writeString(directory.resolve("received.jsonl"), "");
    Files.writeString(directory.resolve("ca.pem"), authority);
    try (InputStream sinks = getClass().getResourceAsStream("monitoring/sinks.py")) {
      Files.copy(sinks, directory.resolve("sinks.py"));
    }
    Files.writeString(
        directory.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 5s, evaluation_interval: 5s}
        rule_files: [%s]
        alerting: {alertmanagers: [{static_configs: [{targets: ['%s:9093']}]}]}
        scrape_configs:
          - job_name: quorate
            scheme: https
            tls_config: {ca_file: ca.pem}
            authorization: {type: PVEAPIToken, credentials: '%s'}
            static_configs: [{targets: %s}]
        """
            .formatted(
                SHIPPED.resolve("prometheus-rules.yml"),
                ADDRESS,
                token,
                nodes.stream()
                    .map(node -> "'" + node.address(Network.MANAGEMENT) + ":8006'")
                    .toList()));
    Files.writeString(
        directory.resolve("alertmanager.yml"),
        """
        global: {smtp_smarthost: '%s:25', smtp_from: alerts@example.org, smtp_require_tls: false}
        route: {receiver: mail, group_by: [alertname], group_wait: 1s, group_interval: 2s}
        receivers:
          - name: mail
            email_configs:
              - to: %s
                send_resolved: true
                html: text
                headers: {Subject: '{{ .Status }} {{ .GroupLabels.alertname }}'}
        """
            .formatted(ADDRESS, ALERT_MAILBOX));
    start("sinks", "/usr/bin/python3", "sinks.py", ADDRESS);
    start(
        "alertmanager",
        "prometheus-alertmanager",
        "--config.file=alertmanager.yml",
        "--storage.path=alerts",
        "--web.listen-address=" + ADDRESS + ":9093",
        "--cluster.listen-address=");
    start(
        "prometheus",
        "prometheus",
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=series",
        "--web.listen-address=" + ADDRESS + ":9090");
  }

  private void start(String name, String... argv) throws IOException {
    List<String> command = new ArrayList<>(Namespaces.enter(LabPlan.SWITCH_NAMESPACE));
    command.addAll(List.of(argv));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile());
    builder.environment().clear(); // no proxy
    processes.add(builder.start());
  }

  /** The messages for a mail address or a webhook's path, oldest first. */
  List<JsonNode> received(String at) {
    try {
      return Files.readAllLines(directory.resolve("received.jsonl")).stream()
          .map(LabFencing.JSON::readTree)
          .filter(message -> message.path("at").asString().equals(at))
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  List<String> titles(String at) {
    return received(at).stream().map(message -> message.path("title").asString()).toList();
  }

  /** The result of a PromQL query; a missing node if it failed. */
  JsonNode query(String expression) {
    String answer =
        Command.of(
                "curl",
                "-s",
                "--noproxy",
                "*",
                "--data-urlencode",
                "query=" + expression,
                "http://" + ADDRESS + ":9090/api/v1/query")
            .by(Namespaces.enter(LabPlan.SWITCH_NAMESPACE), " in the switch")
            .run()
            .out();
    return LabFencing.JSON.readTree(answer).path("data").path("result");
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
