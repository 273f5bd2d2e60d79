package org.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The part of {@code ./check} that knows units and verdicts. That script checks the user's options,
 * and calls this in the checkout's root:
 *
 * <pre>
 * status
 * list [SUITE...]
 * changed COMMIT                              prints the names of the suites
 * adopt FILE                                  takes over the verdicts of a bare system
 * run REPORTS SECONDS WHOLE RECORD SUITE...   SECONDS: 0 for no limit; RECORD: yes or no;
 *                                             WHOLE: the suites whose current units run too
 * </pre>
 */
public final class Runner {
  /** The exit code of {@code run} if the budget was too small for some units. */
  private static final int INCOMPLETE = 4;

  private final WorkTree tree = new WorkTree(Path.of("").toAbsolutePath());
  private final Catalog catalog = Catalog.read(tree);
  private final Verdicts verdicts = Verdicts.read(tree.root().resolve(Verdicts.FILE));

  private Runner() throws IOException {}

  public static void main(String[] arguments) throws InterruptedException {
    try {
      System.exit(
          new Runner().execute(arguments[0], List.of(arguments).subList(1, arguments.length)));
    } catch (IOException failed) {
      System.err.println("check: " + failed);
      System.exit(1);
    }
  }

  private int execute(String command, List<String> arguments)
      throws IOException, InterruptedException {
    switch (command) {
      case "status" -> {
        return new Tables(catalog, verdicts).printStatus(new Inputs(tree)) ? 0 : 1;
      }
      case "list" -> new Tables(catalog, verdicts).printList(arguments);
      case "changed" ->
          new ChangedSuites(catalog, new TestSources(tree, tree.files()))
              .after(tree.changedSince(arguments.getFirst()))
              .forEach(System.out::println);
      case "adopt" -> {
        Verdicts.read(Path.of(arguments.getFirst())).all().forEach(verdicts::keepLater);
        verdicts.write(tree.root(), catalog);
      }
      case "run" -> {
        return run(arguments);
      }
      default -> throw new IllegalArgumentException(command);
    }
    return 0;
  }

  private int run(List<String> arguments) throws IOException, InterruptedException {
    // Its jobs must not outlive a ./check that was killed.
    ProcessHandle.current()
        .parent()
        .ifPresent(check -> Thread.ofPlatform().daemon().start(() -> exitWith(check)));
    long seconds = Long.parseLong(arguments.get(1));
    List<String> whole = List.of(arguments.get(2).split(" "));
    boolean records = arguments.get(3).equals("yes");
    List<Unit> selected = catalog.unitsOf(arguments.subList(4, arguments.size()));
    Inputs inputs = new Inputs(tree);
    Function<Unit, Standing> standing = unit -> verdicts.standing(unit, inputs);
    List<Unit> units =
        selected.stream()
            .filter(unit ->
                whole.contains(unit.suite().name()) || standing.apply(unit) != Standing.CURRENT)
            .toList();
    if (units.size() < selected.size()) {
      System.out.printf(
          "%d of %d classes and scripts have passed with the same inputs.%n",
          selected.size() - units.size(), selected.size());
    }
    Recorder recorder = new Recorder(tree, catalog, inputs, verdicts, records);
    List<Unit> left =
        new Session(
                tree.root(),
                tree.root().resolve(arguments.get(0)),
                new Schedule(Runtime.getRuntime().availableProcessors()),
                recorder,
                seconds == 0 ? Double.POSITIVE_INFINITY : seconds)
            .run(new Plan(units, verdicts, standing));
    recorder.refusal().ifPresent(System.out::println);
    if (!left.isEmpty()) {
      System.out.printf(
          "%d classes and scripts did not fit into the budget, the first being %s.%n",
          left.size(), left.getFirst().key());
    }
    return left.isEmpty() ? 0 : INCOMPLETE;
  }

  private static void exitWith(ProcessHandle check) {
    check.onExit().join();
    System.exit(1);
  }
}
