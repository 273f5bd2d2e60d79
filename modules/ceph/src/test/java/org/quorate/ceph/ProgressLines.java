package org.quorate.ceph;

import java.util.function.Consumer;
import org.quorate.model.Progress;

/** Passes the lines and warnings of an operation to a test. */
record ProgressLines(Consumer<String> lines) implements Progress {
  @Override
  public void line(String text) {
    lines.accept(text);
  }

  @Override
  public void warn(String text) {
    lines.accept(text);
  }
}
