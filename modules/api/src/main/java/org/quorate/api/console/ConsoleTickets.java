package org.quorate.api.console;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** The console tickets of this node, and the consoles that were opened with them. */
public final class ConsoleTickets {
  /** The lifetime of Proxmox VE's tickets. */
  public static final Duration LIFE = Duration.ofSeconds(40);

  private static final int FIRST_PORT = 5900;
  private static final int LAST_PORT = 5999;

  /** Tickets that only root@pam gets, so that it reaches a console whatever others do. */
  private static final int RESERVED_FOR_ROOT = 10;

  /** Unused tickets of a user and the user's tokens. Clients use a ticket at once. */
  private static final int MAX_TICKETS_PER_USER = 25;

  /**
   * Open consoles plus unused tickets. Each is a task, so this leaves half of the user's tasks for
   * other work.
   */
  private static final int MAX_CONSOLES_PER_USER = 50;

  /** Likewise half of the tasks of root@pam, which HA needs. */
  private static final int MAX_CONSOLES_OF_ROOT = 100;

  private static final int TICKET_BYTES = 30;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final LongSupplier nanoTime;
  private final Map<Integer, Issued> pending = new HashMap<>();

  /** Added when their ticket is used; closed ones are dropped when the next ticket is issued. */
  private final List<ConsoleTicket> open = new ArrayList<>();

  private record Issued(ConsoleTicket console, long until) {}

