package org.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The two kernels together run each case exactly once. Each test is its own sample. */
class ZfsCasesTest {
  private ExtensionContext own;

  @RegisterExtension final BeforeEachCallback keepsContext = context -> own = context;

  private static boolean runs(ExtensionContext context, boolean hasZfs) {
    Object configured =
        Proxy.newProxyInstance(
            ZfsCasesTest.class.getClassLoader(),
            new Class<?>[] {ExtensionContext.class},
            (_, method, arguments) ->
                method.getName().equals("getConfigurationParameter")
                    ? Optional.of(Boolean.toString(hasZfs))
                    : method.invoke(context, arguments));
    return !new ZfsCases().evaluateExecutionCondition((ExtensionContext) configured).isDisabled();
  }

  private void assertRunsOnlyWhere(boolean hasZfs) {
    assertThat(runs(own, hasZfs)).isTrue();
    assertThat(runs(own, !hasZfs)).isFalse();
    ExtensionContext parent = own.getParent().orElseThrow();
    assertThat(runs(parent, !hasZfs)).as("its class or template").isTrue();
  }

  @Test
  void anOrdinaryCaseRunsWithTheFasterKernel() {
    assertRunsOnlyWhere(false);
  }

  @Test
  void aCaseThatNamesZfsNeedsIt() {
    assertRunsOnlyWhere(true);
  }

  @Test
  @NeedsZfs
  void soDoesAMarkedCase() {
    assertRunsOnlyWhere(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lvm", "zfs"})
  void eachArgumentIsACase(String storage) {
    assertRunsOnlyWhere(storage.equals("zfs"));
  }
}
