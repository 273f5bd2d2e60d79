package org.quorate.api.cluster;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.rekey.CorosyncKeyRenewal;
import org.quorate.cluster.rekey.ExposedKeyRenewal;
import org.quorate.cluster.rekey.KeyReport;
import org.quorate.cluster.rekey.KeyRequest;
import org.quorate.cluster.rekey.LocalCorosyncKey;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.Flag;
import org.quorate.model.io.ErrorText;

/** Replaces the keys that a removed node still has. */
public record ExposedKeyMethods(ExposedKeyRenewal renewal, LocalCorosyncKey corosyncKey)
    implements MethodSet {
  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/cluster/quorate/authority",
            "Renew Corosync's key, the cluster CA and the ticket signing keys, which invalidates the copies on removed nodes. All users must log in again.",
            Parameters.none(),
            Permission.rootOnly(),
            call ->
                call.tasks()
                    .start("renewauthority", "", call.user(), renewal::renewAll)
                    .toString()),
        new Method(
            Verb.POST,
            "/cluster/quorate/exposed-keys",
            "Replace Corosync's key and the cluster CA now, if a removed node still has them. All users must then log in again.",
            Parameters.none(),
            Permission.rootOnly(),
            call ->
                call.tasks().start("renewauthority", "", call.user(), renewal::renew).toString()),
        new Method(
            Verb.POST,
            "/nodes/{node}/quorate/corosync-key",
            "Check, install or confirm a new key for Corosync; used between nodes.",
            Parameters.builder()
                .required(
                    "action", Type.oneOf("check", "recheck", "install", "confirm"), "The step.")
                .optional(
                    "replaces", Type.matching("[0-9a-f]{64}"), "The digest of the present key.")
                .optional("key", Type.text(1, 8192), "The new key, in Base64.")
                .build(),
            Permission.nodesOnly(),
            call ->
                corosyncKey.answer(
                    new KeyRequest(
                        KeyRequest.Action.valueOf(
                            call.optional("action").orElseThrow().toUpperCase(Locale.ROOT)),
                        call.optional("replaces").orElse(""),
                        Secret.of(call.optional("key").orElse(""))))));
  }

  /** Calls the other nodes' method. */
  public static CorosyncKeyRenewal.Transport transport(NodeReports.DirectForwarder others) {
    return (host, node, request) -> {
      Map<String, String> parameters =
          new HashMap<>(
              Map.of(
                  "action",
                  request.action().name().toLowerCase(Locale.ROOT),
                  "replaces",
                  request.replaces(),
                  "key",
                  request.key().reveal()));
      parameters.values().removeIf(String::isEmpty);
      try {
        Object answer =
            others.ask(
                host,
                node,
                new Request(
                    Verb.POST,
                    "/nodes/" + node + "/quorate/corosync-key",
                    parameters,
                    Caller.LOCAL_ROOT));
        if (answer instanceof Map<?, ?> report && report.get("key") instanceof String key) {
          return new KeyReport(
              key, Flag.parse(String.valueOf(report.get("switching"))).orElse(true));
        }
        throw new IOException("its answer names no key");
      } catch (ApiException | Refused failed) {
        throw new IOException(ErrorText.describe(failed), failed);
      }
    };
  }
}
