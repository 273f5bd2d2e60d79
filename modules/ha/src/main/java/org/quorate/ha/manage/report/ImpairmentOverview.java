package org.quorate.ha.manage.report;

import java.util.List;
import java.util.Locale;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.model.Message;

/**
 * The answer of {@code ha-manager impairments}.
 *
 * @param problems the settings that are ignored
 * @param notes why valid settings have no effect
 */
public record ImpairmentOverview(
    List<NodeEntry> nodes, List<Message> problems, List<Message> notes) {
  /**
   * @param state {@code healthy}, {@code impaired}, {@code recovering}, {@code unknown} or {@code
   *     offline}
   * @param monitored 1 if the node's report is current and covers all kinds, else 0
   * @param notes what is not monitored, and why
   * @param worn the parts that should be replaced; the notes name them too
   */
  public record NodeEntry(
      String node,
      String state,
      int monitored,
      List<Fault> impairments,
      List<Message> notes,
      List<String> worn) {}

  /**
   * An {@link Impairment}.
   *
   * @param remaining the seconds until a quarantine ends; 0 for other kinds
   * @param text a phrase whose subject is the node
   * @param action the cluster's setting for this kind
   * @param effect what HA does
   * @param guests the running guests that it affects; none for pressure and quarantine
   */
  public record Fault(
      String kind,
      String name,
      String stage,
      long seconds,
      String evidence,
      long remaining,
      Message text,
      String action,
      Message effect,
      List<GuestEntry> guests) {
    public Impairment impairment() {
      return new Impairment(
          new Facility(ImpairmentKind.valueOf(kind.toUpperCase(Locale.ROOT)), name),
          Impairment.Stage.valueOf(stage.toUpperCase(Locale.ROOT)),
          seconds,
          evidence);
    }
  }

  /**
   * @param remedy may be empty
   */
  public record GuestEntry(String sid, Message outcome, Message remedy) {}
}
