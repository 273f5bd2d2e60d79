package org.quorate.bench.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.IntStream;
import org.quorate.lab.posix.FileCalls;

/**
 * Runs inside a node and reads files of {@link #BYTES} bytes. Arguments: a name for messages, and
 * the files' path without their number. It prints one {@link Measure} for each {@link Round} on its
 * standard input, so that the rounds of two nodes can alternate in warm JVMs.
 */
public final class ReadProgram {
  public static final int BYTES = NodeProgram.BYTES;

  /**
   * @param files how many files the readers read in turn
   * @param toEnd whether a second read(2) finds the end of the file, as in most programs
   */
  public record Round(int files, int readers, boolean toEnd, long millis) {
    /** One line for the program. */
    public String line() {
      return files + " " + readers + " " + toEnd + " " + millis;
    }

    private static Round parse(String line) {
      String[] words = line.split(" ", -1);
      return new Round(
          Integer.parseInt(words[0]),
          Integer.parseInt(words[1]),
          Boolean.parseBoolean(words[2]),
          Long.parseLong(words[3]));
    }
  }

  private ReadProgram() {}

  @SuppressWarnings("SystemOut") // the parent process reads this
  public static void main(String[] arguments) throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Round round = Round.parse(line);
      String[] paths =
          IntStream.range(0, round.files()).mapToObj(i -> arguments[1] + i).toArray(String[]::new);
      Duration duration = Duration.ofMillis(round.millis());
      Load.Result result =
          Load.run("read", round.readers(), duration, reader -> reading(round, paths, reader));
      System.out.println(result.measure().line());
    }
  }

  private static Load.Operation reading(Round round, String[] paths, int reader) {
    FileCalls calls = new FileCalls();
    int first = reader * paths.length / round.readers();
    return new Load.Operation() {
      @Override
      public boolean run(int index) {
        int fd = calls.open(paths[(first + index) % paths.length], FileCalls.O_RDONLY);
        if (fd < 0) {
          return false;
        }
        boolean whole =
            calls.read(fd, BYTES) == BYTES && (!round.toEnd() || calls.read(fd, BYTES) == 0);
        return calls.close(fd) == 0 && whole;
      }

      @Override
      public void close() {
        calls.close();
      }
    };
  }
}
