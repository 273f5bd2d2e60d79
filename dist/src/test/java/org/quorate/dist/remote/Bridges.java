package org.quorate.dist.remote;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Bridges for all tests of a class, as a static {@code @RegisterExtension}. They are removed
 * afterwards, because the next class may run in the same network namespace.
 */
record Bridges(List<String> names) implements BeforeAllCallback, AfterAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
    for (String name : names) {
      ObservedGuest.program("ip", "link", "add", name, "up", "type", "bridge");
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException, InterruptedException {
    for (String name : names) {
      ObservedGuest.program("ip", "link", "delete", name);
    }
  }
}
