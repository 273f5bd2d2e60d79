package org.quorate.ha.takeover;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Hands a node's HA over; its guests run on. Who manages the node is told by one thing alone: both
 * of Proxmox VE's managers are masked, or not. {@code quorate-ha} starts only when they are, and
 * never runs beside one of them, because all managers of a node hold the same locks. So whatever
 * step a power cut ends, the next boot has one manager of each kind:
 *
 * <pre>
 * after the step        at the next boot
 * stop lrm, stop crm    Proxmox VE's
 * mask crm              Proxmox VE's local manager; another node leads
 * mask lrm              Quorate's
 * start quorate-ha      Quorate's
 * </pre>
 *
 * Giving back goes the same way in the other direction.
 */
public final class Handover {
  public static final String CRM = "pve-ha-crm.service";
  public static final String LRM = "pve-ha-lrm.service";
  public static final String QUORATE = "quorate-ha.service";

  private final Units units;
  private final Consumer<String> say;

  /**
   * @param say hears of each step before it is done
   */
  public Handover(Units units, Consumer<String> say) {
    this.units = units;
    this.say = say;
  }

  /** Whether Quorate's manager looks after this node, now or once it runs. */
  public boolean isOurs() throws IOException, InterruptedException {
    return units.isMasked(CRM) && units.isMasked(LRM);
  }

  /** Whether Proxmox VE's managers look after this node; neither is so after some power cuts. */
  public boolean isTheirs() throws IOException, InterruptedException {
    return !units.isMasked(CRM) && !units.isMasked(LRM);
  }

  /**
   * Proxmox VE's managers end and Quorate's begins.
   *
   * @throws IOException when a step failed: Proxmox VE's managers were started again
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
      say.accept("that failed: restarting Proxmox VE's HA services");
      restore();
      throw failed;
    }
  }

  /** Quorate's manager ends and Proxmox VE's begin; done again after a failure, it goes on. */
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
