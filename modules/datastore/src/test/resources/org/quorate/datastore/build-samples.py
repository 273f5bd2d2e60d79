#!/usr/bin/python3
"""Builds samples.zip as docs/reference/datastore-format.md describes, without the product's code.

Needs zstd and python3-cryptography. Existing samples pin released formats: only add to them.
"""
import hashlib
import hmac
import json
import struct
import subprocess
import zipfile
import zlib

from cryptography.hazmat.primitives.ciphers.aead import AESGCM

MASTER = b"0123456789abcdef0123456789abcdef"
UUID = "00000000-0000-4000-8000-000000000001"
CHUNK = 4 << 20
PARTS = [b"disk" * (CHUNK // 4), bytes(CHUNK), b"tail"]
CONFIG = b"memory: 512\n"
MAGIC = {  # by (encrypted, compressed)
    (False, False): [66, 171, 56, 7, 190, 131, 112, 161],
    (False, True): [49, 185, 88, 66, 111, 182, 163, 127],
    (True, False): [123, 103, 133, 190, 34, 45, 76, 240],
    (True, True): [230, 89, 27, 191, 11, 191, 216, 11],
}
files = {}


def key(purpose):
    return hmac.digest(MASTER, f"quorate datastore {purpose}\1".encode(), "sha256")


def digest(data, encrypted=False):
    return hmac.digest(key("chunk names"), data, "sha256") if encrypted else hashlib.sha256(data).digest()


def blob(data, encrypted=False):
    packed = subprocess.run(["zstd", "-c"], input=data, capture_output=True, check=True).stdout
    compressed = len(packed) < len(data)
    payload, extra = packed if compressed else data, b""
    if encrypted:
        iv = digest(data)[:16]  # reproducible, for a sample only
        sealed = AESGCM(key("encryption")).encrypt(iv, payload, None)
        payload, extra = sealed[:-16], iv + sealed[-16:]
    return bytes(MAGIC[encrypted, compressed]) + struct.pack("<I", zlib.crc32(payload)) + extra + payload


def index(magic, entries, sizes=b""):
    return (bytes(magic) + bytes(24) + digest(entries) + sizes).ljust(4096, b"\0") + entries


def manifest(name, entries, encrypted):
    fields = ["1", name, UUID, len(entries), *(field for entry in entries for field in entry), "node", "nœud"]
    text = "".join(f"{len(str(field).encode())}:{field}" for field in fields)
    return {
        "quorate": 1,
        "backup": name,
        "uuid": UUID,
        "files": [dict(zip(["filename", "size", "csum"], entry)) for entry in entries],
        "attributes": {"node": "nœud"},
        "fingerprint": key("fingerprint")[:8].hex(":") if encrypted else "",
        "signature": hmac.digest(key("manifests"), text.encode(), "sha256").hex() if encrypted else "",
    }


def backup(store, second, encrypted=False, namespace="", finished=True):
    name = f"vm/100/2026-12-19T18:00:{second:02}Z"
    at = f"{store}/{namespace}{name}/"
    fixed, dynamic, size = b"", b"", 0
    for part in PARTS:
        chunk = digest(part, encrypted)
        files[f"{store}/.chunks/{chunk.hex()[:4]}/{chunk.hex()}"] = blob(part, encrypted)
        size += len(part)
        fixed += chunk
        dynamic += struct.pack("<Q", size) + chunk
    files[at + "qemu-server.conf.blob"] = blob(CONFIG, encrypted)
    files[at + "drive-scsi0.img.fidx"] = index([47, 127, 65, 237, 145, 253, 15, 205], fixed, struct.pack("<QQ", size, CHUNK))
    files[at + "stream.didx"] = index([28, 145, 78, 165, 25, 186, 179, 205], dynamic)
    if store == "foreign":
        files[f"{store}/{namespace}vm/100/owner"] = b"root@pam\n"
        content = {"fields": "undocumented"}
    else:
        files[f"{store}/.quorate-datastore"] = f"{UUID}\n".encode()
        entries = [
            ("qemu-server.conf.blob", len(CONFIG), digest(CONFIG, encrypted).hex()),
            ("drive-scsi0.img.fidx", size, digest(fixed).hex()),
            ("stream.didx", size, digest(dynamic).hex()),
        ]
        content = manifest(name, entries, encrypted)
    if finished:
        files[at + "index.json.blob"] = blob(json.dumps(content).encode())


backup("plain", 0)
backup("encrypted", 0, encrypted=True)
backup("foreign", 0)
backup("foreign", 1, encrypted=True)
backup("foreign", 2, finished=False)
backup("foreign", 3, namespace="ns/site/ns/rack/")
with zipfile.ZipFile("samples.zip", "w") as archive:
    for path, data in sorted(files.items()):
        archive.writestr(zipfile.ZipInfo(path), data, zipfile.ZIP_DEFLATED)
