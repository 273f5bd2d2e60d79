package org.quorate.vm.config;

import java.util.Comparator;
import java.util.List;
import org.quorate.guest.config.OptionKind;

/**
 * All options of a VM, by subject: the source of validation, the API's schema, the commands' help
 * and docs/reference/vm-options.md.
 */
public final class VmOptionTable {
  /** The options of one subject. */
  public record Subject(String title, List<VmOption> options) {}

  private static final OptionKind BOOL = new OptionKind.Bool();
  private static final OptionKind TEXT = new OptionKind.Text("[^\\p{Cntrl}]+");
  private static final String NONE = "none";
  private static final String NAME =
      "[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?(?:\\.[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?)*";

  private static final List<VmOption> GENERAL =
      List.of(
          new VmOption(
              "name",
              0,
              new OptionKind.Text(NAME),
              "The VM's name, in the form of a DNS name. Cloud-init sets it as the host name.",
              NONE),
          new VmOption(
              "description",
              0,
              new OptionKind.Notes(),
              "Notes of any number of lines, which the web console shows in the VM's summary.",
              NONE),
          new VmOption(
              "tags",
              0,
              TEXT,
              "Labels for finding and grouping guests, separated by semicolons.",
              NONE),
          new VmOption(
              "ostype",
              0,
              choice("other wxp w2k w2k3 w2k8 wvista win7 win8 win10 win11 l24 l26 solaris"),
              "The guest's operating system; `l26` is Linux 2.6 or later. The Windows types add"
                  + " Hyper-V enlightenments, and change the defaults of the clock and of cloud-init.",
              "`other`"),
          new VmOption(
              "template",
              0,
              BOOL,
              "Marks the VM as a template, which can be cloned but not started. Use `qm "
                  + "template` to convert a VM.",
              "`0`"),
          new VmOption(
              "protection", 0, BOOL, "Refuses the removal of the VM and of its disks.", "`0`"),
          new VmOption(
              "lock",
              0,
              choice(
                  "backup clone create migrate migrated replica rollback snapshot snapshot-delete suspending suspended switchover"),
              "The operation that has locked the VM against changes. Operations set and clear "
                  + "it; `qm unlock` removes a stale lock.",
              NONE),
          new VmOption(
              "agent",
              0,
              TEXT,
              "`1` adds the channel for the QEMU guest agent, which must be installed in the "
                  + "guest. `type=isa` uses a serial port instead of virtio.",
              "`0`"));

  private static final List<VmOption> START =
      List.of(
          new VmOption("onboot", 0, BOOL, "Starts the VM when its node boots.", "`0`"),
          new VmOption(
              "startup",
              0,
              TEXT,
              "The place in the node's start order, which is reversed for shutdown: "
                  + "`order=1,up=30,down=60`. `up` delays the next guest and `down` is the shutdown "
                  + "timeout, both in seconds.",
              "after all guests that have an order"),
          new VmOption(
              "boot",
              0,
              TEXT,
              "The devices that the firmware tries to boot from, in order: `order=scsi0;net0`.",
              "disks, then CD drives, then network devices"),
          new VmOption(
              "bootdisk",
              0,
              TEXT,
              "The disk to boot from if `boot` has no `order`. Prefer `boot`.",
              NONE),
          new VmOption(
              "freeze", 0, BOOL, "Starts the VM with its CPUs paused, until `qm resume`.", "`0`"),
          new VmOption("reboot", 0, BOOL, "With `0`, the VM stops when the guest reboots.", "`1`"),
          new VmOption(
              "hookscript",
              0,
              TEXT,
              "A program, `STORAGE:snippets/NAME`, that the host runs before and after each "
                  + "start and stop. If it fails before a start, the VM does not start.",
              NONE),
          new VmOption(
              "autostart",
              0,
              BOOL,
              "Has no effect. To restart a VM after a crash, put it under HA.",
              "`0`"));

