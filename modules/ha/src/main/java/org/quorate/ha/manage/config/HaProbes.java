package org.quorate.ha.manage.config;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.manage.live.ProbeResults;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.OptionValue;
import org.quorate.tree.TextDigest;

/** Lets administrators read and edit {@code ha/quorate-probes.cfg}, and shows the probe results. */
public final class HaProbes {
  private final HaResources resources;
  private final ClusterView cluster;

  public HaProbes(HaResources resources, ClusterView cluster) {
    this.resources = resources;
    this.cluster = cluster;
  }

  /**
   * @param mask hides what the caller may not see of a probe's URL
   */
  public List<HaProbeConfig> list(UnaryOperator<String> mask) throws IOException {
    ProbesFile file = resources.files().probes();
    Map<String, ProbeResults.Observation> seen = seen();
    String digest = TextDigest.of(file.text());
    List<HaProbeConfig> rows = new ArrayList<>();
    for (Section section : file.sections()) {
      rows.add(row(mask, section, file, digest, seen));
    }
    return rows;
  }

  public HaProbeConfig one(UnaryOperator<String> mask, ServiceId sid) throws IOException {
    ProbesFile file = resources.files().probes();
    return row(mask, find(file, sid), file, TextDigest.of(file.text()), seen());
  }

  /** By the ID of the service's section. */
  private Map<String, ProbeResults.Observation> seen() {
    Map<String, ProbeResults.Observation> seen = new HashMap<>();
    ProbeResults.seen(cluster).forEach((sid, result) -> seen.put(sid.toString(), result));
    return seen;
  }

  private static HaProbeConfig row(
      UnaryOperator<String> mask,
      Section section,
      ProbesFile file,
      String digest,
      Map<String, ProbeResults.Observation> seen) {
    Map<String, OptionValue> settings = new LinkedHashMap<>();
    section
        .properties()
        .forEach((key, value) ->
            settings.put(
                key,
                OptionValue.of(
                    value.matches("[0-9]{1,9}") ? Integer.valueOf(value) : mask.apply(value))));
    settings.keySet().removeAll(Set.of("sid", "type", "problem", "node", "health", "digest"));
    ProbeResults.Observation result = seen.get(section.id());
    return new HaProbeConfig(
        section.id(),
        section.type(),
        settings,
        file.problem(section.id()).orElse(null),
        result == null ? null : result.node(),
        result == null ? null : result.guest().sentence(Instant.now().getEpochSecond()),
        digest);
  }

  public void add(ServiceId sid, Map<String, String> properties) {
    resources
        .edits()
        .probes(
            Optional.empty(),
            file -> {
              if (file.section(sid).isPresent()) {
                throw new Refused(
                    Message.of(
                        "probe.exists",
                        "'{sid}' already has a probe: use 'ha-manager probe set {sid}'",
                        sid));
              }
              resources.refuseUnmanaged(sid);
              return with(file, sid, properties, List.of());
            });
  }

  public void change(
      ServiceId sid, Map<String, String> properties, List<String> delete, Optional<String> digest) {
    resources
        .edits()
        .probes(
            digest,
            file -> {
              Section section = find(file, sid);
              if (properties.isEmpty() && delete.isEmpty()) {
                throw new Refused(
                    Message.of(
                        "probe.no-change", "nothing to change: specify a setting or 'delete'"));
              }
              for (String key : delete) {
                if (section.get(key).isEmpty() && !ProbesFile.OPTIONAL.contains(key)) {
                  throw Refused.parameter(
                      "delete",
                      Message.of(
                          "probe.not-deletable",
                          "'{key}' cannot be deleted; valid settings: {valid}",
                          key,
                          ProbesFile.OPTIONAL));
                }
              }
              return with(file, sid, properties, delete);
            });
  }

  private static ProbesFile with(
      ProbesFile file, ServiceId sid, Map<String, String> properties, List<String> delete) {
    try {
      if (GuestType.CONTAINER.matches(sid) && properties.containsKey("check")) {
        refuseAgent("check", Probe.parse(properties.get("check")), sid);
      }
      return file.with(sid, properties, delete);
    } catch (InvalidInput bad) {
      throw new Refused(ErrorText.message(bad));
    }
  }

  static void refuseAgent(String parameter, Probe probe, ServiceId guest) {
    if (probe instanceof Probe.Agent && GuestType.CONTAINER.matches(guest)) {
      throw Refused.parameter(
          parameter,
          Message.of(
              "probe.container-without-agent",
              "'{guest}' is a container, which has no guest agent: use a TCP or HTTP probe",
              guest));
    }
  }

  public void remove(ServiceId sid) {
    resources
        .edits()
        .probes(
            Optional.empty(),
            file -> {
              var unused = find(file, sid);
              return file.without(sid);
            });
  }

  private static Section find(ProbesFile file, ServiceId sid) {
    return file.section(sid)
        .orElseThrow(() ->
            Refused.missing(
                Message.of(
                    "probe.unknown",
                    "probe '{sid}' does not exist: the guest has no probe. Add one with 'ha-manager probe add {sid}'",
                    sid)));
  }
}
