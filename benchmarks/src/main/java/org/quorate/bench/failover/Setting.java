package org.quorate.bench.failover;

/**
 * How the cluster is set up whose nodes lose their power.
 *
 * @param tokenMs Corosync's token, without a coefficient; 0 for what a new cluster has
 * @param fenceDevices without them a lost node's lease is waited for
 */
public record Setting(int tokenMs, boolean fenceDevices) {
  String membershipAim() {
    return tokenMs == 0 ? "Corosync's: 2.46 s" : "Corosync's";
  }

  String proofAim() {
    return fenceDevices ? "0.35 s" : "its lease";
  }

  String restartAim() {
    if (!fenceDevices) {
      return "25 s";
    }
    return switch (tokenMs) {
      case 0 -> "3.0 s, at most 4.0 s";
      case 500 -> "1.6 s";
      default -> "";
    };
  }
}
