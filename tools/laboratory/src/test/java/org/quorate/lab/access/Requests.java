package org.quorate.lab.access;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.lab.access.ApiMethod.Parameter;

/**
 * Generates the requests for a method from its schema. Addresses in them are the lab node's own
 * loopback address, and devices do not exist.
 */
final class Requests {
  /** Only root@pam may set these, so a request with them would be refused for that reason alone. */
  private static final Set<String> ROOT_FLAGS = Set.of("skiplock", "ha", "recovered", "nocheck");

  /** Optional parameters without which a method would change nothing. */
  private static final List<String> CHANGES =
      List.of(
          "comment=changed",
          "description=changed",
          "notes=changed",
          "protected=0",
          "enable=0",
          "prune-backups=keep-last=1");

  private final ClusterObjects objects;

  Requests(ClusterObjects objects) {
    this.objects = objects;
  }

  /**
   * Every combination of objects for the required parameters, alone and with each value of each
   * optional one. A GET also gets every combination of optional objects, and all flags at once.
   */
  List<Request> of(ApiMethod method) {
    List<Request> base = List.of(Request.of(method.verb(), method.path()));
    for (Parameter parameter : method.parameters()) {
      List<String> named = objects.named(method, parameter.name());
      if (parameter.required()) {
        base = combine(base, parameter, named.isEmpty() ? values(method, parameter) : named);
      } else if (method.reads()) {
        base = Stream.concat(base.stream(), combine(base, parameter, named).stream()).toList();
      }
    }
    Set<Request> requests = new LinkedHashSet<>(base);
    List<String> flags = new ArrayList<>();
    for (Parameter parameter : method.parameters()) {
      if (!parameter.required()) {
        requests.addAll(combine(base, parameter, optionalValues(method, parameter)));
        if (parameter.isBoolean() && !ROOT_FLAGS.contains(parameter.name())) {
          flags.add(parameter.name() + "=1");
        } else if (parameter.name().equals("limit")) {
          flags.add("limit=500");
        }
      }
    }
    for (Request request : method.reads() ? List.copyOf(requests) : base) {
      requests.add(request.with(flags.toArray(String[]::new)));
    }
    return List.copyOf(requests);
  }

  private List<String> optionalValues(ApiMethod method, Parameter parameter) {
    String name = parameter.name();
    if (method.reads()) {
      return parameter.choices();
    }
    if (name.equals("all")) {
      return List.of("1");
    }
    Optional<String> change = CHANGES.stream().filter(one -> one.startsWith(name + "=")).findAny();
    return change
        .map(one -> List.of(one.substring(name.length() + 1)))
        .orElseGet(() -> objects.named(method, name));
  }

  private static List<Request> combine(
      List<Request> requests, Parameter parameter, List<String> values) {
    return requests.stream()
        .flatMap(request -> values.stream().map(value -> with(request, parameter, value)))
        .toList();
  }

  private static Request with(Request request, Parameter parameter, String value) {
    if (!parameter.inPath()) {
      return request.with(parameter.name() + "=" + value);
    }
    String path = request.path().replace("{" + parameter.name() + "}", Request.encode(value));
    return new Request(request.verb(), path, request.parameters());
  }

  /** Well-formed values of a required parameter that names no object. */
  private static List<String> values(ApiMethod method, Parameter parameter) {
    List<String> choices = parameter.choices();
    if (!choices.isEmpty()) {
      boolean all = method.reads() && !parameter.name().equals("timeframe");
      return all ? choices : List.of(choices.getFirst());
    }
    if (parameter.isBoolean()) {
      return List.of("1");
    }
    if (parameter.schema().has("minimum") && !parameter.name().equals("newid")) {
      return List.of(parameter.schema().path("minimum").asString());
    }
    boolean ofGuest = method.path().contains("{vmid}");
    return List.of(
        switch (parameter.name()) {
          case "address", "hostname", "server", "portal" -> "127.0.0.1";
          case "network" -> "127.0.0.0/8";
          case "url", "redirect-url" -> "https://127.0.0.1:8006/";
          case "dev", "device", "devices" -> "/dev/absent";
          case "disk", "idlist" -> ofGuest ? "scsi0" : "/dev/absent";
          case "newid" -> "190";
          case "size" -> "4M";
          case "filename" -> OtherTenant.ALLOCATED_BY_OTHERS;
          case "nodes" -> "node1";
          case "after" -> "vm:" + OtherTenant.REPLICATED;
          case "roles" -> "PVEVMAdmin";
          case "privs" -> "VM.Console";
          case "schedule" -> "yearly";
          case "fingerprint" -> "00:".repeat(31) + "00";
          case "point", "request", "identity" -> "0".repeat(16);
          case "secret" -> "0".repeat(64);
          case "config-keys" -> "global:fsid";
          case "password" -> "changed-password";
          case "link", "osdid", "pos" -> "1";
          case "flag" -> "noout";
          case "cluster" -> "00000000-0000-0000-0000-000000000000";
          case "type" -> "dir";
          default -> "sample";
        });
  }
}
