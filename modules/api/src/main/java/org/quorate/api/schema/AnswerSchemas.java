package org.quorate.api.schema;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.json.CodedText;
import org.quorate.model.json.JsonData;
import org.quorate.model.json.OptionValue;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.node.ObjectNode;

/** The JSON schemas of what {@link JsonData} writes. A record's schema has its simple name. */
final class AnswerSchemas {
  private static final String CODED = "CodedMessage";
  private static final String OPTION = OptionValue.class.getSimpleName();
  private static final Map<String, Object> ANY = Map.of();
  private static final Map<String, Object> FOREIGN =
      Map.of("description", "Another program's JSON, unchanged.");
  private static final Map<String, Object> STRING = Map.of("type", "string");
  private static final Set<Class<?>> STRINGS =
      Set.of(
          String.class,
          Message.class,
          NodeName.class,
          StorageId.class,
          ServiceId.class,
          Upid.class,
          UserId.class);
  private static final Set<Class<?>> INTEGERS =
      Set.of(
          int.class,
          long.class,
          Integer.class,
          Long.class,
          OptionalInt.class,
          OptionalLong.class,
          VmId.class);
  private static final Set<Class<?>> NUMBERS =
      Set.of(double.class, float.class, OptionalDouble.class);

  private final ClassIntrospector introspector =
      JsonData.mapper().serializationConfig().classIntrospectorInstance();
  private final Map<String, Class<?>> owners = new HashMap<>();
  private final Map<String, Object> named = new TreeMap<>();

  AnswerSchemas() {
    Fields coded = new Fields();
    coded.add("code", STRING, true);
    coded.add("args", mapOf(ANY), true);
    coded.add("text", STRING, true);
    owners.put(CODED, Message.class);
    named.put(CODED, coded.schema());
    Map<String, Object> option = reference(OPTION);
    owners.put(OPTION, OptionValue.class);
    named.put(
        OPTION, anyOf(List.of(STRING, Map.of("type", "number"), listOf(option), mapOf(option))));
  }

  /** The schemas that the results of {@link #of} refer to. */
  Map<String, Object> named() {
    return named;
  }

  /**
   * @throws IllegalStateException if two records have the same simple name
   */
  Map<String, Object> of(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (STRINGS.contains(raw)) {
      return STRING;
    }
    if (INTEGERS.contains(raw)) {
      return Map.of("type", "integer");
    }
    if (NUMBERS.contains(raw) || type.isTypeOrSubTypeOf(Number.class)) {
      return Map.of("type", "number");
    }
    if (isFlag(type)) {
      return Map.of("type", "integer", "enum", List.of(0, 1));
    }
    if (raw == OptionValue.class) {
      return reference(OPTION);
    }
    if (type.isTypeOrSubTypeOf(JsonNode.class)) {
      return raw == ObjectNode.class ? mapOf(FOREIGN) : FOREIGN;
    }
    if (raw.isEnum()) {
      return Map.of(
          "enum", Stream.of(raw.getEnumConstants()).map(JsonData::of).distinct().toList());
    }
    if (type.isReferenceType()) {
      return of(type.getReferencedType());
    }
    if (type.isMapLikeType()) {
      Map<String, Object> value = of(type.getContentType());
      return mapOf(
          coded(type.getContentType()).map(coded -> anyOf(List.of(value, coded))).orElse(value));
    }
    if (type.isContainerType()) {
      return listOf(of(type.getContentType()));
    }
    if (raw.isSealed()) {
      return anyOf(
          Stream.of(raw.getPermittedSubclasses())
              .map(one -> of(JsonData.mapper().constructType(one)))
              .toList());
    }
    AnnotatedMember value = describe(type).findJsonValueAccessor();
    if (value != null) {
      return of(value.getType());
    }
    return raw.isRecord() ? ofRecord(type) : ANY;
  }

  private Map<String, Object> ofRecord(JavaType type) {
    if (type.hasGenericTypes()) {
      return object(type);
    }
    Class<?> raw = type.getRawClass();
    Class<?> owner = owners.putIfAbsent(raw.getSimpleName(), raw);
    if (owner == null) {
      named.put(raw.getSimpleName(), object(type));
    } else if (!owner.equals(raw)) {
      throw new IllegalStateException(
          owner.getName() + " and " + raw.getName() + " name the same schema: rename one");
    }
    return reference(raw.getSimpleName());
  }

  private Map<String, Object> object(JavaType type) {
    Fields fields = new Fields();
    collect(type, true, fields);
    return fields.schema();
  }

