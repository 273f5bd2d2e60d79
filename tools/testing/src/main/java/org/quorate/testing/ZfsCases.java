package org.quorate.testing;

import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.quorate.testing.report.Counts;

/**
 * Divides test classes between two runs of {@code bin/test-storages}: an emulated machine runs the
 * cases that need ZFS, and User-mode Linux, which is faster but has no ZFS, all others. A case
 * needs ZFS if its name or its arguments say so, or with {@link NeedsZfs}. JUnit finds this class
 * as a service.
 */
public final class ZfsCases implements ExecutionCondition {
  /** Whether this run is the one with ZFS; without it, all cases run. */
  static final String PARAMETER = "quorate.test.zfs";

  private static final Set<String> CASES = Set.of("method", "test-template-invocation");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    String hasZfs = context.getConfigurationParameter(PARAMETER).orElse(null);
    if (Boolean.parseBoolean(hasZfs)
        && context
            .getTestClass()
            .filter(type -> type.isAnnotationPresent(WithoutZfs.class))
            .isPresent()) {
      return ConditionEvaluationResult.disabled(Counts.ELSEWHERE);
    }
    if (hasZfs == null || !isCase(context)) {
      return ConditionEvaluationResult.enabled("");
    }
    boolean needsZfs =
        context.getDisplayName().toLowerCase(Locale.ROOT).contains("zfs")
            || context.getRequiredTestMethod().isAnnotationPresent(NeedsZfs.class);
    return needsZfs == Boolean.parseBoolean(hasZfs)
        ? ConditionEvaluationResult.enabled("")
        : ConditionEvaluationResult.disabled(Counts.ELSEWHERE);
  }

  /** The text of a {@code storage.cfg}, with its ZFS storages disabled in the run without ZFS. */
  public static String usable(String storages) {
    return hasZfs() ? storages : storages.replaceAll("(?m)^zfspool: .*\n", "$0\tdisable 1\n");
  }

  public static boolean hasZfs() {
    return !"false".equals(System.getProperty(PARAMETER));
  }

  /** Not a class, and not a parameterized test as a whole. */
  private static boolean isCase(ExtensionContext context) {
    String id = context.getUniqueId();
    String last = id.substring(id.lastIndexOf("/[") + 2);
    return CASES.contains(last.substring(0, Math.max(0, last.indexOf(':'))));
  }
}