  private static final List<VmOption> CPU =
      List.of(
          new VmOption(
              "cpu",
              0,
              TEXT,
              "The CPU model: one of QEMU's, `host`, an ABI level such as `x86-64-v2-AES`, or "
                  + "`custom-NAME`. Further properties are `flags`, `hidden`, `hv-vendor-id` and "
                  + "`phys-bits`.",
              "`kvm64`"),
          new VmOption(
              "sockets",
              0,
              new OptionKind.Whole(1, 64),
              "The number of CPU sockets.",
              "`smp`, or else `1`"),
          new VmOption(
              "cores",
              0,
              new OptionKind.Whole(1, 1024),
              "The number of cores in each socket.",
              "`1`"),
          new VmOption(
              "vcpus",
              0,
              new OptionKind.Whole(1, 1024),
              "How many of the VM's CPUs are plugged in. It can change while the VM runs if "
                  + "`hotplug` includes `cpu`.",
              "`sockets` times `cores`"),
          new VmOption(
              "smp",
              0,
              new OptionKind.Whole(1, 1024),
              "The number of sockets if `sockets` is not set. Prefer `sockets`.",
              "`1`"),
          new VmOption(
              "cpulimit",
              0,
              new OptionKind.Real(),
              "The most CPU time that the VM may use, in host CPUs, such as `1.5`; `0` is "
                  + "unlimited.",
              "`0`"),
          new VmOption(
              "cpuunits",
              0,
              new OptionKind.Whole(1, 262_144),
              "The VM's CPU weight relative to other guests while the host is busy. Values "
                  + "above 10000 count as 10000.",
              "`100`"),
          new VmOption(
              "affinity", 0, TEXT, "The host CPUs on which the VM may run: `0-3,8`.", "all CPUs"),
          new VmOption(
              "kvm",
              0,
              BOOL,
              "Uses hardware virtualization. With `0`, QEMU emulates the CPU, which is many "
                  + "times slower.",
              "`1`"),
          new VmOption(
              "arch",
              0,
              choice("x86_64 aarch64"),
              "The CPU architecture. A VM with `aarch64` does not start.",
              "`x86_64`"));

  private static final List<VmOption> MEMORY =
      List.of(
          new VmOption(
              "memory",
              0,
              TEXT,
              "The VM's memory in MiB. With ballooning, this is the maximum.",
              "`512`"),
          new VmOption(
              "balloon",
              0,
              new OptionKind.Whole(0, 4 << 20),
              "The minimum in MiB to which ballooning shrinks the VM when the host is short of "
                  + "memory. `0` removes the balloon device.",
              "the VM keeps all its memory"),
          new VmOption(
              "shares",
              0,
              new OptionKind.Whole(0, 50_000),
              "The weight for automatic ballooning: a VM with more shares keeps more memory. "
                  + "With `0`, the VM always has the amount in `balloon`.",
              "`1000`"),
          new VmOption(
              "allow-ksm",
              0,
              BOOL,
              "Lets the host merge identical memory pages of this VM and others (KSM).",
              "`1`"),
          new VmOption(
              "hugepages",
              0,
              choice("any 2 1024"),
              "Backs the memory with huge pages of this size in MiB, which are allocated at the"
                  + " start; `any` leaves the size to the node.",
              NONE),
          new VmOption(
              "keephugepages",
              0,
              BOOL,
              "Keeps the huge pages allocated after the VM stops, for its next start. Needs "
                  + "`hugepages`.",
              "`0`"),
          new VmOption(
              "numa",
              0,
              BOOL,
              "Gives the guest NUMA nodes: one for each socket, or those that `numaN` defines.",
              "`0`"),
          new VmOption(
              "numa",
              8,
              TEXT,
              "A NUMA node of the guest, and its binding to the host's: "
                  + "`cpus=0-3,memory=2048,hostnodes=0,policy=bind`. Needs the option `numa`.",
              NONE),
          new VmOption(
              "amd-sev",
              0,
              TEXT,
              "Encrypts the memory with AMD SEV: `std`, `es` or `snp`. Needs UEFI, and prevents"
                  + " live migration.",
              NONE),
          new VmOption(
              "intel-tdx",
              0,
              TEXT,
              "Encrypts the memory with Intel TDX: `tdx`. Needs UEFI and QEMU 10.1, and "
                  + "prevents live migration.",
              NONE),
          new VmOption(
              "ivshmem",
              0,
              TEXT,
              "Memory that is shared with other guests and programs of the host: "
                  + "`size=32,name=ring`. The size is a power of two, in MiB.",
              NONE));

