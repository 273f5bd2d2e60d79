"""Listens to the heartbeat guest from the switch, on a VLAN: heartbeats.py TAP VLAN ADDRESS PORT

Prints a line for each datagram: the time of this machine, then the guest's name, boot ID, sequence number and the number
of its last disk record. It reads frames from a tap and answers ARP itself, because test machines may lack 802.1Q.
"""

import fcntl
import os
import socket
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TAP_NO_PI = 0x1002
MAC = bytes.fromhex("0200000000fe")
ARP_REQUEST = bytes.fromhex("0806 0001 0800 06 04 0001")
ARP_REPLY = bytes.fromhex("0806 0001 0800 06 04 0002")
IPV4_WITHOUT_OPTIONS = bytes.fromhex("0800 45")

name, vlan, address, port = sys.argv[1:]
tag = struct.pack("!HH", 0x8100, int(vlan))
address = socket.inet_aton(address)
port = struct.pack("!H", int(port))
tap = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TAP_NO_PI))

while True:
    frame = os.read(tap, 65536)
    if frame[12:16] != tag:
        continue
    typed, packet = frame[16:], frame[18:]
    if typed.startswith(ARP_REQUEST) and packet[24:28] == address:
        os.write(tap, frame[6:12] + MAC + tag + ARP_REPLY + MAC + address + packet[8:18])
    elif typed.startswith(IPV4_WITHOUT_OPTIONS) and packet[9] == socket.IPPROTO_UDP and packet[22:24] == port:
        (length,) = struct.unpack("!H", packet[24:26])
        print(f"{time.time():.3f}", packet[28 : 20 + length].decode().strip(), flush=True)
