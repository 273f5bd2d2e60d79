"""Probes for guests' filters.

send BRIDGE PORT...   floods UDP over IPv4 and IPv6 to all ports of the network, so a guest's
                      interface is probed from the moment at which it joins its bridge
watch                 prints the interface and port of the probes that reach a guest
"""

import socket
import struct
import sys
import time

PAYLOAD = b"firewall probe"
# No bridge ever learns the destination.
ETHERNET = bytes.fromhex("0270ffff0001" "0270ffff0002")
PERIOD_S = 0.005
REPORT_S = 0.2
ALL_PROTOCOLS = 3


def checksum(data):
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    return struct.pack("!H", 0xFFFF - total % 0xFFFF)


def datagram(addresses, port):
    length = 8 + len(PAYLOAD)
    head = struct.pack("!HHH", 40000, port, length)
    return head + checksum(addresses + struct.pack("!HH", 17, length) + head + PAYLOAD) + PAYLOAD


def frames(port):
    four = socket.inet_aton("192.0.2.1") + socket.inet_aton("192.0.2.2")
    udp = datagram(four, port)
    head = struct.pack("!BBHIBB", 0x45, 0, 20 + len(udp), 0, 64, 17)
    yield ETHERNET + b"\x08\x00" + head + checksum(head + four) + four + udp
    six = b"".join(socket.inet_pton(socket.AF_INET6, f"2001:db8::{host}") for host in (1, 2))
    udp = datagram(six, port)
    yield ETHERNET + b"\x86\xdd" + struct.pack("!IHBB", 6 << 28, len(udp), 17, 64) + six + udp


def send(bridge, *ports):
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    wire.bind((bridge, 0))
    probes = [frame for port in ports for frame in frames(int(port))]
    while True:
        for frame in probes:
            wire.send(frame)
        time.sleep(PERIOD_S)


def watch():
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
    wire.setsockopt(socket.SOL_SOCKET, 33, 256 << 20)  # SO_RCVBUFFORCE: a migration passes here too
    print("ready", flush=True)
    reported = {}
    while True:
        frame, (name, _, kind, _, _) = wire.recvfrom(128)
        if kind == socket.PACKET_OUTGOING and frame.startswith(ETHERNET):
            (port,) = struct.unpack_from("!H", frame, len(frame) - len(PAYLOAD) - 6)
            key = (name, port, "IPv6" if frame[12] == 0x86 else "IPv4")
            if time.monotonic() - reported.get(key, 0) > REPORT_S:
                reported[key] = time.monotonic()
                print(*key, flush=True)


{"send": send, "watch": watch}[sys.argv[1]](*sys.argv[2:])
