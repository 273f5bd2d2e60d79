package org.quorate.guest.network;

import java.io.IOException;
import java.util.HexFormat;
import org.quorate.linux.kernel.KernelException;
import org.quorate.linux.kernel.NetworkDevice;
import org.quorate.model.io.ErrorText;

/** Sets up a new tap interface by system calls: a failover creates one for each guest. */
final class TapDevice {
  /** A change of the host's interfaces. */
  interface Step {
    void run() throws IOException;
  }

  private TapDevice() {}

  /** Creates the interface, which is down. */
  static void create(Tap tap) throws IOException {
    NetworkDevice device = new NetworkDevice(tap.name());
    run(() -> {
      device.createTap(tap.queues());
      device.setAddress(HexFormat.ofDelimiter(":").parseHex(tap.address().toString()));
      if (tap.mtu().isPresent()) {
        device.setMtu(tap.mtu().getAsInt());
      }
    });
  }

  static void join(Tap tap, String bridge) throws IOException {
    run(() -> new NetworkDevice(tap.name()).join(new NetworkDevice(bridge)));
  }

  /** Sets the interface up, unless its NIC is disconnected. */
  static void activate(Tap tap) throws IOException {
    if (!tap.linkDown()) {
      run(new NetworkDevice(tap.name())::setUp);
    }
  }

  private static void run(Step step) throws IOException {
    try {
      step.run();
    } catch (KernelException failed) {
      throw new IOException("network set-up failed: " + ErrorText.describe(failed), failed);
    }
  }
}
