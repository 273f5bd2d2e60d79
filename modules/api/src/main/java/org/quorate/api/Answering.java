package org.quorate.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.model.json.JsonData;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/**
 * A handler whose answer has a type, from which OpenAPI and the console get theirs. The answer is
 * converted with {@link JsonData}.
 */
public record Answering(JavaType type, Handler source) implements Handler {
  private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

  /** As {@link Handler}, before the conversion. */
  @FunctionalInterface
  public interface Source<T> {
    @Nullable T answer(Call call) throws Exception;
  }

  public static <T> Handler with(Class<T> type, Source<T> source) {
    return new Answering(TYPES.constructType(type), source::answer);
  }

  /** For a generic type, such as a map whose keys are data. */
  public static <T> Handler with(TypeReference<T> type, Source<T> source) {
    return new Answering(TYPES.constructType(type), source::answer);
  }

  public static <T> Handler withList(Class<T> row, Source<List<? extends T>> source) {
    return new Answering(TYPES.constructCollectionType(List.class, row), source::answer);
  }

  /** For rows that come as a {@link Page}, a {@link CachedAnswer} or another node's JSON data. */
  public static Handler withRowsOf(Class<?> row, Handler source) {
    return new Answering(TYPES.constructCollectionType(List.class, row), source);
  }

  /** For one object that comes as a {@link CachedAnswer} or another node's JSON data. */
  public static Handler withAnswerOf(Class<?> type, Handler source) {
    return new Answering(TYPES.constructType(type), source);
  }

  public static Handler withAnswerOf(TypeReference<?> type, Handler source) {
    return new Answering(TYPES.constructType(type), source);
  }

  @Override
  public @Nullable Object answer(Call call) throws Exception {
    Object answer = source.answer(call);
    return switch (answer) {
      case CachedAnswer _, PlainText _ -> answer;
      case Page page ->
          new Page((List<?>) Objects.requireNonNull(JsonData.of(page.rows(), type)), page.beside());
      case null, default -> JsonData.of(answer, type);
    };
  }
}
