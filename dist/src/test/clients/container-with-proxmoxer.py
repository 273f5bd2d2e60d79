"""The life of a container, with proxmoxer and an API token."""

import os
import time

import proxmoxer

HOST, PORT, NODE = (os.environ[name] for name in ("API_HOST", "API_PORT", "API_NODE"))
USER, TOKEN = os.environ["API_TOKEN"].split("!")
assert HOST and PORT and NODE, "no host is named"

api = proxmoxer.ProxmoxAPI(HOST, port=int(PORT), user=USER, token_name=TOKEN, token_value=os.environ["API_SECRET"])
node = api.nodes(NODE)


def done(upid):
    """Waits for a task, which must succeed."""
    deadline = time.monotonic() + 120
    while (task := node.tasks(upid).status.get())["status"] == "running":
        assert time.monotonic() < deadline, task
        time.sleep(0.1)
    assert task["exitstatus"] == "OK", (task, node.tasks(upid).log.get())


with open(os.environ["API_TEMPLATE"], "rb") as template:
    done(node.storage("local").upload.create(content="vztmpl", filename=template))

vmid = int(api.cluster.nextid.get())
done(node.lxc.create(
    vmid=vmid, ostemplate="local:vztmpl/busybox.tar.zst", hostname="small", memory=64, swap=0, rootfs="local:1",
    password="not a secret", net0="name=eth0,bridge=vmbr0,ip=192.0.2.7/24", features=""))
container = node.lxc(vmid)
config = container.config.get()
print(config)
assert config["unprivileged"] == 1 and config["memory"] == 64 and "hwaddr=" in config["net0"]

container.config.set(description="äöü & co.", tags="test")
done(container.resize.set(disk="rootfs", size="+1G"))
assert "size=2G" in container.config.get()["rootfs"]

done(container.status.start.create())
status = container.status.current.get()
assert (status["status"], status["type"], status["name"]) == ("running", "lxc", "small"), status
assert "eth0" in [interface["name"] for interface in container.interfaces.get()]
assert [row["type"] for row in api.cluster.resources.get(type="vm") if row["vmid"] == int(vmid)] == ["lxc"]
done(container.status.shutdown.create())

copy = int(api.cluster.nextid.get())
done(container.clone.create(newid=copy, hostname="copy", full=1))
assert node.lxc(copy).config.get()["hostname"] == "copy"

try:
    container.config.set(mp0="/etc,mp=/host")
    raise AssertionError("a token added a bind mount")
except proxmoxer.core.ResourceException as refusal:
    assert refusal.status_code == 403, refusal

for each in vmid, copy:
    done(node.lxc(each).delete())
node.storage("local").content("local:vztmpl/busybox.tar.zst").delete()
assert not node.lxc.get()
