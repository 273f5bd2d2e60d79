package org.quorate.model.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.BooleanNode;

/**
 * Converts between records and JSON data: maps, lists, strings and numbers.
 *
 * <ul>
 *   <li>Keys are a record's components, in their order. Keys and enum constants are in kebab-case.
 *   <li>A component that is null or an empty {@code Optional} is left out.
 *   <li>Booleans are 1 and 0, a {@link VmId} is a number, and other IDs are strings.
 *   <li>A {@link Message} is written as {@link CodedText}.
 *   <li>Unknown keys are ignored, and missing ones are null, 0 or false: nodes may differ in
 *       version.
 * </ul>
 *
 * Jackson's annotations make exceptions, such as {@code JsonProperty} for a key with underscores.
 */
public final class JsonData {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .changeDefaultPropertyInclusion(
              all -> all.withValueInclusion(JsonInclude.Include.NON_ABSENT))
          .withConfigOverride(
              boolean.class,
              flag -> flag.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER)))
          .withConfigOverride(
              Boolean.class,
              flag -> flag.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER)))
          .addModule(valueTypes())
          .build();

  private JsonData() {}

  /** The JSON data of a record, or of maps and lists that contain records. */
  public static @Nullable Object of(@Nullable Object value) {
    return CodedText.split(MAPPER.convertValue(value, Object.class));
  }

  /**
   * The same for a value of a declared type, which may be JSON data already, such as another node's
   * answer. Outside a record, its true and false do not become 1 and 0, unless the type declares
   * them.
   */
  public static @Nullable Object of(@Nullable Object value, JavaType declared) {
    return of(hasPlainFlags(declared) ? value : keepBooleans(value));
  }

  private static boolean hasPlainFlags(JavaType type) {
    return type.isContainerType()
        ? hasPlainFlags(type.getContentType())
        : type.hasRawClass(Boolean.class);
  }

  private static @Nullable Object keepBooleans(@Nullable Object data) {
    if (!CodedText.holds(data, Boolean.class)) {
      return data;
    }
    return switch (data) {
      case Boolean real -> BooleanNode.valueOf(real);
      case List<?> items -> CodedText.each(items, JsonData::keepBooleans);
      case Map<?, ?> fields -> {
        Map<Object, @Nullable Object> kept = new LinkedHashMap<>(fields);
        kept.replaceAll((_, value) -> keepBooleans(value));
        yield kept;
      }
      case null, default -> data;
    };
  }

  /** {@link #of} as text, for a record that travels in a parameter or a stream. */
  public static String text(Object value) {
    return JsonMapper.shared().writeValueAsString(of(value));
  }

  /** Reads a {@link #text}; anything else causes an unchecked exception. */
  public static <T> T parse(String text, Class<T> type) {
    return Objects.requireNonNull(read(JsonMapper.shared().readValue(text, Object.class), type));
  }

  /** Reads JSON data, such as the answer of a method. */
  public static <T> T read(@Nullable Object json, Class<T> type) {
    return MAPPER.convertValue(CodedText.merge(json), type);
  }

  public static <T> List<T> readList(@Nullable Object json, Class<T> type) {
    return MAPPER.convertValue(
        CodedText.merge(json), MAPPER.getTypeFactory().constructCollectionType(List.class, type));
  }

  /** For code that describes the JSON form of a type. */
  public static JsonMapper mapper() {
    return MAPPER;
  }

  private static SimpleModule valueTypes() {
    SimpleModule module = new SimpleModule();
    text(module, NodeName.class, NodeName::new);
    text(module, StorageId.class, StorageId::new);
    text(module, ServiceId.class, ServiceId::parse);
    text(module, Upid.class, Upid::parse);
    text(module, UserId.class, UserId::parse);
    scalar(
        module,
        VmId.class,
        (vmid, out) -> out.writeNumber(vmid.value()),
        in -> VmId.parse(in.getString()));
    return messages(module, (message, out) -> out.writeEmbeddedObject(message));
  }

  static SimpleModule messages(SimpleModule module, BiConsumer<Message, JsonGenerator> write) {
    scalar(
        module,
        Message.class,
        write,
        in ->
            switch (in.getEmbeddedObject()) {
              case Message message -> message;
              case MessageMaps.Value value -> value.message();
              case null, default -> Message.verbatim(in.getString());
            });
    return module;
  }

  private static <T> void text(SimpleModule module, Class<T> type, Function<String, T> parse) {
    scalar(
        module,
        type,
        (value, out) -> out.writeString(value.toString()),
        in -> parse.apply(in.getString()));
  }

  private static <T> void scalar(
      SimpleModule module,
      Class<T> type,
      BiConsumer<T, JsonGenerator> write,
      Function<JsonParser, T> read) {
    module.addSerializer(
        type,
        new ValueSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializationContext context) {
            write.accept(value, out);
          }
        });
    module.addDeserializer(
        type,
        new ValueDeserializer<T>() {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) {
            return read.apply(in);
          }
        });
  }
}
