package org.quorate.metrics.prometheus;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Collects samples and writes them in the Prometheus text format 0.0.4. The text of a large cluster
 * has ten megabytes, so it is rendered only while it is written.
 */
public final class Exposition {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final String GAUGE = "gauge";
  private static final String COUNTER = "counter";

  private interface Samples {
    void write(SampleWriter out) throws IOException;
  }

  private record Family(String type, String help, List<Samples> samples) {}

  /** The format wants the lines of each family together. */
  private final Map<String, Family> families = new LinkedHashMap<>();

  /** A value of each row of a {@link Table}; a row with null has no sample. */
  @FunctionalInterface
  public interface Column<T> {
    @Nullable Number of(T row);
  }

  /**
   * Adds a sample of a gauge.
   *
   * @param labels alternating names and values
   */
  public void gauge(String name, String help, Number value, Object... labels) {
    add(name, GAUGE, help, sample(value, List.of(labels)));
  }

  /** As {@link #gauge}, for a value that only grows until its source restarts. */
  public void counter(String name, String help, Number value, Object... labels) {
    add(name, COUNTER, help, sample(value, List.of(labels)));
  }

  private static Samples sample(Number value, List<?> labels) {
    return labels.isEmpty()
        ? out -> out.sample(value)
        : out ->
            out.sample(
                SampleWriter.start(labels.get(0), labels.get(1)),
                SampleWriter.end(value, labels.subList(2, labels.size())));
  }

  private void add(String name, String type, String help, Samples samples) {
    families
        .computeIfAbsent(name, _ -> new Family(type, help, new ArrayList<>()))
        .samples()
        .add(samples);
  }

  /** For immutable rows, whose samples have the label {@code id}. */
  public <T> Table<T> table(List<T> rows, Function<T, String> id) {
    return new Table<>(rows, id);
  }

  /** Adds one sample for each of its rows. */
  public final class Table<T> {
    private final List<T> rows;
    private final byte[][] ids;

    private Table(List<T> rows, Function<T, String> id) {
      this.rows = List.copyOf(rows);
      this.ids =
          rows.stream().map(row -> SampleWriter.start("id", id.apply(row))).toArray(byte[][]::new);
    }

    public void gauge(String name, String help, Column<T> value) {
      add(name, GAUGE, help, samples(value));
    }

    /** With further labels, as alternating names and values. */
    public void gauge(
        String name, String help, ToIntFunction<T> value, Function<T, List<?>> labels) {
      add(
          name,
          GAUGE,
          help,
          out -> {
            for (int i = 0; i < ids.length; i++) {
              T row = rows.get(i);
              out.sample(ids[i], SampleWriter.end(value.applyAsInt(row), labels.apply(row)));
            }
          });
    }

    public void counter(String name, String help, Column<T> value) {
      add(name, COUNTER, help, samples(value));
    }

    private Samples samples(Column<T> column) {
      return out -> {
        for (int i = 0; i < ids.length; i++) {
          Number value = column.of(rows.get(i));
          if (value != null) {
            out.sample(ids[i], value);
          }
        }
      };
    }

    /** Adds a gauge for each value of the label {@code state}: 1 for the current one, else 0. */
    public void states(String name, String help, List<String> states, Function<T, String> current) {
      Function<String, byte[][]> render =
          now ->
              states.stream()
                  .map(
                      state -> SampleWriter.end(state.equals(now) ? 1 : 0, List.of("state", state)))
                  .toArray(byte[][]::new);
      add(
          name,
          GAUGE,
          help,
          out -> {
            Map<String, byte[][]> ends = new HashMap<>();
            for (int i = 0; i < ids.length; i++) {
              out.samples(ids[i], ends.computeIfAbsent(current.apply(rows.get(i)), render));
            }
          });
    }
  }

  /** Writes UTF-8. A family without samples is left out. */
  public void writeTo(OutputStream stream) throws IOException {
    SampleWriter out = new SampleWriter(stream);
    for (Map.Entry<String, Family> named : families.entrySet()) {
      Family family = named.getValue();
      out.family(named.getKey(), family.type(), family.help());
      for (Samples samples : family.samples()) {
        samples.write(out);
      }
    }
    out.flush();
  }
}
