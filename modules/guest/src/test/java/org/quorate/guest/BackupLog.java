package org.quorate.guest;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.quorate.model.Progress;

/** Records the task log of a backup or restore. */
public class BackupLog implements Progress {
  public final List<String> lines = new CopyOnWriteArrayList<>();
  public final List<String> warnings = new CopyOnWriteArrayList<>();

  @Override
  public void line(String text) {
    lines.add(text);
  }

  @Override
  public void warn(String text) {
    warnings.add(text);
  }
}
