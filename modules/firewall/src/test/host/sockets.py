"""Uses real sockets between a node, its guest and a machine outside, and writes what it sees to "results".

The ruleset "open" accepts the ports SERVICE and SENTINEL. "change" leads from it to "closed", which
accepts only SENTINEL, and "none" removes the tables.
"""
import itertools
import os
import select
import socket

import node

SERVICE, SENTINEL = 7000, 7001
ETH_P_ALL = 3
FRAGMENTED_BYTES = 5000
PREFIXES = {socket.AF_INET: "10.0.0.", socket.AF_INET6: "fd00::"}


def ip(*commands):
    node.run("ip", "-batch", "-", text="\n".join(commands) + "\n")


class Machine:
    def __init__(self, name, number):
        self.name, self.number = name, number
        self.namespace = node.new_namespace()

    def configure(self, device):
        node.enter(self.namespace)
        ip("link set lo up", f"link set {device} address 02:00:00:00:00:{self.number:02x} up",
           f"address add 10.0.0.{self.number}/24 dev {device}", f"address add fd00::{self.number}/64 dev {device} nodad")

    def plug(self, host, port):
        node.enter(host.namespace)
        ip(f"link add {port} type veth peer name eth0 netns /proc/{os.getpid()}/fd/{self.namespace}",
           f"link set {port} master vmbr0 up")
        self.configure("eth0")

    def socket(self, *arguments):
        node.enter(self.namespace)
        opened = socket.socket(*arguments)
        opened.settimeout(node.PATIENCE_S)
        return opened


class Route:
    """From one machine to another in one IP version, with an established TCP connection."""

    def __init__(self, sender, receiver, family):
        self.sender, self.receiver, self.family = sender, receiver, family
        self.address = f"{PREFIXES[family]}{receiver.number}"
        self.used = []  # stay open, so that no later socket gets a port that is still tracked
        with self.bound(socket.SOCK_STREAM, SERVICE) as listener:
            listener.listen()
            self.client = sender.socket(family)
            self.client.connect((self.address, SERVICE))
            self.server, _ = listener.accept()
            self.server.settimeout(node.PATIENCE_S)

    def bound(self, kind, port):
        bound = self.receiver.socket(self.family, kind)
        bound.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        bound.bind((self.address, port))
        return bound

    def connection(self):
        try:
            self.server.send(b"?")
            self.client.send(self.client.recv(1))
            return "alive" if self.server.recv(1) == b"?" else "closed"
        except OSError as error:
            return repr(error)

    def fragments(self):
        """Sends a large datagram. A second one, which always passes, is answered after its arrival."""
        data, last = b"d" * FRAGMENTED_BYTES, b"s" * FRAGMENTED_BYTES
        client = self.sender.socket(self.family, socket.SOCK_DGRAM)
        self.used.append(client)
        with (self.bound(socket.SOCK_DGRAM, SERVICE) as service, self.bound(socket.SOCK_DGRAM, SENTINEL) as sentinel,
              self.receiver.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)) as wire):
            try:
                client.sendto(data, (self.address, SERVICE))
            except PermissionError:
                pass  # the host's own filter
            client.sendto(last, (self.address, SENTINEL))
            try:
                sentinel.sendto(*sentinel.recvfrom(FRAGMENTED_BYTES))
                if client.recv(FRAGMENTED_BYTES) != last:
                    return "damaged"
            except TimeoutError:
                return "lost although accepted"
            if data in waiting(service):
                return "delivered"
            # A host sees them before its own filter does.
            leaked = self.receiver.name != "host" and any(data[:64] in frame for frame in waiting(wire))
            return "leaked" if leaked else "dropped"


def waiting(receiver):
    while select.select([receiver], [], [], 0)[0]:
        yield receiver.recv(FRAGMENTED_BYTES)


def main():
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})  # one receive queue keeps the packets in order
    host, outside, guest = Machine("host", 1), Machine("outside", 2), Machine("guest", 3)
    node.enter(host.namespace)
    ip("link add vmbr0 type bridge")
    host.configure("vmbr0")
    for family in "inet", "bridge":
        node.run("nft", f"table {family} foreign {{ chain input {{ type filter hook input priority 0; tcp dport 9 drop; }}; }}")
    foreign = node.run("nft", "--handle", "list", "ruleset")
    node.load("open")
    outside.plug(host, "eno1")
    guest.plug(host, "tap100i0")
    routes = [Route(*ends, family) for ends in itertools.permutations((host, outside, guest), 2) for family in PREFIXES]
    with open("results", "w") as results:
        for ruleset in "open", "change", "closed", "none":
            node.enter(host.namespace)
            node.load(ruleset)
            for route in routes:
                print(f"{ruleset}, {route.sender.name} to {route.address}:",
                      f"connection {route.connection()}, fragments {route.fragments()}", file=results, flush=True)
        node.enter(host.namespace)
        left = node.run("nft", "--handle", "list", "ruleset")
        print("only the foreign tables are left" if left == foreign else repr(left), file=results)


main()
