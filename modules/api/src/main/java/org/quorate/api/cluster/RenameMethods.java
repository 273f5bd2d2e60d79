package org.quorate.api.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.link.LinkOptions;
import org.quorate.cluster.rename.HostNames;
import org.quorate.cluster.rename.NodeReaddress;
import org.quorate.cluster.rename.NodeRename;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** Changes a node's name and addresses. */
public record RenameMethods(
    NodeRename rename, NodeReaddress readdress, HostNames host, Renamed renamed)
    implements MethodSet {
  private static final String NODE = "/nodes/{node}/quorate/";
  private static final Type ADDRESS = Type.text(64);

  /** Updates this node's own records of another. */
  public interface Renamed {
    void follow(NodeName from, NodeName to) throws IOException;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        method(
            "rename",
            "Rename a node on which no guest runs; its daemons restart, and HA is disarmed meanwhile.",
            Parameters.builder().required("name", Type.NODE, "The new name, without a domain"),
            this::startRename),
        method(
            "readdress",
            "Move a node's management address and Corosync links to addresses that its host already has.",
            Parameters.builder()
                .optional("address", ADDRESS, "New management address")
                .pattern(LinkOptions.NAMES, ADDRESS, "New address of the node on a Corosync link."),
            this::startReaddress),
        method(
            "peer-name",
            "Record the new name of another node (called by that node).",
            Parameters.builder()
                .required("peer", Type.NODE, "Its previous name")
                .required("name", Type.NODE, "Its new name"),
            this::peerName),
        method(
            "peer-address",
            "Record the new management address of another node (called by that node).",
            Parameters.builder()
                .required("peer", Type.NODE, "Its name")
                .optional("previous", ADDRESS, "Its previous address")
                .required("address", ADDRESS, "Its new address"),
            this::peerAddress));
  }

  private static Method method(
      String name, String description, Parameters.Builder parameters, Handler handler) {
    return new Method(
        Verb.POST, NODE + name, description, parameters.build(), Permission.rootOnly(), handler);
  }

  private Object startRename(Call call) {
    NodeName name = new NodeName(call.string("name"));
    return call.tasks()
        .start("noderename", "", call.user(), log -> rename.run(name, log))
        .toString();
  }

  private Object startReaddress(Call call) {
    Optional<LinkAddress> address = call.optional("address").map(RenameMethods::ip);
    SortedMap<Integer, LinkAddress> links = LinkOptions.parse(call.extra());
    return call.tasks()
        .start("nodeaddress", "", call.user(), log -> readdress.run(address, links, log))
        .toString();
  }

  private @Nullable Object peerName(Call call) throws IOException {
    NodeName from = new NodeName(call.string("peer"));
    NodeName to = new NodeName(call.string("name"));
    if (!from.equals(to)) {
      renamed.follow(from, to);
      host.rename(from, to);
    }
    return null;
  }

  private @Nullable Object peerAddress(Call call) throws IOException {
    host.readdress(
        new NodeName(call.string("peer")),
        call.optional("previous").orElse(""),
        ip(call.string("address")).value());
    return null;
  }

  private static LinkAddress ip(String text) {
    if (!LinkAddress.isUnicast(text)) {
      throw ApiException.parameter(
          "address",
          Message.of(
              "readdress.invalid-address",
              "use a host's IP address without a prefix length, such as 192.0.2.11"));
    }
    return new LinkAddress(text);
  }
}
