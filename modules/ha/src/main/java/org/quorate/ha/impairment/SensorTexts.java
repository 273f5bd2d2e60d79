package org.quorate.ha.impairment;

import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.model.Message;

/** The evidence and notes in a node's report of its impairments. */
public final class SensorTexts {
  private static final TextFormats ALL = new TextFormats();

  public static final Format CANNOT_MONITOR =
      ALL.add(values ->
          Message.of(
              "sensor.cannot-monitor",
              "cannot monitor {name}: {why}",
              parse(values[0]),
              parse(values[1])));
  public static final Format OTHER_STORAGE =
      ALL.add(values ->
          Message.of(
              "sensor.other-storage",
              "what it has under that name is not the storage of {nodes}",
              values[0]));
  public static final Format UPLINK_PROBES =
      ALL.add(_ -> Message.of("sensor.uplink-probes", "uplink probes"));
  public static final Format NEVER_ANSWERED =
      ALL.add(
          _ -> Message.of("sensor.never-answered", "it has not answered yet; check the address"));
  public static final Format PROBE_WITHOUT_EFFECT =
      ALL.add(values ->
          Message.of(
              "sensor.probe-without-effect",
              "uplink probe {probe} has no effect: {why}",
              values[0],
              parse(values[1])));
  public static final Format ENABLE_PSI =
      ALL.add(_ -> Message.of("sensor.enable-psi", "add psi=1 to the kernel command line"));
  public static final Format CPU_PRESSURE =
      ALL.add(
          _ -> Message.of("sensor.cpu-pressure", "the CPUs are saturated and tasks wait for them"));
  public static final Format MEMORY_PRESSURE =
      ALL.add(
          _ -> Message.of("sensor.memory-pressure", "memory is exhausted and tasks wait for it"));
  public static final Format IO_PRESSURE =
      ALL.add(_ -> Message.of("sensor.io-pressure", "tasks wait for I/O much of the time"));
  public static final Format BMC = ALL.add(_ -> Message.of("sensor.bmc", "BMC sensors"));
  public static final Format LOAD_IPMI =
      ALL.add(_ -> Message.of("sensor.load-ipmi", "load the kernel module ipmi_devintf"));
  public static final Format BMC_SILENT =
      ALL.add(_ ->
          Message.of(
              "sensor.bmc-silent", "the BMC did not list them; check 'ipmitool sdr elist full'"));
  public static final Format BMC_CRITICAL =
      ALL.add(_ -> Message.of("sensor.bmc-critical", "the BMC reports a critical value"));
  public static final Format NO_BRIDGE =
      ALL.add(_ -> Message.of("sensor.no-bridge", "the bridge does not exist"));
  public static final Format PORT_REMOVED =
      ALL.add(_ -> Message.of("sensor.port-removed", "its uplink port was removed"));
  public static final Format TUNNELS =
      ALL.add(values ->
          Message.of(
              "sensor.tunnels",
              "uplinks through tunnels are not monitored: set uplink-probes for {bridges}",
              values[0]));
  public static final Format OPEN_VSWITCH =
      ALL.add(_ ->
          Message.of(
              "sensor.open-vswitch",
              "the uplinks of Open vSwitch bridges are not monitored: set uplink-probes for them"));
  public static final Format RELOAD_STUCK =
      ALL.add(_ ->
          Message.of(
              "sensor.reload-stuck",
              "a network reload has not finished, and no longer delays HA's actions: check ifreload and quorate-api"));
  public static final Format UNKNOWN_BRIDGE =
      ALL.add(_ -> Message.of("sensor.unknown-bridge", "this node has no such bridge"));
  public static final Format ARPING_FAILED =
      ALL.add(values -> Message.of("sensor.arping-failed", "arping failed: {output}", values[0]));
  public static final Format NEEDS_LINK_LOCAL =
      ALL.add(values ->
          Message.of(
              "sensor.needs-link-local",
              "the bridge must be up and have a link-local IPv6 address: {errors}",
              values[0]));
  public static final Format INSTALL =
      ALL.add(values -> Message.of("sensor.install", "install the package {name}", values[0]));
  public static final Format MEMORY_ERRORS =
      ALL.add(_ -> Message.of("sensor.memory-errors", "memory errors"));
  public static final Format UNCORRECTED_ERRORS =
      ALL.add(values ->
          Message.of(
              "sensor.uncorrected-errors", "uncorrected errors on controller {name}", values[0]));
  public static final Format RETIRED_PAGES =
      ALL.add(_ -> Message.of("sensor.retired-pages", "the kernel has retired corrupted pages"));
  public static final Format PORT_DOWN =
      ALL.add(values -> Message.of("sensor.port-down", "{port} is down", values[0]));
  public static final Format NO_CARRIER =
      ALL.add(values -> Message.of("sensor.no-carrier", "no carrier on {port}", values[0]));
  public static final Format PORT_DORMANT =
      ALL.add(values -> Message.of("sensor.port-dormant", "{port} is dormant", values[0]));
  public static final Format SMART_FAILED =
      ALL.add(_ -> Message.of("sensor.smart-failed", "its SMART health check has failed"));
  public static final Format ENDURANCE =
      ALL.add(values ->
          Message.of("sensor.endurance", "disk {disk} has reached its rated endurance", values[0]));
  public static final Format NO_SMART =
      ALL.add(values ->
          Message.of(
              "sensor.no-smart",
              "no SMART status for {disks}: check 'smartctl --health', or use the RAID controller's monitoring",
              values[0]));
  public static final Format ROOT = ALL.add(_ -> Message.of("sensor.root", "root file system"));
  public static final Format OF_ROOT =
      ALL.add(_ -> Message.of("sensor.of-root", "the root file system"));
  public static final Format NO_DIRECTORY =
      ALL.add(values ->
          Message.of("sensor.no-directory", "the directory {path} does not exist", values[0]));
  public static final Format IO_ERRORS =
      ALL.add(_ -> Message.of("sensor.io-errors", "it returns I/O errors"));
  public static final Format REFUSES_WRITES =
      ALL.add(_ -> Message.of("sensor.refuses-writes", "it refuses writes after an error"));
  public static final Format READ_ONLY =
      ALL.add(_ -> Message.of("sensor.read-only", "it has become read-only"));
  public static final Format ERRORS_SINCE_BOOT =
      ALL.add(_ -> Message.of("sensor.errors-since-boot", "it has had errors since boot"));
  public static final Format REPEATED_FAILURES =
      ALL.add(_ -> Message.of("sensor.repeated-failures", "it has failed repeatedly"));
  public static final Format TIMED_OUT =
      ALL.add(_ -> Message.of("sensor.timed-out", "the check has timed out"));
  public static final Format NO_ANSWER =
      ALL.add(values -> Message.of("sensor.no-answer", "no answer from {addresses}", values[0]));

  private SensorTexts() {}

  public static Message parse(String text) {
    return ALL.parse(text);
  }
}
