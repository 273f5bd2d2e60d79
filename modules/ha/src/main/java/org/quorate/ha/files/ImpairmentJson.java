package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.Impairment.Stage;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.model.InvalidInput;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An {@link ImpairmentReport} as a status value. Releases up to 0.3.0 read and write only its field
 * {@code away}, the seconds for which each storage has been unreachable.
 */
public final class ImpairmentJson {
  /** The status value's name. */
  public static final String KEY = "quorate-ha-storages";

  /** A status value holds 32 KiB; the rest is for the field names. */
  private static final int BYTES_MAX = 31_000;

  private static final int TEXT_MAX = 300;

  /** Several rounds read each report many times. */
  private static final ParseCache<String, Optional<ImpairmentReport>> PARSED = new ParseCache<>(16);

  private ImpairmentJson() {}

  /** Reads a node's value, which may be damaged or of another version. */
  public static Optional<ImpairmentReport> parse(byte[] value) {
    return PARSED.of(new String(value, StandardCharsets.UTF_8), ImpairmentJson::parseText);
  }

  private static Optional<ImpairmentReport> parseText(String value) {
    try {
      JsonNode json = Json.parse(value, KEY);
      if (json.path("impaired").isObject()) {
        return Optional.of(report(json));
      }
      return Optional.of(json.path("away"))
          .filter(JsonNode::isObject)
          .map(ImpairmentJson::ofStorages);
    } catch (InvalidInput | JacksonException damaged) {
      return Optional.empty();
    }
  }

  private static ImpairmentReport report(JsonNode json) {
    List<Impairment> impairments = new ArrayList<>();
    Set<Facility> working = new HashSet<>();
    for (ImpairmentKind kind : ImpairmentKind.values()) {
      json.path("working")
          .path(kind.text())
          .forEach(name -> working.add(new Facility(kind, line(name))));
      for (JsonNode row : json.path("impaired").path(kind.text())) {
        Stage stage =
            Stream.of(Stage.values())
                .filter(one -> one.text().equals(line(row.path(1))))
                .findFirst()
                .orElse(Stage.SUSPECTED);
        impairments.add(
            new Impairment(
                new Facility(kind, line(row.path(0))),
                stage,
                Math.max(0, row.path(2).asLong(0)),
                line(row.path(3))));
      }
    }
    List<SensorNote> notes = new ArrayList<>();
    for (SensorNote.Kind kind : SensorNote.Kind.values()) {
      json.path(field(kind)).forEach(text -> notes.add(new SensorNote(kind, line(text))));
    }
    return new ImpairmentReport(
        impairments,
        working,
        Json.truth(json, "reloading"),
        notes,
        false,
        Json.truth(json, "starting"));
  }

  private static ImpairmentReport ofStorages(JsonNode away) {
    List<Impairment> impairments = new ArrayList<>();
    for (Map.Entry<String, JsonNode> one : away.properties()) {
      long seconds = Math.max(0, one.getValue().asLong(0));
      boolean confirmed =
          seconds >= ImpairmentSettings.REPORT_ONLY.graceSeconds(ImpairmentKind.STORAGE);
      impairments.add(
          new Impairment(
              Facility.storage(line(one.getKey())),
              confirmed ? Stage.CONFIRMED : Stage.SUSPECTED,
              seconds,
              ""));
    }
    return new ImpairmentReport(impairments, Set.of(), false, List.of(), true, false);
  }

  private static String line(JsonNode text) {
    return line(text.asString(""));
  }

  private static String line(String text) {
    StringBuilder line = new StringBuilder();
    text.codePoints()
        .limit(TEXT_MAX)
        .forEach(point -> line.appendCodePoint(Character.isISOControl(point) ? ' ' : point));
    return line.toString();
  }

  /**
   * The text to publish. One that is too long loses its evidence first, and then entries; a
   * facility that is left out is unknown, which moves no guest.
   *
   * @param sentMs makes the text differ from earlier ones, so that readers notice a new report
   */
  public static String text(ImpairmentReport report, long sentMs) {
    int entries = report.impairments().size() + report.working().size();
    String text = text(report, sentMs, entries, true);
    while (text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      text = text(report, sentMs, entries, false);
      entries = entries * 3 / 4;
    }
    return text;
  }

  public static String text(ImpairmentReport report) {
    return text(report, 0);
  }

  private static String text(ImpairmentReport report, long sentMs, int entries, boolean verbose) {
    ObjectNode json = Json.object();
    ObjectNode impaired = json.putObject("impaired");
    ObjectNode working = json.putObject("working");
    ObjectNode away = Json.object();
    for (Impairment one : report.impairments().stream().limit(entries).toList()) {
      impaired
          .withArrayProperty(one.kind().text())
          .addArray()
          .add(one.facility().name())
          .add(one.stage().text())
          .add(one.seconds())
          .add(verbose ? line(one.detail()) : "");
      if (one.kind() == ImpairmentKind.STORAGE && one.isActive()) {
        away.put(one.facility().name(), one.seconds());
      }
    }
    report.working().stream()
        .sorted()
        .limit(Math.max(0, entries - report.impairments().size()))
        .forEach(one -> working.withArrayProperty(one.kind().text()).add(one.name()));
    if (!away.isEmpty() || working.has(ImpairmentKind.STORAGE.text())) {
      json.set("away", away); // an empty one says that all storages are reachable
    }
    json.put("reloading", report.reloading() ? 1 : 0);
    json.put("starting", report.starting() ? 1 : 0);
    json.put("sent", sentMs);
    if (verbose) {
      report
          .notes()
          .forEach(note -> json.withArrayProperty(field(note.kind())).add(line(note.text())));
    }
    return json.toString();
  }

  private static String field(SensorNote.Kind kind) {
    return switch (kind) {
      case UNMONITORED -> "notes";
      case WORN_OUT -> "worn";
      case BLOCKED_GUESTS -> "blocked";
    };
  }
}
