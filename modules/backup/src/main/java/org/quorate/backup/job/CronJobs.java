package org.quorate.backup.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;

/**
 * The backup jobs of {@code vzdump.cron}, a system crontab (crontab(5)), as sections like those of
 * {@code jobs.cfg}. Only plain vzdump commands are understood; nothing is passed to a shell.
 *
 * @param jobs each named after its line, {@code vzdump-cron-3}
 * @param notices one for each line that does not run
 */
record CronJobs(List<Section> jobs, List<FileNotice> notices) {
  static final String FILE = "vzdump.cron";

  private static final String ID = "vzdump-cron-";
  private static final List<String> DAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
  private static final Pattern NAME = Pattern.compile("[a-z]+");

  /** Only a range can have a step. */
  private static final Pattern STEPPED = Pattern.compile("(\\*|\\w+-\\w+)/([1-7])");

  /** Five for the time, the user, and the command. */
  private static final int FIELDS = 7;

  private static final Pattern SKIPPED = Pattern.compile("|#.*|(PATH|SHELL)\\s*=.*");
  private static final Pattern VARIABLE = Pattern.compile("(\\w+)\\s*=.*");
  private static final Map<String, String> NICKNAMES =
      Map.of(
          "@hourly", "0 * * * *",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@weekly", "0 0 * * 0",
          "@monthly", "0 0 1 * *",
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *");

  /** The options whose value may be left out, also before a guest's ID. */
  private static final Set<String> SWITCHES =
      Set.of("all", "protected", "quiet", "remove", "stdexcludes");

  private static final Pattern DISCARDED_OUTPUT =
      Pattern.compile("(\\s+([12&]?> ?/dev/null|2>&1)){1,3}$");

  /** A part of a shell word: quoted, escaped, or free of characters that a shell interprets. */
  private static final Pattern PART =
      Pattern.compile("'([^']*)'|\"([^\"$`\\\\]*)\"|\\\\(.)|([^\\s'\"\\\\$`;&|<>()]+)");

  static CronJobs parse(String text) {
    List<Section> jobs = new ArrayList<>();
    List<FileNotice> notices = new ArrayList<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int number = 1; number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      try {
        if (SKIPPED.matcher(line).matches()) {
          continue;
        }
        Matcher variable = VARIABLE.matcher(line);
        if (variable.matches()) {
          String name = Quoted.of(variable.group(1));
          notices.add(
              new FileNotice(
                  FILE,
                  number,
                  Message.of(
                      "backup.cron.variable",
                      "variable '{name}' has no effect: cron does not run these jobs",
                      name)));
        } else {
          String[] first = line.split("\\s", 2);
          first[0] = NICKNAMES.getOrDefault(first[0], first[0]);
          jobs.add(job(ID + number, String.join(" ", first)));
        }
      } catch (InvalidInput unusable) {
        notices.add(
            new FileNotice(
                FILE,
                number,
                Message.of(
                    "backup.cron.ignored",
                    "this line is ignored: {cause}. Replace it with a job: pvesh create /cluster/backup",
                    ErrorText.message(unusable))));
      }
    }
    return new CronJobs(jobs, notices);
  }

  /** A job that was moved to {@code jobs.cfg} keeps its ID, and a later line may get its number. */
  CronJobs apartFrom(List<Section> configured) {
    Set<String> taken = configured.stream().map(Section::id).collect(Collectors.toSet());
    List<Section> renamed = new ArrayList<>();
    for (Section job : jobs) {
      String id = job.id();
      for (int count = 2; taken.contains(id); count++) {
        id = job.id() + "-" + count;
      }
      Section copy = Section.of(job.type(), id);
      for (String key : job.properties().keySet()) {
        copy = copy.withAll(key, job.all(key));
      }
      renamed.add(copy);
    }
    return new CronJobs(renamed, notices);
  }

  /** The line of one of {@link #jobs}. */
  static int line(Section job) {
    return Integer.parseInt(job.id().substring(ID.length()).replaceFirst("-.*", ""));
  }

  /** Whether the job's line in this text still is that job. */
  static boolean has(String text, Section job) {
    return parse(text).jobs().stream()
        .anyMatch(now -> line(now) == line(job) && now.properties().equals(job.properties()));
  }

  /**
   * The text with the line of a job turned into a comment, so that the other jobs keep their IDs.
   *
   * @throws Refused if the line is no longer that job
   */
  static String without(String text, Section job, String remark) {
    int number = line(job);
    if (!has(text, job)) {
      throw new Refused(
          Message.of(
              "backup.cron.changed",
              "cannot change job '{id}': {file} was changed meanwhile. Try again",
              job.id(),
              FILE));
    }
    List<String> lines = new ArrayList<>(text.lines().toList());
    lines.set(number - 1, "# " + remark + ": " + lines.get(number - 1));
    return String.join("\n", lines) + "\n";
  }

