package org.quorate.api.remote.link;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.Tunnels;

/** The tunnels that this node offers, and the number of those that it serves or relays. */
public final class TunnelOffers implements Tunnels, MethodSet {
  /** A tunnel costs two or three threads and up to 2 MiB. A live migration needs one per disk. */
  static final int MAX_PER_ACCOUNT = 64;

  static final int MAX_TUNNELS = 128;

  private static final SecureRandom RANDOM = new SecureRandom();

  /** All fields are guarded by {@code this}. */
  private final List<Offered> offers = new ArrayList<>();

  /** The account of each open tunnel. */
  private final List<String> accounts = new ArrayList<>();

  private final class Offered implements Offer {
    private final Secret ticket;
    private final String account;
    private final Server server;
    private final Set<FramedTunnel> open = new HashSet<>();

    Offered(String account, Server server) {
      byte[] random = new byte[24];
      RANDOM.nextBytes(random);
      ticket = Secret.of(HexFormat.of().formatHex(random));
      this.account = account;
      this.server = server;
    }

    @Override
    public Secret ticket() {
      return ticket;
    }

    void serve(FramedTunnel tunnel) throws IOException, InterruptedException {
      synchronized (TunnelOffers.this) {
        if (!offers.contains(this)) {
          throw unknownTicket();
        }
        open.add(tunnel);
      }
      try {
        server.serve(tunnel);
      } finally {
        synchronized (TunnelOffers.this) {
          open.remove(tunnel);
        }
      }
    }

    @Override
    public void close() {
      synchronized (TunnelOffers.this) {
        offers.remove(this);
        open.forEach(FramedTunnel::close);
      }
    }
  }

  @Override
  public Offer offer(Peer to, Server server) {
    return offer(to.account(), server);
  }

  /** For the other nodes of this cluster. */
  public Offer offerToNodes(Server server) {
    return offer(UserId.ROOT.toString(), server);
  }

  private synchronized Offer offer(String account, Server server) {
    Offered offered = new Offered(account, server);
    offers.add(offered);
    return offered;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}" + TunnelRequest.METHOD,
            "For another cluster: open a tunnel that this node has offered, with an HTTP upgrade.",
            Parameters.builder()
                .required("ticket", Type.text(128), "The ticket of the offer.")
                .build(),
            Permission.on("/", "Sys.Incoming"),
            call -> {
              String account = call.user().toString();
              var unused = find(account, Secret.of(call.string("ticket")));
              requireRoom(account);
              return null;
            }));
  }

  private synchronized Offered find(String account, Secret ticket) {
    return offers.stream()
        .filter(offer -> offer.ticket.equals(ticket) && offer.account.equals(account))
        .findFirst()
        .orElseThrow(TunnelOffers::unknownTicket);
  }

  private static Refused unknownTicket() {
    return new Refused(
        Refused.Reason.NOT_FOUND,
        Message.of(
            "remote.unknown-ticket",
            "no tunnel is offered with this ticket: its operation has ended, or quorate-api was restarted"));
  }

  private synchronized void requireRoom(String account) {
    if (accounts.size() >= MAX_TUNNELS
        || Collections.frequency(accounts, account) >= MAX_PER_ACCOUNT) {
      throw new Refused(
          Refused.Reason.LIMIT,
          Message.of(
              "remote.too-many-tunnels",
              "too many tunnels are open on this node: the limit is {each} for each remote, and {all} in total. Try again later",
              MAX_PER_ACCOUNT,
              MAX_TUNNELS));
    }
  }

  /** Counts a tunnel until {@link #release}. */
  synchronized void reserve(String account) {
    requireRoom(account);
    accounts.add(account);
  }

  synchronized void release(String account) {
    accounts.remove(account);
  }

  /** Refuses unless the ticket was offered to the account. */
  TunnelOpener.Backend backend(String account, Secret ticket) {
    Offered offered = find(account, ticket);
    reserve(account);
    return new TunnelOpener.Backend() {
      @Override
      public void serve(FramedTunnel tunnel) throws IOException, InterruptedException {
        offered.serve(tunnel);
      }

      @Override
      public void close() {
        release(account);
      }
    };
  }
}
