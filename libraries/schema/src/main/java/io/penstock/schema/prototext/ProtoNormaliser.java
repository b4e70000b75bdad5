package io.penstock.schema.prototext;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.penstock.schema.protobuf.ProtoLinker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a file's text and its generated descriptor one form: full type names, sorted imports and fields, and no comments
 * or custom options. Messages keep their order, because payloads name them by index.
 */
public final class ProtoNormaliser {
    private ProtoNormaliser() {}

    public static FileDescriptorProto normalise(FileDescriptor source) {
        var file = FileDescriptorProto.newBuilder().setName(ProtoLinker.FILE_NAME);
        if (!source.getPackage().isEmpty()) {
            file.setPackage(source.getPackage());
        }
        if (source.toProto().getSyntax().equals("proto3")) {
            file.setSyntax("proto3");
        }
        source.getDependencies().stream()
                .sorted(Comparator.comparing(FileDescriptor::getName))
                .forEach(imported -> {
                    if (source.getPublicDependencies().contains(imported)) {
                        file.addPublicDependency(file.getDependencyCount());
                    }
                    file.addDependency(imported.getName());
                });
        options(source.getOptions(), file::getOptionsBuilder);
        source.getMessageTypes().forEach(message -> file.addMessageType(message(message)));
        source.getEnumTypes().forEach(type -> file.addEnumType(enumeration(type)));
        source.getExtensions().forEach(extension -> file.addExtension(field(extension)));
        for (ServiceDescriptor declared : source.getServices()) {
            var service = file.addServiceBuilder().setName(declared.getName());
            for (MethodDescriptor method : declared.getMethods()) {
                service.addMethodBuilder()
                        .setName(method.getName())
                        .setInputType("." + method.getInputType().getFullName())
                        .setClientStreaming(method.isClientStreaming())
                        .setOutputType("." + method.getOutputType().getFullName())
                        .setServerStreaming(method.isServerStreaming());
            }
        }
        return file.build();
    }

    private static DescriptorProto message(Descriptor source) {
        var message = DescriptorProto.newBuilder().setName(source.getName());
        options(source.getOptions(), message::getOptionsBuilder);
        source.getNestedTypes().forEach(nested -> message.addNestedType(message(nested)));
        source.getEnumTypes().forEach(type -> message.addEnumType(enumeration(type)));
        source.getExtensions().forEach(extension -> message.addExtension(field(extension)));
        source.getRealOneofs().forEach(oneof -> message.addOneofDeclBuilder().setName(oneof.getName()));
        Set<String> names = Stream.concat(
                        source.getFields().stream().map(FieldDescriptor::getName),
                        source.getRealOneofs().stream().map(OneofDescriptor::getName))
                .collect(Collectors.toCollection(HashSet::new));
        List<FieldDescriptor> fields = new ArrayList<>(source.getFields());
        fields.sort(Comparator.comparingInt(ProtoNormaliser::oneofIndex).thenComparingInt(FieldDescriptor::getNumber));
        for (FieldDescriptor declared : fields) {
            var field = field(declared);
            if (oneofIndex(declared) >= 0) {
                field.setOneofIndex(oneofIndex(declared));
            } else if (declared.toProto().getProto3Optional()) {
                // A descriptor puts each proto3 optional field into a oneof of its own.
                String name = "_" + declared.getName();
                while (!names.add(name)) {
                    name = "X" + name;
                }
                field.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName(name);
            }
            message.addField(field);
        }
        DescriptorProto proto = source.toProto();
        proto.getExtensionRangeList()
                .forEach(range -> message.addExtensionRangeBuilder()
                        .setStart(range.getStart())
                        .setEnd(range.getEnd()));
        proto.getReservedRangeList()
                .forEach(range -> message.addReservedRangeBuilder()
                        .setStart(range.getStart())
                        .setEnd(range.getEnd()));
        return message.addAllReservedName(proto.getReservedNameList()).build();
    }

    private static int oneofIndex(FieldDescriptor field) {
        return field.getRealContainingOneof() == null
                ? -1
                : field.getRealContainingOneof().getIndex();
    }

    private static FieldDescriptorProto.Builder field(FieldDescriptor source) {
        var field = FieldDescriptorProto.newBuilder()
                .setName(source.getName())
                .setNumber(source.getNumber())
                .setLabel(source.toProto().getLabel())
                .setType(source.getType().toProto());
        if (source.getType() == FieldDescriptor.Type.MESSAGE) {
            field.setTypeName("." + source.getMessageType().getFullName());
        } else if (source.getType() == FieldDescriptor.Type.ENUM) {
            field.setTypeName("." + source.getEnumType().getFullName());
        }
        if (source.isExtension()) {
            field.setExtendee("." + source.getContainingType().getFullName());
        }
        if (!source.getJsonName().equals(camelCase(source.getName()))) {
            field.setJsonName(source.getJsonName());
        }
        if (source.hasDefaultValue()) {
            field.setDefaultValue(defaultValue(source));
        }
        options(source.getOptions(), field::getOptionsBuilder);
        return field;
    }

    private static String defaultValue(FieldDescriptor field) {
        Object value = field.getDefaultValue();
        return switch (field.getType()) {
            case BYTES -> TextFormat.escapeBytes((ByteString) value);
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case FLOAT, DOUBLE -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
            default -> value.toString();
        };
    }

    private static EnumDescriptorProto enumeration(EnumDescriptor source) {
        var type = EnumDescriptorProto.newBuilder().setName(source.getName());
        options(source.getOptions(), type::getOptionsBuilder);
        for (EnumValueDescriptor declared : source.getValues()) {
            var value = type.addValueBuilder().setName(declared.getName()).setNumber(declared.getNumber());
            options(declared.getOptions(), value::getOptionsBuilder);
        }
        source.toProto()
                .getReservedRangeList()
                .forEach(range -> type.addReservedRangeBuilder()
                        .setStart(range.getStart())
                        .setEnd(range.getEnd()));
        return type.addAllReservedName(source.toProto().getReservedNameList()).build();
    }

    private static void options(Message source, Supplier<Message.Builder> target) {
        source.getAllFields().forEach((option, value) -> {
            if (isKept(option)) {
                target.get().setField(option, value);
            }
        });
    }

    static boolean isKept(FieldDescriptor option) {
        return !option.isExtension() && !option.isRepeated() && option.getType() != FieldDescriptor.Type.MESSAGE;
    }

    static String entryName(String mapField) {
        return camelCase("_" + mapField) + "Entry";
    }

    private static String camelCase(String name) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c != '_') {
                out.append(i > 0 && name.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
            }
        }
        return out.toString();
    }
}
