"""The network namespace in which a test's node lives."""
import ctypes
import os
import subprocess
from pathlib import Path

CLONE_NEWNET = 0x40000000
PATIENCE_S = 60
libc = ctypes.CDLL(None, use_errno=True)


def checked(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def new_namespace():
    """Moves this process into a new network namespace, and returns its descriptor."""
    checked(libc.unshare(CLONE_NEWNET))
    sysctl("net/ipv6/conf/default/accept_dad", "0")
    # With br_netfilter these start as 1, which would hide a ruleset that forgets them.
    for setting in Path("/proc/sys/net/bridge").glob("bridge-nf-*"):
        setting.write_text("0")
    return os.open("/proc/self/ns/net", os.O_RDONLY)


def enter(namespace):
    checked(libc.setns(namespace, CLONE_NEWNET))


def sysctl(name, value):
    Path("/proc/sys", name).write_text(value + "\n")


def run(*argv, text=None):
    return subprocess.run(argv, input=text, stdout=subprocess.PIPE, text=True, check=True).stdout


def load(name):
    """Loads NAME.nft, then sets what NAME.sysctl lists."""
    run("nft", "-f", f"./{name}.nft")
    for line in Path(f"{name}.sysctl").read_text().splitlines():
        sysctl(*line.split())