  private static final List<VmOption> MACHINE =
      List.of(
          new VmOption(
              "machine",
              0,
              TEXT,
              "The chipset: `pc` (i440fx), `q35`, or a fixed version such as `pc-q35-7.2`. "
                  + "Further properties are `viommu`, `aw-bits`, `enable-s3` and `enable-s4`.",
              "`pc`; a new Windows VM is pinned to the node's version"),
          new VmOption(
              Layout.KEY,
              0,
              choice("standard legacy"),
              "The set of PCI addresses and CPU defaults. A change can rename the guest's "
                  + "network interfaces and disks.",
              "`standard`, or `legacy` for a VM that Quorate 0.2.0 or 0.1.0 created"),
          new VmOption(
              "bios",
              0,
              choice("seabios ovmf"),
              "The firmware: `seabios` for BIOS, `ovmf` for UEFI.",
              "`seabios`"),
          new VmOption(
              "efidisk0",
              0,
              new OptionKind.Disk(),
              "The volume that keeps the UEFI variables between starts; `STORAGE:1,efitype=4m` "
                  + "creates it. `pre-enrolled-keys=1` enables Secure Boot.",
              NONE),
          new VmOption(
              "tpmstate0",
              0,
              new OptionKind.Disk(),
              "A TPM, and the volume for its state; `STORAGE:1,version=v2.0` creates it.",
              NONE),
          new VmOption(
              "acpi",
              0,
              BOOL,
              "Provides ACPI. Without it, the guest does not see the power button.",
              "`1`"),
          new VmOption(
              "smbios1",
              0,
              TEXT,
              "The system information in SMBIOS: `uuid`, `manufacturer`, `product`, `version`, "
                  + "`serial`, `sku` and `family`. With `base64=1`, the texts are encoded.",
              "a new VM gets a random UUID"),
          new VmOption(
              "vmgenid",
              0,
              TEXT,
              "The generation ID, a UUID whose change tells the guest that it was cloned, "
                  + "restored or rolled back. `0` removes the device.",
              "a new VM gets a random UUID"),
          new VmOption(
              "hotplug",
              0,
              TEXT,
              "What may be added and removed while the VM runs: a list of `network`, `disk`, "
                  + "`usb`, `cpu` and `memory`; `cloudinit` is accepted too. `0` is nothing, and `1` "
                  + "the default list.",
              "`network,disk,usb`"),
          new VmOption(
              "args",
              0,
              TEXT,
              "Further arguments for QEMU's command line, quoted as in a shell. Only root@pam "
                  + "may set them.",
              NONE));

  private static final List<VmOption> CLOCK =
      List.of(
          new VmOption(
              "localtime",
              0,
              BOOL,
              "Runs the real-time clock in the host's local time instead of UTC.",
              "`1` for Windows, otherwise `0`"),
          new VmOption(
              "startdate",
              0,
              TEXT,
              "The time of the real-time clock at each start: `now`, `2020-01-31` or "
                  + "`2020-01-31T12:00:00`.",
              "`now`"),
          new VmOption(
              "tdf",
              0,
              BOOL,
              "Time drift fix: delivers the clock interrupts that the guest has missed.",
              "`1` for Windows in the standard layout, otherwise `0`"));

