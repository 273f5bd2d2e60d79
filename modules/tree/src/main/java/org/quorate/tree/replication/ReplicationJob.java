package org.quorate.tree.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;

/**
 * A section of {@code replication.cfg}: a job that periodically replicates one guest's disks to one
 * other node.
 *
 * @param number distinguishes the jobs of a guest
 * @param source the guest's last known node; empty if unknown
 * @param bytesPerSecond the rate limit; 0 for none
 * @param removal how the job is being removed; {@link Removal#NONE} if it is not
 */
public record ReplicationJob(
    VmId guest,
    int number,
    NodeName target,
    Optional<NodeName> source,
    CalendarEvent schedule,
    long bytesPerSecond,
    boolean enabled,
    Removal removal) {
  /** The only job type: replication within the cluster. */
  public static final String TYPE = "local";

  /** The file below {@code /etc/pve}. */
  public static final String FILE = "replication.cfg";

  public static final String DEFAULT_SCHEDULE = "*/15";

  private static final Pattern ID = Pattern.compile("([1-9][0-9]{2,8})-([0-9]{1,9})");
  private static final Pattern RATE = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,9})?");
  private static final double MIB = 1 << 20;

  /** How a job is removed. */
  public enum Removal {
    NONE,
    /** The job is removed, and its replica is kept. */
    LOCAL,
    /** The replica is removed too. */
    FULL
  }

  /**
   * Reads a section.
   *
   * @throws InvalidInput naming what is wrong with it
   */
  public static ReplicationJob of(Section section) {
    Matcher id = id(section.id());
    if (!section.type().equals(TYPE)) {
      throw new InvalidInput(
          Message.of(
              "replication.job-type",
              "replication job '{id}' has type '{type}': only '{supported}' is supported",
              section.id(),
              Quoted.of(section.type()),
              TYPE));
    }
    return new ReplicationJob(
        VmId.parse(id.group(1)),
        Integer.parseInt(id.group(2)),
        section
            .get("target")
            .map(NodeName::new)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "replication.no-target",
                        "replication job '{id}' has no target",
                        section.id()))),
        section.get("source").map(NodeName::new),
        CalendarEvent.parse(section.get("schedule").orElse(DEFAULT_SCHEDULE)),
        section.get("rate").map(ReplicationJob::bytes).orElse(0L),
        !section.flag("disable", false),
        section.get("remove_job").map(ReplicationJob::removal).orElse(Removal.NONE));
  }

  /** What has no effect in this text of the file. */
  public static List<FileNotice> notices(String text) {
    return notices(
        FILE,
        SectionConfig.parse(text),
        TYPE,
        KnownOptions.of("target source schedule rate disable remove_job comment"),
        ReplicationJob::of);
  }

  /**
   * What has no effect in any file of replication jobs.
   *
   * @param parser throws {@link InvalidInput} for a job that cannot run
   */
  public static List<FileNotice> notices(
      String file,
      SectionConfig config,
      String type,
      KnownOptions options,
      Function<Section, ?> parser) {
    List<FileNotice> notices = new ArrayList<>();
    config.problems().forEach(problem -> notices.add(problem.in(file)));
    notices.addAll(options.notices(file, config, type));
    for (Section job : config.sections()) {
      try {
        var valid = parser.apply(job);
      } catch (InvalidInput invalid) {
        notices.add(
            job.notice(
                file,
                Message.of(
                    "replication.job-cannot-run",
                    "job '{id}' cannot run: {cause}",
                    Quoted.of(job.id()),
                    ErrorText.message(invalid))));
      }
    }
    return notices;
  }

  private static Matcher id(String text) {
    Matcher id = ID.matcher(text);
    if (!id.matches()) {
      throw new InvalidInput(
          Message.of(
              "replication.invalid-job-id",
              "'{value}' is not a valid replication job ID: use GUEST-NUMBER, for example 100-0",
              Quoted.of(text)));
    }
    return id;
  }

  /**
   * The guest of the job with that name.
   *
   * @throws InvalidInput when no job can have the name
   */
  public static VmId guest(String id) {
    return VmId.parse(id(id).group(1));
  }

  /** The bytes per second of the option {@code rate}. */
  public static long bytes(String rate) {
    if (!RATE.matcher(rate).matches()) {
      throw new InvalidInput(
          Message.of(
              "replication.invalid-rate",
              "rate '{rate}' is not a number in MB/s",
              Quoted.of(rate)));
    }
    return (long) (Double.parseDouble(rate) * MIB);
  }

  private static Removal removal(String word) {
    return switch (word) {
      case "local" -> Removal.LOCAL;
      case "full" -> Removal.FULL;
      default ->
          throw new InvalidInput(
              Message.of(
                  "replication.invalid-removal",
                  "remove_job '{value}': use 'local' or 'full'",
                  Quoted.of(word)));
    };
  }

  /** Its name in the file: {@code 100-0}. */
  public String id() {
    return guest + "-" + number;
  }
}
