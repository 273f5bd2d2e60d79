package org.quorate.api.disclosure;

import org.quorate.api.Call;
import org.quorate.ha.readiness.ProbeUrls;

/** The user info and the query of a probe's URL are shown only to those who may set probes. */
public final class ProbeView {
  private ProbeView() {}

  /** What the caller is shown of a value, or of lines, of the files of probes and start order. */
  public static String text(Call call, String text) {
    return call.may("/", "Sys.Console") ? text : ProbeUrls.maskedLines(text);
  }
}