  private static final List<VmOption> DISKS =
      List.of(
          new VmOption(
              "scsi",
              31,
              new OptionKind.Disk(),
              "A SCSI disk or CD drive: a volume, `STORAGE:32` for a new disk of 32 GiB, or "
                  + "`VOLUME,media=cdrom`. Properties include `cache`, `discard`, `ssd`, `backup`, "
                  + "`replicate`, and the limits `mbps` and `iops`.",
              NONE),
          new VmOption(
              "scsihw",
              0,
              choice("lsi lsi53c810 virtio-scsi-pci virtio-scsi-single megasas pvscsi"),
              "The model of the SCSI controller. `virtio-scsi-single` gives each disk a "
                  + "controller of its own, which `iothread=1` needs.",
              "`lsi`"),
          new VmOption(
              "virtio",
              16,
              new OptionKind.Disk(),
              "A virtio block disk, written like `scsiN`. `iothread=1` gives it an I/O thread "
                  + "of its own.",
              NONE),
          new VmOption(
              "sata",
              6,
              new OptionKind.Disk(),
              "A SATA disk or CD drive, written like `scsiN`. It cannot be hot-plugged.",
              NONE),
          new VmOption(
              "ide",
              4,
              new OptionKind.Disk(),
              "An IDE disk or CD drive, written like `scsiN`; `none,media=cdrom` is an empty CD"
                  + " drive. It cannot be hot-plugged.",
              NONE),
          new VmOption(
              "unused",
              256,
              TEXT,
              "A volume of the VM that is not attached. Deleting the option destroys the "
                  + "volume.",
              NONE),
          new VmOption(
              "virtiofs",
              10,
              TEXT,
              "A host directory that the guest mounts by the name of its directory mapping: "
                  + "`NAME,cache=auto`. Further properties are `direct-io`, `expose-xattr` and "
                  + "`expose-acl`.",
              NONE),
          new VmOption(
              "vmstatestorage",
              0,
              TEXT,
              "The storage for the memory that hibernation and snapshots save.",
              "the storage of the first disk"));

  private static final List<VmOption> NETWORK =
      List.of(
          new VmOption(
              "net",
              32,
              new OptionKind.Card(),
              "A network device: `virtio,bridge=vmbr0`. Further properties are `macaddr` "
                  + "(generated if omitted), `tag`, `trunks`, `mtu`, `queues`, `link_down`, and "
                  + "`rate` in MB/s.",
              NONE),
          new VmOption(
              "hostpci",
              16,
              TEXT,
              "Passes a PCI device of the host through: `01:00.0,pcie=1` or `mapping=NAME`. The"
                  + " host needs an IOMMU.",
              NONE),
          new VmOption(
              "usb",
              14,
              TEXT,
              "Passes a USB device of the host through: `host=VENDOR:PRODUCT`, `host=BUS-PORT` "
                  + "or `mapping=NAME`.",
              NONE),
          new VmOption(
              "serial",
              4,
              new OptionKind.Text("socket|/dev/[A-Za-z0-9/_.-]+"),
              "A serial port: `socket` for `qm terminal` and the web console, or a host device "
                  + "such as `/dev/ttyS0`.",
              NONE),
          new VmOption(
              "parallel",
              3,
              TEXT,
              "Passes a parallel port of the host through: `/dev/parport0`.",
              NONE),
          new VmOption(
              "rng0",
              0,
              TEXT,
              "A virtio random number generator: `source=/dev/urandom`. It supplies at most "
                  + "`max_bytes` (1024) in each `period` (1000 ms).",
              NONE),
          new VmOption(
              "watchdog",
              0,
              TEXT,
              "A watchdog device, and what happens when it expires: `i6300esb,action=reset`. "
                  + "The default action is `reset`.",
              NONE));

  private static final List<VmOption> DISPLAY =
      List.of(
          new VmOption(
              "vga",
              0,
              TEXT,
              "The display adapter: `std`, `virtio`, `virtio-gl`, `qxl`, `vmware`, `cirrus`, "
                  + "`none`, or a serial port such as `serial0`. Further properties are `memory` in "
                  + "MiB and `clipboard=vnc`.",
              "`std`"),
          new VmOption(
              "keyboard",
              0,
              choice(
                  "de de-ch da en-gb en-us es fi fr fr-be fr-ca fr-ch hu is it ja lt mk nl no pl pt pt-br sv"
                      + " sl tr"),
              "The keyboard layout by which the VNC server translates keys.",
              NONE),
          new VmOption(
              "tablet",
              0,
              BOOL,
              "Adds a USB tablet, which keeps the guest's pointer aligned with the console's.",
              "`1`, or `0` with a `qxl` display"),
          new VmOption(
              "audio0",
              0,
              TEXT,
              "A sound card: `device=ich9-intel-hda`, `intel-hda` or `AC97`. The web console "
                  + "plays no sound.",
              NONE),
          new VmOption(
              "spice_enhancements",
              0,
              TEXT,
              "Settings of QEMU's SPICE server: `foldersharing=1,videostreaming=filter`. Needs "
                  + "a `qxl` display; Quorate has no SPICE console.",
              NONE));

