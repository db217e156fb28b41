package io.raftctl.server.connection;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftctl.statemachine.LargeValue;
import java.util.AbstractList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Stands for a message with long fields, whose content is made only while it is encoded. A method
/// of gRPC may send it in place of the message.
///
/// @param rest the message without these fields
/// @param lateFields their content by their numbers: messages, views, [ShortMessage]s or
///   [LargeValue]s; one element if the field is not repeated
public record MessageView(Message rest, SortedMap<Integer, List<?>> lateFields) {
  /// A list up to this length is not worth a view.
  public static final int SHORT_LIST_MAX = 64;

  /// A view with one late field.
  public MessageView(Message rest, int number, List<?> values) {
    this(rest, new TreeMap<>());
    lateFields.put(number, values);
  }

  /// @param source must not change
  /// @param element makes a message or a view, each time that it is needed
  public static <T> MessageView of(
      Message rest, int number, List<T> source, Function<T, ?> element) {
    return new MessageView(rest, number, mapped(source, element));
  }

  /// A list that computes an element at each access.
  static <T, R> List<R> mapped(List<T> source, Function<T, R> element) {
    return new AbstractList<>() {
      @Override
      public R get(int index) {
        return element.apply(source.get(index));
      }

      @Override
      public int size() {
        return source.size();
      }
    };
  }

  /// The fields in the order of their numbers, as in [Message#getAllFields].
  public SortedMap<FieldDescriptor, Object> fields() {
    SortedMap<FieldDescriptor, Object> fields = new TreeMap<>(rest.getAllFields());
    lateFields.forEach((number, values) -> {
      FieldDescriptor field = rest.getDescriptorForType().findFieldByNumber(number);
      if (!values.isEmpty()) {
        fields.put(field, field.isRepeated() ? values : values.getFirst());
      }
    });
    return fields;
  }
}
