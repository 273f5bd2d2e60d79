package org.quorate.api.storagemodel;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs a test method on a second copy of the product's classes, which call the {@link Hooks}. That
 * needs no agent, and other tests in the same JVM keep the original classes.
 */
final class Instrumented implements InvocationInterceptor {
  private static final String NAME = "instrumented";
  private static final ClassLoader LOADER = new Loader();

  /** Whether the caller is part of such a test. */
  static boolean isActive() {
    return NAME.equals(Instrumented.class.getClassLoader().getName());
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> original, ReflectiveInvocationContext<Method> call, ExtensionContext context)
      throws Throwable {
    original.skip();
    Class<?> test = LOADER.loadClass(call.getTargetClass().getName());
    Constructor<?> constructor = test.getDeclaredConstructor();
    Method method = test.getDeclaredMethod(call.getExecutable().getName());
    constructor.setAccessible(true);
    method.setAccessible(true);
    try {
      method.invoke(constructor.newInstance());
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }

  private static final class Loader extends ClassLoader {
    Loader() {
      super(NAME, Instrumented.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith("org.quorate.") || name.startsWith("org.quorate.testing.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      try (InputStream in =
          Instrumented.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        boolean test = name.startsWith(Instrumented.class.getPackageName());
        byte[] bytes = test ? in.readAllBytes() : CallSites.rewrite(in.readAllBytes());
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException unreadable) {
        throw new ClassNotFoundException(name, unreadable);
      }
    }
  }
}
