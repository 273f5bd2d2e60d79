package org.quorate.testing.property;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.quorate.testing.Seeds;

/** Replaces Jupiter's single call of a {@link Property} method by a {@link PropertyRun}. */
final class PropertyExtension implements ParameterResolver, InvocationInterceptor {
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.isAnnotated(ForAll.class);
  }

  /** The type's default value, as a placeholder for the call that is skipped. */
  @Override
  public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return Array.get(Array.newInstance(parameter.getParameter().getType(), 1), 0);
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context) {
    invocation.skip();
    Method method = call.getExecutable();
    Property property = Objects.requireNonNull(method.getAnnotation(Property.class));
    int tries =
        Seeds.repetitions(property.tries(), Math.max(property.tries(), property.soakTries()));
    new PropertyRun(context.getRequiredTestInstance(), method, Seeds.ofRun()).check(tries);
  }
}
