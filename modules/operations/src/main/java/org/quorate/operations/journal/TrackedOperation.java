package org.quorate.operations.journal;

/** The result of {@link Journal#track}. Closing it removes the record, whatever the outcome. */
@FunctionalInterface
public interface TrackedOperation extends AutoCloseable {
  @Override
  void close();
}