  /**
   * @param nanoTime a monotonic clock
   */
  public ConsoleTickets(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Issues a console ticket to the caller, with a task that lasts as long as the session.
   *
   * @param id of the guest; empty for the node itself
   * @return the response of {@code vncproxy} and {@code termproxy}
   */
  public ConsoleOffer offer(Call call, String id, ConsoleTarget shown) {
    return offer(call, GuestType.VM, id, shown);
  }

  /** As {@link #offer(Call, String, ConsoleTarget)}, for a guest of any type. */
  public ConsoleOffer offer(Call call, GuestType guest, String id, ConsoleTarget shown) {
    ConsoleTicket console = issue(path(call, guest, id), call.user(), shown);
    String type = id.isEmpty() ? "vncshell" : "vncproxy";
    String upid;
    try {
      upid = call.tasks().start(type, id, call.user(), log -> awaitEnd(console, log)).toString();
    } catch (ApiException | Refused refused) {
      console.ended().complete(true);
      throw refused;
    }

    return new ConsoleOffer(
        console.port(), console.ticket().reveal(), call.user(), upid, null, null);
  }

  /**
   * The method that opens a console with its ticket.
   *
   * @param of the guest's or the node's path in the table
   */
  public Method socket(String of, Permission may) {
    return new Method(
        Verb.GET,
        of + "/vncwebsocket",
        "Open a console WebSocket with a console ticket.",
        Parameters.builder()
            .required(
                "port", Type.integer(FIRST_PORT, LAST_PORT), "Port number returned with the ticket")
            .required("vncticket", Type.text(512), "Console ticket")
            .build(),
        may,
        call -> {
          String id = of.endsWith("{vmid}") ? call.vmid().toString() : "";
          GuestType guest = of.contains("/lxc/") ? GuestType.CONTAINER : GuestType.VM;
          check(
              path(call, guest, id),
              call.user(),
              call.integer("port", 0),
              call.string("vncticket"));
          return Map.of("port", call.string("port"));
        });
  }

  private static String path(Call call, GuestType guest, String id) {
    return "/nodes/" + call.node() + (id.isEmpty() ? "" : "/" + guest.apiName() + "/" + id);
  }

  /** Stopping the task closes the console. */
  private static void awaitEnd(ConsoleTicket console, Progress log) throws Exception {
    try {
      var _ = console.opened().get(LIFE.toSeconds(), TimeUnit.SECONDS);
      log.line("console opened");
      var _ = console.ended().get();
    } catch (TimeoutException nobody) {
      throw new IOException("timed out waiting for a client to connect to the console", nobody);
    } finally {
      console.ended().complete(true);
    }
  }

  /**
   * Issues a ticket that is valid for {@link #LIFE}.
   *
   * @throws ApiException if too many are outstanding
   */
  public synchronized ConsoleTicket issue(String path, UserId user, ConsoleTarget shown) {
    long now = nanoTime.getAsLong();
    pending.values().removeIf(issued -> issued.until - now < 0 || issued.console.ended().isDone());
    open.removeIf(console -> console.ended().isDone());
    requireCapacity(user);
    for (int port = FIRST_PORT; port <= LAST_PORT; port++) {
      if (!pending.containsKey(port)) {
        byte[] secret = new byte[TICKET_BYTES];
        RANDOM.nextBytes(secret);
        Secret ticket = Secret.of("PVEVNC:" + Base64.getEncoder().encodeToString(secret));
        ConsoleTicket console =
            new ConsoleTicket(
                path,
                port,
                ticket,
                user,
                shown,
                new CompletableFuture<>(),
                new CompletableFuture<>());
        pending.put(port, new Issued(console, now + LIFE.toNanos()));
        return console;
      }
    }
    throw noTicketLeft();
  }

  private void requireCapacity(UserId caller) {
    boolean root = caller.equals(UserId.ROOT);
    UserId user = caller.owner();
    // The tokens of root@pam count as an ordinary user, apart from root@pam itself.
    Predicate<ConsoleTicket> own =
        console ->
            console.user().owner().equals(user) && console.user().equals(UserId.ROOT) == root;
    long tickets = pending.values().stream().map(Issued::console).filter(own).count();
    if (!root && tickets >= MAX_TICKETS_PER_USER) {
      throw ApiException.failed(
          Message.of(
              "console.ticket-limit",
              "user '{user}' has {max} unused console tickets on this node, which is the limit: try again in a minute",
              user,
              MAX_TICKETS_PER_USER));
    }
    int limit = root ? MAX_CONSOLES_OF_ROOT : MAX_CONSOLES_PER_USER;
    if (tickets + open.stream().filter(own).count() >= limit) {
      throw ApiException.failed(
          Message.of(
              "console.user-limit",
              "too many consoles: user '{user}' has {limit} consoles on this node, which is the limit: close some",
              user,
              limit));
    }
    if (!root && pending.size() > LAST_PORT - FIRST_PORT - RESERVED_FOR_ROOT) {
      throw noTicketLeft();
    }
  }

  private static ApiException noTicketLeft() {
    return ApiException.failed(
        Message.of(
            "console.no-ticket-left", "too many consoles are being opened: try again in a minute"));
  }

  /**
   * Refuses a ticket that does not open this console now.
   *
   * @throws ApiException status 401
   */
  public synchronized void check(String path, UserId user, int port, String ticket) {
    var _ = find(path, user, port, ticket);
  }

  /** Consumes a ticket and returns its console. */
  public synchronized ConsoleTicket take(String path, UserId user, int port, String ticket) {
    ConsoleTicket console = find(path, user, port, ticket);
    pending.remove(port);
    open.add(console);
    console.opened().complete(true);
    return console;
  }

  /**
   * The ACL path of the console that a user's ticket currently opens, if any: {@code /vms/100} or
   * {@code /nodes/node1}.
   */
  synchronized Optional<String> opens(UserId user, String ticket) {
    return pending.values().stream()
        .filter(issued -> issued.until - nanoTime.getAsLong() >= 0)
        .map(Issued::console)
        .filter(
            console -> console.user().equals(user) && console.ticket().equals(Secret.of(ticket)))
        .map(console -> console.path().replaceFirst("^/nodes/[^/]+/(qemu|lxc)/", "/vms/"))
        .findFirst();
  }

  private ConsoleTicket find(String path, UserId user, int port, String ticket) {
    return Optional.ofNullable(pending.get(port))
        .filter(issued -> issued.until - nanoTime.getAsLong() >= 0)
        .map(Issued::console)
        .filter(console -> console.path().equals(path) && console.user().equals(user))
        .filter(console -> console.ticket().equals(Secret.of(ticket)))
        .orElseThrow(() ->
            new ApiException(
                401,
                Message.of("console.invalid-ticket", "invalid PVEVNC ticket: request a new one")));
  }
}
