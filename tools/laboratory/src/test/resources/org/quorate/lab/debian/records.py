#!/usr/bin/python3
"""records.py ADDRESS PORT: commits numbered rows to SQLite in the working directory, and rewrites files and memory.
The class Acknowledgements describes the datagrams. Without arguments, it checks a copy and prints its last row."""
import glob, os, select, socket, sqlite3, sys


def pattern(n, size):
    return (b"%015d\n" % n) * (size // 16)


def content(n):  # every fourth file consists of zeros
    return bytes(1 << 18) if n % 20 == 0 else pattern(n, 1 << 18)


def replace_file(n):
    with open("new", "wb") as file:
        file.write(content(n))
        file.flush()
        os.fsync(file.fileno())
    os.rename("new", f"file-{n:09d}")
    for old in sorted(glob.glob("file-*"))[:-24]:
        os.unlink(old)


def file_faults(name):
    with open(name, "rb") as file:
        found, expected = file.read(), content(int(name[5:]))
    wrong = [at for at in range(0, max(len(found), len(expected)), 4096) if found[at:at + 4096] != expected[at:at + 4096]]
    return [f"{name}: {len(wrong)} wrong blocks, {found[at:at + 15]} at byte {at}" for at in wrong[:1]]


def disk_faults(last):
    fresh = sqlite3.connect("db")
    faults = [row for (row,) in fresh.execute("pragma quick_check(3)") if row != "ok"]
    rows = dict(fresh.execute("select * from records"))
    fresh.close()
    faults += [f"row {n}" for n in range(1, last + 1) if rows.get(n) != pattern(n, 512)]
    return faults + [fault for name in glob.glob("file-*") for fault in file_faults(name)]


def check(last, memory):
    os.sync()
    for name in ["db-wal"] + glob.glob("file-*") + ["db"]:  # so that they are read from the disk
        with open(name) as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    faults = disk_faults(last) + [f"memory {n}" for n, data in memory.values() if data != pattern(n, 1 << 16)]
    faults += [path for path in glob.glob("/sys/fs/ext4/*/errors_count") if int(open(path).read())]
    return " ".join(faults[:8]) or "ok"


def write(db, first, peer):
    udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    run, n, memory = os.urandom(4).hex(), first, {}
    while True:
        n += 1
        answer = ""
        if select.select([udp], [], [], 0.2)[0]:
            answer = udp.recv(100).decode() + " " + check(n - 1, memory)
        db.execute("insert into records values (?, ?)", (n, pattern(n, 512)))
        udp.sendto(f"{run} {first} {n} {answer}".encode(), peer)
        memory[n % 256] = n, pattern(n, 1 << 16)
        if n % 5 == 0:
            replace_file(n)


def main():
    db = sqlite3.connect("db", isolation_level=None)
    db.executescript("""pragma journal_mode=wal; pragma synchronous=full; pragma wal_autocheckpoint=100;
                        create table if not exists records (n integer primary key, data blob)""")
    last = db.execute("select coalesce(max(n), 0) from records").fetchone()[0]
    if len(sys.argv) > 1:
        write(db, last, (sys.argv[1], int(sys.argv[2])))
    print(last)
    sys.exit(" ".join(disk_faults(last)[:8]) or 0)


main()
