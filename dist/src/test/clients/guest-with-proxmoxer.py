"""The life of a guest and of an image on a storage, with proxmoxer and an API token."""

import os
import pathlib
import tempfile
import time

import proxmoxer

HOST, PORT, NODE = (os.environ[name] for name in ("API_HOST", "API_PORT", "API_NODE"))
USER, TOKEN = os.environ["API_TOKEN"].split("!")
SECRET = os.environ["API_SECRET"]
assert HOST and PORT and NODE, "no host is named"


def done(node, upid):
    """Waits for a task, which has to end well."""
    while True:
        task = node.tasks(upid).status.get()
        if task["status"] == "stopped":
            said = [line["t"] for line in node.tasks(upid).log.get()]
            assert task["exitstatus"] == "OK", (task, said)
            return
        time.sleep(0.1)


def refused(call, *args, **named):
    """What the library says of a call that has to fail."""
    try:
        call(*args, **named)
    except proxmoxer.core.ResourceException as refusal:
        return str(refusal)
    raise AssertionError("was not refused")


api = proxmoxer.ProxmoxAPI(HOST, port=int(PORT), user=USER, token_name=TOKEN, token_value=SECRET)
print("version", api.version.get()["version"])
node = api.nodes(NODE)

vmid = int(api.cluster.nextid.get())
done(node, node.qemu.create(
    vmid=vmid, name="small", memory=64, scsihw="virtio-scsi-pci",
    scsi0="local:1,format=qcow2", net0="virtio,bridge=vmbr0,link_down=1"))
guest = node.qemu(vmid)
config = guest.config.get()
print(config["net0"], config["scsi0"])
assert config["net0"].startswith("virtio=") and f"vm-{vmid}-disk-0" in config["scsi0"]

guest.config.set(description="of äöü & co.\nsecond line", tags="test;small")
assert guest.config.get()["description"].rstrip("\n") == "of äöü & co.\nsecond line"
# What this call answers depends on the version: a task's id, or nothing.
upid = guest.resize.set(disk="scsi0", size="+1G")
if upid:
    done(node, upid)
assert "size=2G" in guest.config.get()["scsi0"]

done(node, guest.snapshot.create(snapname="before"))
done(node, guest.status.start.create())
assert guest.status.current.get()["status"] == "running"
assert [row for row in api.cluster.resources.get(type="vm") if row["vmid"] == int(vmid)][0]["status"] == "running"
done(node, guest.status.stop.create())
done(node, guest.snapshot("before").rollback.create())
done(node, guest.snapshot("before").delete())

copy = int(api.cluster.nextid.get())
done(node, guest.clone.create(newid=copy, name="copy", full=1))
assert node.qemu(copy).config.get()["name"] == "copy"

api.pools.create(poolid="tests")
api.pools("tests").put(vms=f"{vmid},{copy}")
assert {member["vmid"] for member in api.pools("tests").get()["members"]} == {int(vmid), int(copy)}

with tempfile.TemporaryDirectory() as directory:
    path = pathlib.Path(directory, "small.iso")
    path.write_bytes(os.urandom(300_000))
    with path.open("rb") as image:
        done(node, node.storage("local").upload.create(content="iso", filename=image))
volumes = {volume["volid"]: volume["size"] for volume in node.storage("local").content.get(content="iso")}
assert volumes["local:iso/small.iso"] == 300_000
upid = node.storage("local").content("local:iso/small.iso").delete()
if upid:
    done(node, upid)

words = refused(node.qemu.create, vmid=vmid, memory="much")
print(words)
assert words.startswith("400 Bad Request: Parameter verification failed."), words
words = refused(guest.status.get, nonsense=1)
print(words)
assert words.startswith("400 "), words
words = refused(node.qemu(4000).config.get)
print(words)
assert "4000" in words, words

for each in vmid, copy:
    done(node, node.qemu(each).delete())
api.pools("tests").delete()
assert vmid not in [str(each["vmid"]) for each in node.qemu.get()]
