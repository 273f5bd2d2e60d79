"""Executes the file "commands", and writes the verdict of each packet to the file "results".

Every station is a tap device. The kernel handles a frame within the write that injects it, so a
packet that has not arrived afterwards was dropped, and nothing waits for a timeout.
"""
import errno
import fcntl
import functools
import os
import select
import socket
import struct

import node

TUNSETIFF, IFF_TAP_NO_PI = 0x400454CA, 0x1002
ETH_P_ALL, NETLINK_NETFILTER, CT_DELETE, REQUEST_WITH_ACK = 3, 12, 0x102, 5
IP_PKTINFO = 8
TOKEN_BYTES = 8  # each packet ends with a number of its own
HOST, LOOPBACK = "host", "lo"


def without_ethernet(frame):
    at = 12
    while frame[at:at + 2] in (b"\x81\x00", b"\x88\xa8"):
        at += 4
    return frame[at + 2:]


def is_rejection(packet, token):
    """A TCP reset without data, or a "destination unreachable" that quotes the token."""
    if len(packet) < 40:
        return False
    four = packet[0] >> 4 == 4
    protocol, body = (packet[9], packet[(packet[0] & 15) * 4:]) if four else (packet[6], packet[40:])
    if protocol == socket.IPPROTO_TCP:
        return len(body) == 20 and body[13] & 4 != 0
    return token in body and (protocol, body[0]) == ((1, 3) if four else (58, 1))


@functools.cache
def raw_sender(family):
    sender = socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_RAW)
    sender.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
    return sender


def send_from_host(packet, device, next_hop):
    """The socket is not bound to the device, because the reset of a REJECT would then leave there too."""
    index = 0 if device == LOOPBACK else socket.if_nametoindex(device)
    if ":" in next_hop:
        family, through = socket.AF_INET6, (socket.IPPROTO_IPV6, socket.IPV6_PKTINFO, struct.pack("16xi", index))
    else:
        family, through = socket.AF_INET, (socket.IPPROTO_IP, IP_PKTINFO, struct.pack("i8x", index))
    raw_sender(family).sendmsg([packet], [through], 0, (next_hop, 0))


class Replay:
    """Each public method is a command."""

    run = staticmethod(node.run)
    sysctl = staticmethod(node.sysctl)

    def __init__(self, results):
        self.results = results
        self.taps = {}
        self.readers = {}
        self.ready = select.epoll()
        self.netlink = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
        node.run("ip", "link", "set", LOOPBACK, "up")
        self.loopback = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        self.loopback.bind((LOOPBACK, ETH_P_ALL))
        self._watch(self.loopback.fileno(), LOOPBACK, self._read_loopback)

    def tap(self, name):
        tap = self.taps[name] = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP_NO_PI))
        self._watch(tap, name, lambda: without_ethernet(os.read(tap, 2048)))

    def listen(self, protocol):
        """Raw sockets get what the host's filter has accepted."""
        for family in socket.AF_INET, socket.AF_INET6:
            raw = socket.socket(family, socket.SOCK_RAW, int(protocol))
            self._watch(raw.fileno(), HOST, functools.partial(raw.recv, 2048))

    def load(self, name):
        """Loads a ruleset, and forgets all connections."""
        node.load(name)
        self.netlink.send(struct.pack("IHH12x", 20, CT_DELETE, REQUEST_WITH_ACK))
        (error,) = struct.unpack_from("i", self.netlink.recv(4096), 16)
        if error:
            raise OSError(-error, "cannot flush the connection table")

    def frame(self, tap, receiver, digits):
        frame = bytes.fromhex(digits)
        os.write(self.taps[tap], frame)
        self._judge(without_ethernet(frame), receiver, self.taps, 0)

    def packet(self, device, next_hop, receiver, digits):
        """Sends from the host."""
        packet = bytes.fromhex(digits)
        wait_s = node.PATIENCE_S if device == LOOPBACK else 0  # which has a queue
        try:
            send_from_host(packet, device, next_hop)
        except OSError as error:
            if error.errno != errno.EPERM:
                raise
            wait_s = 0
        self._judge(packet, receiver, [LOOPBACK], wait_s)

    def _watch(self, descriptor, station, read):
        self.readers[descriptor] = station, read
        self.ready.register(descriptor, select.EPOLLIN)

    def _read_loopback(self):
        frame, address = self.loopback.recvfrom(2048)
        return without_ethernet(frame) if address[2] == socket.PACKET_OUTGOING else b""

    def _judge(self, sent, receiver, ways_back, wait_s):
        token = sent[-TOKEN_BYTES:]
        arrived = rejected = False
        while events := self.ready.poll(0 if arrived else wait_s):
            for descriptor, _ in events:
                station, read = self.readers[descriptor]
                packet = read()
                if packet.endswith(token) and len(packet) <= len(sent):
                    arrived |= station == receiver
                elif station in ways_back:
                    rejected |= is_rejection(packet, token)
        print("ACCEPT" if arrived else "REJECT" if rejected else "DROP", file=self.results)


def main():
    node.new_namespace()
    with open("commands") as commands, open("results", "w") as results:
        replay = Replay(results)
        for line in commands:
            command, *arguments = line.rstrip("\n").split(" ")
            getattr(replay, command)(*arguments)


main()