  private static Section job(String id, String line) {
    // cron removes the backslash before the shell sees the command, so also inside quotes.
    String unescaped = line.replace("\\%", "%");
    String[] fields = DISCARDED_OUTPUT.matcher(unescaped).replaceFirst("").split("\\s+", FIELDS);
    List<String> command = fields.length == FIELDS ? words(fields[FIELDS - 1]) : List.of();
    if (command.isEmpty()
        || !fields[FIELDS - 2].equals("root")
        || !command.getFirst().matches("(/usr/s?bin/)?vzdump")) {
      throw new InvalidInput(
          Message.of(
              "backup.cron.syntax",
              "expected 'MINUTE HOUR DAY MONTH WEEKDAY root vzdump OPTIONS'"));
    }
    return withOptions(Section.of(BackupJobs.TYPE, id), command.subList(1, command.size()))
        .with("schedule", schedule(fields));
  }

  private static Section withOptions(Section empty, List<String> arguments) {
    Section job = empty;
    for (int i = 0; i < arguments.size(); i++) {
      String word = arguments.get(i);
      String key = "vmid";
      String value = word;
      if (word.startsWith("-")) {
        String[] option = word.replaceFirst("^--?", "").split("=", 2);
        boolean valueFollows = i + 1 < arguments.size() && !arguments.get(i + 1).startsWith("-");
        key = option[0];
        if (valueFollows && SWITCHES.contains(key)) {
          valueFollows = Flag.parse(arguments.get(i + 1)).isPresent();
        }
        value = option.length == 2 ? option[1] : valueFollows ? arguments.get(++i) : "1";
      }
      if (List.of("vmid", "exclude", "mailto").contains(key) && job.get(key).isPresent()) {
        value = job.get(key).orElseThrow() + "," + value;
      }
      if (key.equals(BackupRequest.EXCLUDE_PATH) && !value.isBlank()) {
        job = job.withAll(key, Stream.concat(job.all(key).stream(), Stream.of(value)).toList());
      } else if (!value.isBlank()) {
        job = job.with(key, value);
      }
    }
    return job;
  }

  private static List<String> words(String command) {
    List<String> words = new ArrayList<>();
    Matcher part = PART.matcher(command);
    boolean newWord = true;
    int at = 0;
    while (at < command.length() && !(newWord && command.charAt(at) == '#')) {
      if (Character.isWhitespace(command.charAt(at))) {
        newWord = true;
        at++;
      } else if (part.region(at, command.length()).lookingAt()) {
        StringBuilder word = new StringBuilder(newWord ? "" : words.removeLast());
        for (int group = 1; group <= part.groupCount(); group++) {
          word.append(part.group(group) == null ? "" : part.group(group));
        }
        words.add(word.toString());
        newWord = false;
        at = part.end();
      } else {
        throw new InvalidInput(
            Message.of(
                "backup.cron.needs-shell",
                "'{text}' needs a shell, and vzdump.cron lines are run without one",
                Quoted.of(command.substring(at))));
      }
    }
    return words;
  }

  private static String schedule(String[] fields) {
    String day = fields[2];
    String weekday = fields[4];
    if (!day.startsWith("*") && !weekday.startsWith("*")) {
      throw new InvalidInput(
          Message.of(
              "backup.cron.days-and-weekdays",
              "a schedule with both days of the month and weekdays is not supported"));
    }
    String schedule =
        (weekday.equals("*") ? "" : weekdays(weekday) + " ")
            + ((day + fields[3]).equals("**")
                ? ""
                : "*-" + range(months(fields[3])) + "-" + range(day) + " ")
            + range(fields[1])
            + ":"
            + (fields[0].matches("[0-9]") ? "0" : "")
            + range(fields[0]);
    var valid = CalendarEvent.parse(schedule);
    return schedule;
  }

  private static String range(String field) {
    return field.replace("-", "..");
  }

  /** Replaces the names of months with their numbers. */
  private static String months(String field) {
    return NAME.matcher(field.toLowerCase(Locale.ROOT))
        .replaceAll(name -> {
          int month = MONTHS.indexOf(name.group());
          if (month < 0) {
            throw new InvalidInput(
                Message.of(
                    "backup.cron.month", "'{value}' is not a month", Quoted.of(name.group())));
          }
          return Integer.toString(month + 1);
        });
  }

  private static String weekdays(String field) {
    Set<Integer> days = new TreeSet<>();
    for (String part : field.toLowerCase(Locale.ROOT).split(",", -1)) {
      Matcher stepped = STEPPED.matcher(part);
      boolean hasStep = stepped.matches();
      int step = hasStep ? Integer.parseInt(stepped.group(2)) : 1;
      String[] ends = (hasStep ? stepped.group(1).replace("*", "0-7") : part).split("-", 2);
      int first = weekday(ends[0]);
      int last = weekday(ends[ends.length - 1]);
      for (int day = first; day <= (last < first ? last + DAYS.size() : last); day += step) {
        days.add(day % DAYS.size());
      }
    }
    return days.stream().map(DAYS::get).collect(Collectors.joining(","));
  }

  /** Both 0 and 7 are Sunday. */
  private static int weekday(String word) {
    int day = word.matches("[0-7]") ? Integer.parseInt(word) : DAYS.indexOf(word);
    if (day < 0) {
      throw new InvalidInput(
          Message.of("backup.cron.weekday", "'{value}' is not a weekday", Quoted.of(word)));
    }
    return day;
  }
}
