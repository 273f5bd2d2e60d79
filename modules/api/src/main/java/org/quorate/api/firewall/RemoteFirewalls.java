package org.quorate.api.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.firewall.lockout.HostAddress;
import org.quorate.firewall.overview.FirewallNodes;
import org.quorate.firewall.overview.NodeFirewallStatus;
import org.quorate.firewall.rules.Address;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;

/** The nodes, from the membership, their published interfaces and their APIs. */
public record RemoteFirewalls(ClusterView cluster, NodeForwarder others) implements FirewallNodes {
  @Override
  public List<NodeName> all() {
    return cluster.info().nodes().stream().map(ClusterNode::name).toList();
  }

  @Override
  public NodeFirewallStatus status(NodeName node) throws IOException {
    try {
      if (cluster.info().node(node).filter(ClusterNode::member).isEmpty()) {
        throw new ExplainedIOException(
            Message.of("firewall.status.offline", "node {node} is offline", node));
      }
      return JsonData.read(
          others.ask(
              node,
              new Request(
                  Verb.GET, "/nodes/" + node + "/firewall/status", Map.of(), Caller.LOCAL_ROOT)),
          NodeFirewallStatus.class);
    } catch (ApiException | Refused failed) {
      throw new ExplainedIOException(
          Message.of(
              "firewall.status.unanswered",
              "node {node} does not report a firewall status; Quorate 0.3.0 and Proxmox VE have"
                  + " none: {cause}",
              node,
              ErrorText.message(failed)),
          failed);
    }
  }

  @Override
  public List<HostAddress> addresses(NodeName node) {
    List<HostAddress> all = new ArrayList<>();
    for (NodeInterfaces.Interface device :
        cluster
            .published(node, NodeInterfaces.KEY)
            .flatMap(value -> CompressedJson.read(value, NodeInterfaces.class))
            .map(NodeInterfaces::interfaces)
            .orElse(List.of())) {
      device
          .addresses()
          .forEach(own ->
              Address.parse(own.text())
                  .ifPresent(
                      address -> all.add(new HostAddress(device.name(), address, own.prefix()))));
    }
    cluster
        .info()
        .node(node)
        .flatMap(known -> Address.parse(known.ip()))
        .ifPresent(main ->
            all.addFirst(
                all.stream()
                    .filter(own -> own.address().equals(main))
                    .findFirst()
                    .orElse(new HostAddress("", main, main.family().bits()))));
    return all;
  }
}
