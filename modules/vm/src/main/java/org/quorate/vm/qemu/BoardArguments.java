package org.quorate.vm.qemu;

import java.util.List;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.PropertyString;
import org.quorate.vm.config.Audio;
import org.quorate.vm.config.Rng;
import org.quorate.vm.config.WatchdogOption;

/** The guest's devices other than its display, drives, NICs and passed-through devices. */
final class BoardArguments {
  private static final int BALLOON_SLOT = 0x3;
  private static final int AGENT_SLOT = 0x4;
  private static final int WATCHDOG_SLOT = 0x8;
  private static final int RNG_SLOT = 0x9;
  private static final int SOUND_SLOT = 0x1e;

  private final VmId vmid;
  private final Options options;
  private final CommandLine line;
  private final RunFiles files;
  private final List<HostRequirement> needs;

  BoardArguments(
      VmId vmid, Options options, CommandLine line, RunFiles files, List<HostRequirement> needs) {
    this.vmid = vmid;
    this.options = options;
    this.line = line;
    this.files = files;
    this.needs = needs;
  }

  /**
   * @param spice whether SPICE can carry the guest's audio
   * @param warnings receives the options without effect
   */
  void add(boolean spice, List<String> warnings) {
    if (options.whole("balloon", 1) > 0) {
      line.pci("virtio-balloon-pci,id=balloon0", BALLOON_SLOT);
    }
    for (int port = 0; port < 4; port++) {
      serial(port);
    }
    for (int port = 0; port < 3; port++) {
      parallel(port);
    }
    agent();
    rng();
    watchdog();
    sound(spice, warnings);
  }

  private void serial(int port) {
    String id = "serial" + port;
    options
        .get(id)
        .ifPresent(where -> {
          String backend =
              where.equals("socket")
                  ? "socket,id="
                      + id
                      + ",path="
                      + CommandLine.escaped(files.serial(vmid, port))
                      + ",server=on,wait=off"
                  : "serial,id=" + id + ",path=" + CommandLine.escaped(where);
          line.add("-chardev", backend).device("isa-serial,chardev=" + id);
        });
  }

  private void parallel(int port) {
    String id = "parallel" + port;
    options
        .get(id)
        .ifPresent(where -> {
          if (!where.matches("/dev/(parport|usb/lp)[0-9]{1,3}")) {
            throw new InvalidInput(
                Message.of(
                    "option.parallel",
                    "{key}: '{path}' is not a parallel port: use /dev/parport0",
                    id,
                    Quoted.of(where)));
          }
          needs.add(
              new HostRequirement(
                  where,
                  Message.of(
                      "start.path-absent",
                      "{key}: '{path}' does not exist on this node",
                      id,
                      where)));
          line.add("-chardev", "parallel,id=" + id + ",path=" + where);
          line.device("isa-parallel,chardev=" + id);
        });
  }

  private void agent() {
    PropertyString agent = PropertyString.parse(options.get("agent").orElse("0"), "enabled");
    if (!agent.flag("enabled", false)) {
      return;
    }
    String type = agent.get("type").orElse("virtio");
    if (!type.matches("virtio|isa")) {
      throw new InvalidInput(
          Message.of(
              "option.agent",
              "agent: type '{type}' is not known: use virtio, isa",
              Quoted.of(type)));
    }
    line.add(
        "-chardev",
        "socket,id=qga0,path=" + CommandLine.escaped(files.agent(vmid)) + ",server=on,wait=off");
    if (type.equals("isa")) {
      line.device("isa-serial,chardev=qga0");
    } else {
      line.pci("virtio-serial-pci,id=qga0-bus", AGENT_SLOT);
      line.device("virtserialport,bus=qga0-bus.0,chardev=qga0,name=org.qemu.guest_agent.0");
    }
  }

  private void rng() {
    options
        .get("rng0")
        .map(Rng::parse)
        .ifPresent(rng -> {
          needs.add(
              new HostRequirement(
                  rng.source(),
                  Message.of(
                      "start.rng-absent",
                      "rng0: '{source}' does not exist on this node",
                      rng.source())));
          line.add("-object", "rng-random,id=rng0,filename=" + rng.source());
          String speed =
              rng.maxBytes() == 0
                  ? ""
                  : ",max-bytes=" + rng.maxBytes() + ",period=" + rng.periodMs();
          String id = line.isStandard() ? ",id=rng0-device" : "";
          line.pci("virtio-rng-pci,rng=rng0" + id + speed, RNG_SLOT);
        });
  }

  private void watchdog() {
    options
        .get("watchdog")
        .map(WatchdogOption::parse)
        .ifPresent(dog -> {
          line.add("-action", "watchdog=" + dog.action());
          if (dog.model().equals("ib700")) {
            line.device("ib700,id=watchdog0");
          } else {
            line.pci("i6300esb,id=watchdog0", WATCHDOG_SLOT);
          }
        });
  }

  /** Without SPICE the sound card has no output; guest programs may still require one. */
  private void sound(boolean spice, List<String> warnings) {
    options
        .get("audio0")
        .map(Audio::parse)
        .ifPresent(audio -> {
          if (audio.spice() && !spice) {
            warnings.add("audio0 has no output: audio requires SPICE, which requires vga qxl");
          }
          line.add("-audiodev", (audio.spice() && spice ? "spice" : "none") + ",id=sound0");
          if (audio.device().equals("AC97")) {
            line.pci("AC97,id=audio0,audiodev=sound0", SOUND_SLOT);
          } else {
            line.pci(audio.device() + ",id=audio0", SOUND_SLOT);
            line.device("hda-duplex,id=audio0-codec,bus=audio0.0,audiodev=sound0");
          }
        });
  }
}
