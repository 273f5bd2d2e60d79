"""queued-file.py BACKING MOUNT_POINT FLAG: serves one file over FUSE; see QueuedFile. Source: fuse(4)."""
import ctypes
import errno
import os
import select
import struct
import sys

FORGET, GETATTR, SETATTR, OPEN, READ, WRITE, STATFS, RELEASE = 2, 3, 4, 14, 15, 16, 17, 18
FSYNC, FLUSH, INIT, INTERRUPT, BATCH_FORGET = 20, 25, 26, 36, 42
ASYNC_READ, BIG_WRITES, ASYNC_DIO = 1, 1 << 5, 1 << 15
HEADER = 40

backing_path, mount_point, flag = sys.argv[1:4]
backing = os.open(backing_path, os.O_RDWR)
device = os.open("/dev/fuse", os.O_RDWR)
libc = ctypes.CDLL(None, use_errno=True)
options = f"fd={device},rootmode=100644,user_id=0,group_id=0,allow_other"
if libc.mount(b"queued", mount_point.encode(), b"fuse", 0, options.encode()):
    sys.exit(os.strerror(ctypes.get_errno()))
print("mounted", flush=True)


def reply(request, data=b"", error=0):
    unique = struct.unpack_from("<Q", request, 8)[0]
    try:
        os.write(device, struct.pack("<IiQ", 16 + len(data), -error, unique) + data)
    except FileNotFoundError:
        pass  # the kernel has aborted the request


def opcode(request):
    return struct.unpack_from("<I", request, 4)[0]


def extent(request):
    return struct.unpack_from("<QI", request, HEADER + 8)


def serve(request):
    code = opcode(request)
    if code == INIT:
        flags = ASYNC_READ | BIG_WRITES | ASYNC_DIO
        reply(request, struct.pack("<IIIIHHII36x", 7, 31, 0, flags, 64, 48, 131072, 1))
    elif code in (GETATTR, SETATTR):
        status = os.fstat(backing)
        attributes = (1, status.st_size, status.st_blocks, 0o100644, 1, 4096)
        reply(request, struct.pack("<Q8xQQQ36xII12xI4x", 3600, *attributes))
    elif code == OPEN:
        reply(request, bytes(16))
    elif code == READ:
        offset, length = extent(request)
        reply(request, os.pread(backing, length, offset))
    elif code == WRITE:
        offset, length = extent(request)
        os.pwrite(backing, request[HEADER + 40 :][:length], offset)
        reply(request, struct.pack("<I4x", length))
    elif code in (RELEASE, FSYNC, FLUSH):
        reply(request)
    elif code == STATFS:
        reply(request, struct.pack("<QQQ16xIII28x", 1 << 30, 1 << 29, 1 << 29, 4096, 255, 4096))
    elif code not in (FORGET, INTERRUPT, BATCH_FORGET):
        reply(request, error=errno.ENOSYS)


def stalls(request):
    return opcode(request) == WRITE and extent(request)[0] == 0 and os.path.exists(flag)


queue = []
while True:
    if queue and not os.path.exists(flag):
        for queued in queue:
            serve(queued)
        queue = []
        print("served", flush=True)
    ready = select.select([device, sys.stdin], [], [], 0.1 if queue else None)[0]
    if sys.stdin in ready:
        break  # the test has ended
    if ready:
        try:
            received = os.read(device, 1 << 21)
        except FileNotFoundError:
            continue
        if opcode(received) in (READ, WRITE, FSYNC) and (queue or stalls(received)):
            if not queue:
                print("queued", flush=True)
            queue.append(received)
        else:
            serve(received)
libc.umount2(mount_point.encode(), 2)  # MNT_DETACH
