package org.quorate.testing.runner;

import java.util.List;

/**
 * One process: a script, or some classes of one step and module.
 *
 * @param seconds its expected wall time
 * @param load its expected use of processors
 * @param measured whether those figures come from earlier runs
 */
record Job(List<Unit> units, Standing standing, double seconds, double load, boolean measured) {
  Unit first() {
    return units.getFirst();
  }

  Kind kind() {
    return first().suite().kind();
  }

  /** After this long without a result, it hangs. */
  double secondsMax() {
    return measured ? Math.max(4 * seconds, seconds + 900) : Math.max(4 * seconds, 3600);
  }

  /**
   * Whether the other job could miss its deadlines beside this one. Each of a lab's cluster daemons
   * has at least nine times the weight of a whole job, so the start of a lab leaves another job
   * less than a twentieth of a processor for several seconds.
   */
  boolean starves(Job other) {
    return kind() == Kind.LAB && (other.kind() == Kind.HOST || other.kind() == Kind.MACHINE);
  }

  /** Whether the two would use the same names, ports or files. */
  boolean conflictsWith(Job other) {
    if (kind() == Kind.ALONE || other.kind() == Kind.ALONE) {
      return true;
    }
    if (units.stream()
        .flatMap(unit -> unit.source().stream())
        .anyMatch(source ->
            other.units.stream().anyMatch(its -> its.source().orElse("").equals(source)))) {
      return true;
    }
    // The labs of classes have namespaces of their own.
    return kind() == other.kind()
        && (kind() == Kind.HOST
            || kind() == Kind.LAB && first().isScript() && other.first().isScript());
  }
}
