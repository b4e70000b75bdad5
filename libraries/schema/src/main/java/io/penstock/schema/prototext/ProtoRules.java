package io.penstock.schema.prototext;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.penstock.schema.SchemaException;
import io.penstock.schema.protobuf.ProtoFile;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rules that protoc enforces and protobuf-java's linker does not. */
public final class ProtoRules {
    static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    private final Map<String, Integer> lines;
    private final boolean proto3;

    private ProtoRules(Map<String, Integer> lines, boolean proto3) {
        this.lines = lines;
        this.proto3 = proto3;
    }

    public static void check(FileDescriptor file, Map<String, Integer> lines) {
        ProtoRules rules = new ProtoRules(lines, file.toProto().getSyntax().equals("proto3"));
        if (!file.getPackage().matches("[\\w.]*")) {
            throw SchemaException.invalid("'" + file.getPackage() + "' is not a package name");
        }
        rules.enums(file.getEnumTypes());
        ProtoFile.messages(file).forEach(rules::message);
    }

    private void message(Descriptor message) {
        enums(message.getEnumTypes());
        message.getOneofs().forEach(oneof -> require(oneof.getFieldCount() > 0, oneof, "a oneof needs a field"));
        Set<String> reservedNames = new HashSet<>(message.toProto().getReservedNameList());
        for (FieldDescriptor field : message.getFields()) {
            int number = field.getNumber();
            require(
                    number <= MAX_FIELD_NUMBER && (number < 19_000 || number > 19_999),
                    field,
                    "field numbers go up to " + MAX_FIELD_NUMBER + ", without 19000 to 19999");
            require(!message.isReservedNumber(number), field, "the number is reserved");
            require(!reservedNames.contains(field.getName()), field, "the name is reserved");
            require(
                    !proto3 || !(field.isRequired() || field.hasDefaultValue()),
                    field,
                    "proto3 has no required fields and no defaults");
        }
        if (message.getOptions().getMapEntry()) {
            FieldDescriptor key = message.findFieldByNumber(1);
            FieldDescriptor value = message.findFieldByNumber(2);
            require(
                    key != null
                            && value != null
                            && !key.isRepeated()
                            && !value.isRepeated()
                            && message.getFields().size() == 2,
                    message,
                    "a map entry has one key and one value");
            boolean scalar = switch (key.getJavaType()) {
                case INT, LONG, BOOLEAN, STRING -> true;
                default -> false;
            };
            require(scalar, key, "a map's key must be an integer, bool or string");
        }
    }

    private void enums(List<EnumDescriptor> siblings) {
        Set<String> names = new HashSet<>();
        for (EnumDescriptor type : siblings) {
            EnumValueDescriptor first = type.getValues().getFirst();
            require(!proto3 || first.getNumber() == 0, first, "the first value of a proto3 enum must be 0");
            Set<Integer> numbers = new HashSet<>();
            for (EnumValueDescriptor value : type.getValues()) {
                require(names.add(value.getName()), value, "another enum in this scope has a value of that name");
                require(
                        numbers.add(value.getNumber()) || type.getOptions().getAllowAlias(),
                        value,
                        "the number is used twice without option allow_alias");
            }
        }
    }

    private void require(boolean condition, GenericDescriptor at, String rule) {
        if (!condition) {
            throw SchemaException.invalid(lines.getOrDefault(at.getFullName(), 0), at.getFullName() + ": " + rule);
        }
    }
}
