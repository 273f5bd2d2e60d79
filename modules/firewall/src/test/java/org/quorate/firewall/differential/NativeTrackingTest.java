package org.quorate.firewall.differential;

import org.junit.jupiter.api.Tag;
import org.quorate.firewall.nft.BridgeTracking;
import org.quorate.testing.Suite;

/** On Debian's kernel, with nf_conntrack_bridge and a VLAN-aware bridge. */
@Tag(Suite.FIREWALL_KERNEL)
class NativeTrackingTest extends KernelContract {
  @Override
  TestKernel kernel() {
    return new TestKernel(BridgeTracking.NATIVE, directory);
  }
}
