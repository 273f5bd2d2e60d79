package org.quorate.ha.takeover;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Hands a node's HA over while its guests keep running. One fact determines its manager: whether
 * both of Proxmox VE's managers are masked. {@code quorate-ha} starts only when they are, and never
 * runs beside one of them, because all managers of a node hold the same locks. So whatever step a
 * power failure interrupts, the next boot has one manager of each kind:
 *
 * <pre>
 * after the step        at the next boot
 * stop lrm, stop crm    Proxmox VE's
 * mask crm              Proxmox VE's local manager; another node leads
 * mask lrm              Quorate's
 * start quorate-ha      Quorate's
 * </pre>
 *
 * Handing HA back runs the same steps in reverse.
 */
public final class Handover {
  public static final String CRM = "pve-ha-crm.service";
  public static final String LRM = "pve-ha-lrm.service";
  public static final String QUORATE = "quorate-ha.service";

  private final Units units;
  private final Consumer<String> say;

  /**
   * @param say receives a line before each step
   */
  public Handover(Units units, Consumer<String> say) {
    this.units = units;
    this.say = say;
  }

  /** Whether Quorate's manager is responsible for this node, now or once it runs. */
  public boolean isOurs() throws IOException, InterruptedException {
    return units.isMasked(CRM) && units.isMasked(LRM);
  }

  /**
   * Whether Proxmox VE's managers are responsible for this node; after some power failures neither
   * side is.
   */
  public boolean isTheirs() throws IOException, InterruptedException {
    return !units.isMasked(CRM) && !units.isMasked(LRM);
  }

  /**
   * Stops Proxmox VE's managers and starts Quorate's.
   *
   * @throws IOException if a step failed; Proxmox VE's managers were restarted
   */
  public void takeOver() throws IOException, InterruptedException {
    try {
      stop(LRM, "stopping Proxmox VE's LRM, which releases its lock; the guests keep running");
      stop(CRM, "stopping Proxmox VE's CRM; if this node was the master, another node takes over");
      say.accept("masking both services until 'quorate ha giveback'");
      units.mask(CRM);
      units.mask(LRM);
      say.accept("starting Quorate's HA manager");
      units.start(QUORATE);
    } catch (IOException failed) {
      say.accept("the takeover failed: restarting Proxmox VE's HA services");
      restore();
      throw failed;
    }
  }

  /**
   * Stops Quorate's manager and starts Proxmox VE's; repeating it after a failure resumes the
   * handover.
   */
  public void giveBack() throws IOException, InterruptedException {
    stop(
        QUORATE,
        "stopping Quorate's HA manager, which releases its locks; the guests keep running");
    say.accept("starting Proxmox VE's HA services");
    restore();
  }

  private void stop(String unit, String what) throws IOException, InterruptedException {
    say.accept(what);
    units.stop(unit);
    if (units.isActive(unit)) {
      throw new IOException(unit + " is still running: see 'systemctl status " + unit + "'");
    }
  }

  private void restore() throws IOException, InterruptedException {
    if (units.isActive(QUORATE)) {
      units.stop(QUORATE);
    }
    units.unmask(LRM);
    units.unmask(CRM);
    units.start(CRM);
    units.start(LRM);
  }
}
