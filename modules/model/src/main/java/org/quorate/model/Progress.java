package org.quorate.model;

/** Where an operation reports what it does; normally the log of its task. */
public interface Progress {
  /** Discards everything. */
  Progress SILENT =
      new Progress() {
        @Override
        public void line(String text) {
          // Discarded.
        }

        @Override
        public void warn(String text) {
          // Discarded.
        }
      };

  void line(String text);

  /** Reports a problem that does not stop the operation. A task then ends as "WARNINGS: n". */
  void warn(String text);
}
