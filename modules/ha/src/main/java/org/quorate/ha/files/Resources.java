package org.quorate.ha.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.Values;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * {@code ha/resources.cfg} joined with the guests' nodes.
 *
 * @param managed sections that the HA manager handles, because their guest exists
 * @param problems sections and lines that are skipped
 * @param homeless sections whose guest does not exist
 */
public record Resources(
    Map<ServiceId, ServiceConfig> managed, List<FileNotice> problems, List<FileNotice> homeless) {
  private static final int COUNT_DEFAULT = 1;

  public Resources {
    managed = Values.sorted(managed);
    problems = List.copyOf(problems);
    homeless = List.copyOf(homeless);
  }

  /**
   * Parses the file's text.
   *
   * @param homes the node that holds each guest's configuration
   */
  public static Resources read(String text, Map<ServiceId, NodeName> homes) {
    SectionConfig config = SectionConfig.parse(text);
    List<FileNotice> problems = new ArrayList<>();
    List<FileNotice> homeless = new ArrayList<>();
    config.problems().forEach(problem -> problems.add(problem.in(HaFiles.RESOURCES)));
    Map<ServiceId, ServiceConfig> managed = new HashMap<>();
    for (Section section : config.sections()) {
      try {
        ServiceId sid = new ServiceId(section.type(), section.id());
        NodeName home = homes.get(sid);
        if (home == null && Stream.of(GuestType.values()).noneMatch(type -> type.matches(sid))) {
          problems.add(
              section.notice(
                  HaFiles.RESOURCES,
                  Message.of(
                      "ha.invalid-resource-type", "{sid} is neither a VM nor a container", sid)));
        } else if (home == null) {
          homeless.add(
              section.notice(
                  HaFiles.RESOURCES,
                  Message.of("ha.guest-missing", "the guest of {sid} does not exist", sid)));
        } else {
          managed.put(sid, service(section, home));
        }
      } catch (InvalidInput bad) {
        problems.add(section.notice(HaFiles.RESOURCES, ErrorText.message(bad)));
      }
    }
    return new Resources(managed, problems, homeless);
  }

  private static ServiceConfig service(Section section, NodeName home) {
    return new ServiceConfig(
        section.get("state").map(RequestedState::parse).orElse(RequestedState.STARTED),
        home,
        section.flag("failback", true),
        section.flag("auto-rebalance", true),
        count(section, "max_restart"),
        count(section, "max_relocate"),
        section.get("group").orElse(null));
  }

  private static int count(Section section, String key) {
    String text = section.get(key).orElse(Integer.toString(COUNT_DEFAULT));
    if (!text.matches("[0-9]{1,4}")) {
      throw new InvalidInput(
          Message.of(
              "ha.negative-number",
              "'{key}' of {id} must be a non-negative number",
              key,
              section.id()));
    }
    return Integer.parseInt(text);
  }
}
