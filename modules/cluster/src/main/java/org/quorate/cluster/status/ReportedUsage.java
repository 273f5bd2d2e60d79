package org.quorate.cluster.status;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sizes and usage of a resource, in bytes and seconds; null if not reported. */
public record ReportedUsage(
    @Nullable Number maxcpu,
    @Nullable Number maxmem,
    @Nullable Number maxdisk,
    @Nullable Number cpu,
    @Nullable Number mem,
    @Nullable Number disk,
    @Nullable Number uptime,
    @Nullable Number netin,
    @Nullable Number netout,
    @Nullable Number diskread,
    @Nullable Number diskwrite) {
  public static final ReportedUsage UNKNOWN = of(new RowFields(Map.of()));

  static ReportedUsage of(RowFields fields) {
    return new ReportedUsage(
        fields.number("maxcpu"),
        fields.number("maxmem"),
        fields.number("maxdisk"),
        fields.number("cpu"),
        fields.number("mem"),
        fields.number("disk"),
        fields.number("uptime"),
        fields.number("netin"),
        fields.number("netout"),
        fields.number("diskread"),
        fields.number("diskwrite"));
  }
}