  private static final List<VmOption> CLOUD_INIT =
      List.of(
          new VmOption(
              "citype",
              0,
              choice("configdrive2 nocloud opennebula"),
              "The format of the cloud-init drive; `opennebula` is not supported. All cloud-init"
                  + " options need such a drive: a disk with the value `STORAGE:cloudinit`.",
              "`configdrive2` for Windows, otherwise `nocloud`"),
          new VmOption(
              "ciuser",
              0,
              TEXT,
              "The user to whom cloud-init gives the password and the SSH keys.",
              "the image's default user"),
          new VmOption(
              "cipassword",
              0,
              TEXT,
              "The password that cloud-init sets for the user. It is stored as a hash.",
              NONE),
          new VmOption(
              "sshkeys",
              0,
              new OptionKind.Keys(),
              "The public SSH keys that cloud-init authorizes, one on each line. `qm` reads "
                  + "them from a file; the API takes them percent-encoded.",
              NONE),
          new VmOption(
              "ciupgrade",
              0,
              BOOL,
              "Lets cloud-init upgrade the guest's packages at its first boot.",
              "`1`"),
          new VmOption(
              "ipconfig",
              32,
              TEXT,
              "The addresses that cloud-init gives to the network device of the same number: "
                  + "`ip=10.0.0.5/24,gw=10.0.0.1,ip6=auto`.",
              "`ip=dhcp`"),
          new VmOption(
              "nameserver",
              0,
              TEXT,
              "The DNS servers that cloud-init configures, separated by spaces.",
              "with a static address, the host's"),
          new VmOption(
              "searchdomain",
              0,
              TEXT,
              "The DNS search domains that cloud-init configures, separated by spaces.",
              "with a static address and no `nameserver`, the host's"),
          new VmOption(
              "cicustom",
              0,
              TEXT,
              "Snippets that replace cloud-init's generated files `user`, `network`, `meta` or "
                  + "`vendor`: `user=local:snippets/user.yml`.",
              NONE));

  private static final List<VmOption> MIGRATION =
      List.of(
          new VmOption(
              "migrate_downtime",
              0,
              new OptionKind.Real(),
              "The maximum downtime of a live migration, in seconds. It is raised if the "
                  + "migration does not converge.",
              "`0.1`"),
          new VmOption(
              "migrate_speed",
              0,
              new OptionKind.Whole(0, Integer.MAX_VALUE),
              "The bandwidth limit of a live migration, in MiB/s. With `0`, the limit in "
                  + "`datacenter.cfg` applies.",
              "`0`"));

  static final List<VmOption> ALPHABETICAL =
      subjects().stream()
          .flatMap(subject -> subject.options().stream())
          .sorted(Comparator.comparing(VmOption::name).thenComparing(VmOption::family))
          .toList();

  private VmOptionTable() {}

  public static List<Subject> subjects() {
    return List.of(
        new Subject("General", GENERAL),
        new Subject("Start and shutdown", START),
        new Subject("CPU", CPU),
        new Subject("Memory", MEMORY),
        new Subject("Machine and firmware", MACHINE),
        new Subject("Clock", CLOCK),
        new Subject("Disks", DISKS),
        new Subject("Network and other devices", NETWORK),
        new Subject("Display and input", DISPLAY),
        new Subject("Cloud-init", CLOUD_INIT),
        new Subject("Migration", MIGRATION));
  }

  private static OptionKind choice(String words) {
    return new OptionKind.Choice(List.of(words.split(" ")));
  }
}
