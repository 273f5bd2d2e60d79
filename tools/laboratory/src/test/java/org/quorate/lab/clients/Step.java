package org.quorate.lab.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One step of a recorded sequence: a line, and the indented lines below it. A line that begins with
 * {@code #} is a comment, and {@code ${NAME}} is a value that an earlier step has kept.
 *
 * <pre>
 * user NAME RIGHTS      creates an account with a role, or with these privileges, on / and logs in
 * token NAME RIGHTS     the same with an API token
 * through NODE          the node that receives the following requests
 * $ NODE SCRIPT         what an administrator does by hand; it must succeed
 * VERB PATH             a request, which must succeed, as must its task
 * UPLOAD NODE STORAGE CONTENT FILE
 *   &gt; a=1 'b=x y'       parameters
 *   &gt; {"a":1}           a JSON body instead
 *   &lt; EXPECTATION       see {@link Expectation}
 *   fails STATUS REGEX  the request is refused, and its status line matches
 *   task REGEX          the task's exit status, if it is not OK
 *   log REGEX           a line of the task's log
 *   keep NAME POINTER   keeps a value of the answer
 *   background          the client does not wait for the task
 *   poll                the client repeats the request until the expectations hold
 * </pre>
 *
 * @param line its number in the file
 */
record Step(int line, String head, List<String> details) {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
  private static final Pattern KEYWORD =
      Pattern.compile("(>|<|fails|task|log|keep) .+|background|poll");

  static List<Step> parse(String text) {
    List<Step> steps = new ArrayList<>();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (line.isBlank() || line.strip().startsWith("#")) {
        continue;
      }
      if (!line.startsWith(" ")) {
        steps.add(new Step(number, line, new ArrayList<>()));
      } else if (!steps.isEmpty() && KEYWORD.matcher(line.strip()).matches()) {
        steps.getLast().details().add(line.strip());
      } else {
        throw new IllegalArgumentException("line " + number + " is not understood: " + line);
      }
    }
    return steps;
  }

  /** Splits at blanks outside single quotes. */
  static List<String> words(String text) {
    return WORD.matcher(text)
        .results()
        .map(word -> word.group(1) != null ? word.group(1) : word.group(2))
        .toList();
  }

  /** What follows the keyword in each line that has it. */
  List<String> all(String keyword) {
    return details.stream()
        .filter(detail -> detail.startsWith(keyword + " "))
        .map(detail -> detail.substring(keyword.length() + 1))
        .toList();
  }

  boolean has(String keyword) {
    return details.contains(keyword);
  }
}
