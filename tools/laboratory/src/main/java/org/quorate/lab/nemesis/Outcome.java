package org.quorate.lab.nemesis;

import java.nio.file.Path;
import org.quorate.lab.history.Verdict;

/**
 * The result of a run.
 *
 * @param done the number of acknowledged operations
 * @param faults the number of injected faults
 * @param history the history file
 */
public record Outcome(Verdict verdict, long done, int faults, Path history) {}