  /**
   * @param present false for an unwrapped record that may be absent
   */
  private void collect(JavaType type, boolean present, Fields fields) {
    BeanDescription bean = describe(type);
    AnnotatedMember others = bean.findAnyGetter();
    if (others != null) {
      JavaType value = others.getType().getContentType();
      fields.others.add(value == null ? FOREIGN : of(value));
    } else if (!type.isRecordType()) {
      fields.others.add(ANY);
    }
    for (BeanPropertyDefinition property : bean.findProperties()) {
      AnnotatedMember member = property.getAccessor();
      if (member == null || (others != null && others.getName().equals(member.getName()))) {
        continue;
      }
      JavaType declared = member.getType();
      JavaType content =
          declared.hasRawClass(Optional.class) ? declared.getReferencedType() : declared;
      boolean nullable =
          declared.isReferenceType()
              || (member.getAnnotated() instanceof Method getter
                  && getter.getAnnotatedReturnType().isAnnotationPresent(Nullable.class));
      if (member.hasAnnotation(JsonUnwrapped.class) && content.getRawClass().isSealed()) {
        for (Class<?> one : content.getRawClass().getPermittedSubclasses()) {
          collect(JsonData.mapper().constructType(one), false, fields);
        }
        continue;
      }
      if (member.hasAnnotation(JsonUnwrapped.class)) {
        collect(content, present && !nullable, fields);
        continue;
      }
      Map<String, Object> schema =
          isFlag(content) && keepsBoolean(member) ? Map.of("type", "boolean") : of(content);
      String key = property.getName();
      switch (inclusion(type, member)) {
        case ALWAYS -> fields.add(key, nullable ? orNull(schema) : schema, present);
        case NON_ABSENT, NON_NULL, USE_DEFAULTS -> fields.add(key, schema, present && !nullable);
        case NON_EMPTY, NON_DEFAULT, CUSTOM -> fields.add(key, schema, false);
      }
      coded(content).ifPresent(coded -> fields.add(key + CodedText.SUFFIX, coded, false));
    }
  }

  private BeanDescription describe(JavaType type) {
    return introspector.introspectForSerialization(
        type, introspector.introspectClassAnnotations(type));
  }

  private static JsonInclude.Include inclusion(JavaType owner, AnnotatedMember member) {
    return Optional.ofNullable(member.getAnnotation(JsonInclude.class))
        .or(() -> Optional.ofNullable(owner.getRawClass().getAnnotation(JsonInclude.class)))
        .map(JsonInclude::value)
        .orElse(JsonInclude.Include.USE_DEFAULTS);
  }

  private static boolean isFlag(JavaType type) {
    return type.hasRawClass(boolean.class) || type.hasRawClass(Boolean.class);
  }

  private static boolean keepsBoolean(AnnotatedMember member) {
    JsonFormat format = member.getAnnotation(JsonFormat.class);
    return format != null && format.shape() == JsonFormat.Shape.BOOLEAN;
  }

  /** The schema of the coded form, if the type is a message or a list of them. */
  private static Optional<Map<String, Object>> coded(JavaType type) {
    if (type.isCollectionLikeType()) {
      return coded(type.getContentType()).map(AnswerSchemas::listOf);
    }
    return type.hasRawClass(Message.class) ? Optional.of(reference(CODED)) : Optional.empty();
  }

  private static Map<String, Object> orNull(Map<String, Object> schema) {
    return anyOf(List.of(schema, Map.of("type", "null")));
  }

  private static Map<String, Object> anyOf(List<Map<String, Object>> schemas) {
    return schemas.size() == 1 ? schemas.getFirst() : Map.of("anyOf", schemas);
  }

  private static Map<String, Object> listOf(Map<String, Object> item) {
    return Map.of("type", "array", "items", item);
  }

  private static Map<String, Object> mapOf(Map<String, Object> value) {
    return Map.of("type", "object", "additionalProperties", value);
  }

  private static Map<String, Object> reference(String name) {
    return Map.of("$ref", "#/components/schemas/" + name);
  }

  /** An object's schema while it is collected. */
  private static final class Fields {
    private final Map<String, Object> properties = new LinkedHashMap<>();
    private final Set<String> required = new LinkedHashSet<>();

    /** The values of further keys, which are data. */
    private final Set<Map<String, Object>> others = new LinkedHashSet<>();

    void add(String key, Map<String, Object> schema, boolean always) {
      properties.put(key, schema);
      if (always) {
        required.add(key);
      }
    }

    Map<String, Object> schema() {
      Map<String, Object> schema =
          new TreeMap<>(
              others.isEmpty() ? Map.of("type", "object") : mapOf(anyOf(List.copyOf(others))));
      schema.put("properties", properties);
      schema.put("required", List.copyOf(required));
      return schema;
    }
  }
}
