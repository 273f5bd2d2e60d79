package org.quorate.api.cluster;

import java.io.Closeable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.pki.AuthorityRenewal.Word;
import org.quorate.api.pki.ClusterKeys;
import org.quorate.api.pki.Fingerprint;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renewing the authority that signs the nodes' certificates. */
public final class AuthorityMethods implements MethodSet {
  private static final Logger LOG = LoggerFactory.getLogger(AuthorityMethods.class);

  /** Every node takes up new files within seconds; a busy one may take longer. */
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final NodeName self;
  private final Supplier<Optional<Word>> own;
  private final NodeForwarder others;
  final AuthorityKeeper keeper;

  /**
   * @param own what this node says of itself; empty while it has no certificate
   */
  public AuthorityMethods(
      ClusterFiles files,
      ClusterFsClient clusterFs,
      NodeName self,
      Supplier<Optional<Word>> own,
      NodeForwarder others,
      InstantSource clock) {
    this(files, new ClusterState(clusterFs), self, own, others, clock, LIMIT);
  }

  /**
   * @param limit how long a step waits for a node
   */
  AuthorityMethods(
      ClusterFiles files,
      ClusterState state,
      NodeName self,
      Supplier<Optional<Word>> own,
      NodeForwarder others,
      InstantSource clock,
      Duration limit) {
    this.self = self;
    this.own = own;
    this.others = others;
    this.keeper =
        new AuthorityKeeper(
            files.etcPve(), state, new ClusterKeys(files.etcPve()), this::ask, clock, limit);
  }

  /** Renews it by itself before it ends, in the background. */
  public Closeable keep() {
    keeper.start();
    return keeper;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/cluster/quorate/authority",
            "Renew the authority that signs the nodes' certificates, and the keys for tickets: what"
                + " a removed node has of them is worth nothing then. Users log in again.",
            Parameters.none(),
            Permission.rootOnly(),
            call ->
                call.tasks().start("renewauthority", "", call.user(), keeper::renew).toString()),
        new Method(
            Verb.GET,
            path("{node}"),
            "Whom a node trusts, for the one that renews the authority.",
            Parameters.none(),
            Permission.nodesOnly(),
            call -> answer()));
  }

  private static String path(String node) {
    return "/nodes/" + node + "/quorate/authority";
  }

  private Map<String, Object> answer() {
    Word word =
        own.get().orElseThrow(() -> ApiException.failed("this node has no certificate yet"));
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("trusted", word.trusted().stream().map(Fingerprint::value).sorted().toList());
    answer.put("issuer", word.issuer().value());
    return answer;
  }

  private Optional<Word> ask(NodeName node) {
    if (node.equals(self)) {
      return own.get();
    }
    try {
      return read(
          others.ask(node, new Request(Verb.GET, path(node.value()), Map.of(), Caller.LOCAL_ROOT)));
    } catch (ApiException away) {
      LOG.debug("the authority of {}: {}", node, away.getMessage()); // an older or a foreign node
      return Optional.empty();
    }
  }

  private static Optional<Word> read(@Nullable Object data) {
    try {
      if (data instanceof Map<?, ?> answer && answer.get("trusted") instanceof List<?> listed) {
        Set<Fingerprint> trusted =
            listed.stream()
                .map(one -> Fingerprint.parse(String.valueOf(one)))
                .collect(Collectors.toSet());
        return Optional.of(
            new Word(trusted, Fingerprint.parse(String.valueOf(answer.get("issuer")))));
      }
    } catch (InvalidInput broken) {
      LOG.debug("no answer: {}", broken.getMessage());
    }
    return Optional.empty();
  }
}
