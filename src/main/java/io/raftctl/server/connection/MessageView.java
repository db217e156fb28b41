package io.raftctl.server.connection;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.AbstractList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Stands for a message with a long list, whose elements are made only while they are encoded. A
/// method of gRPC may send it in place of the message.
///
/// @param rest the message without that field
/// @param number the number of the field
/// @param values messages or views; one if the field is not repeated
public record MessageView(Message rest, int number, List<?> values) {
  /// A list up to this length is not worth a view.
  public static final int SHORT_LIST_MAX = 64;

  /// @param source must not change
  /// @param element makes a message or a view, each time that it is needed
  public static <T> MessageView of(
      Message rest, int number, List<T> source, Function<T, ?> element) {
    List<Object> values =
        new AbstractList<>() {
          @Override
          public Object get(int index) {
            return element.apply(source.get(index));
          }

          @Override
          public int size() {
            return source.size();
          }
        };
    return new MessageView(rest, number, values);
  }

  /// The fields in the order of their numbers, as in [Message#getAllFields].
  public SortedMap<FieldDescriptor, Object> fields() {
    SortedMap<FieldDescriptor, Object> fields = new TreeMap<>(rest.getAllFields());
    FieldDescriptor field = rest.getDescriptorForType().findFieldByNumber(number);
    if (!values.isEmpty()) {
      fields.put(field, field.isRepeated() ? values : values.getFirst());
    }
    return fields;
  }
}
