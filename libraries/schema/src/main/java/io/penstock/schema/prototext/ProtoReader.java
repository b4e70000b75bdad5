package io.penstock.schema.prototext;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.penstock.schema.SchemaException;
import io.penstock.schema.format.Budget;
import io.penstock.schema.protobuf.ProtoLinker;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;

/** Turns {@code .proto} text into an unlinked descriptor, using Wire's parser. One instance reads one file. */
public final class ProtoReader {
    private static final Pattern SYNTAX_ERROR = Pattern.compile("(?s).*?:(\\d+):\\d+: (.*)");
    private static final Pattern MAP = Pattern.compile("map<([^,]+), (.+)>");
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile(CustomOptions.STRING + "|//[^\n]*+|/\\*(?s:.*?)(?:\\*/|(\\z))");
    private static final Pattern IMPORT = Pattern.compile("import\\s*+(?:public|weak)?\\s*+[\"']([^\"']*+)");
    private static final Set<String> SCALARS = Set.of(
            "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes"
                    .split(" "));

    private final Map<String, Integer> lines = new HashMap<>();
    private boolean proto3;

    /** Returns the line of each full name and import path that was read. */
    public Map<String, Integer> lines() {
        return lines;
    }

    public FileDescriptorProto read(String text) {
        ProtoFileElement source = parse(CustomOptions.simplified(withoutComments(text)));
        proto3 = source.getSyntax() == Syntax.PROTO_3;
        String scope = Objects.requireNonNullElse(source.getPackageName(), "");
        var file = FileDescriptorProto.newBuilder().setPackage(scope).setSyntax(proto3 ? "proto3" : "proto2");
        file.addAllDependency(source.getImports()).addAllDependency(source.getWeakImports());
        source.getPublicImports()
                .forEach(path ->
                        file.addPublicDependency(file.getDependencyCount()).addDependency(path));
        options(source.getOptions(), file.getOptionsBuilder(), source.getLocation());
        for (TypeElement type : source.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message, scope, 0));
            } else {
                file.addEnumType(enumeration((EnumElement) type, scope));
            }
        }
        file.addAllExtension(extensions(source.getExtendDeclarations(), scope));
        source.getServices().forEach(service -> service(service, scope, file));
        return file.build();
    }

    /** Keeps the line breaks. Wire takes quadratic time to join comments. */
    private static String withoutComments(String text) {
        return STRING_OR_COMMENT.matcher(text).replaceAll(found -> {
            if (found.group(1) != null) {
                throw SchemaException.invalid(
                        (int) text.substring(0, found.start() + 1).lines().count(), "the comment is not closed");
            }
            return found.group().startsWith("/") ? " " + found.group().replaceAll("[^\n]+", "") : "$0";
        });
    }

    private ProtoFileElement parse(String text) {
        if (text.stripLeading().startsWith("edition")) {
            throw SchemaException.invalid(ProtoLinker.NO_EDITIONS);
        }
        List<String> rows = text.lines().toList();
        for (int i = 0; i < rows.size(); i++) {
            for (Matcher found = IMPORT.matcher(rows.get(i)); found.find(); ) {
                lines.put(found.group(1), i + 1);
            }
        }
        try {
            return ProtoParser.Companion.parse(Location.get("schema"), text + "\n");
        } catch (RuntimeException e) {
            Matcher error = SYNTAX_ERROR.matcher(String.valueOf(e.getMessage()));
            throw error.matches()
                    ? SchemaException.invalid(Math.min(rows.size(), Integer.parseInt(error.group(1))), error.group(2))
                    : SchemaException.invalid("not a .proto file: " + e.getMessage());
        }
    }

    private DescriptorProto message(MessageElement source, String outer, int level) {
        String scope = declare(outer, source.getName(), source.getLocation());
        var message = DescriptorProto.newBuilder().setName(source.getName());
        options(source.getOptions(), message.getOptionsBuilder(), source.getLocation());
        Stream.concat(
                        source.getGroups().stream(),
                        source.getOneOfs().stream().flatMap(oneof -> oneof.getGroups().stream()))
                .forEach(group -> {
                    throw mistake(group.getLocation(), ProtoLinker.NO_GROUPS);
                });
        // Message indexes count map entries too, in the order of the text.
        Map<Location, DescriptorProto> nested =
                new TreeMap<>(Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn));
        for (TypeElement type : source.getNestedTypes()) {
            if (type instanceof MessageElement inner) {
                nested.put(inner.getLocation(), message(inner, scope, Budget.deeper(level)));
            } else {
                message.addEnumType(enumeration((EnumElement) type, scope));
            }
        }
        for (OneOfElement oneof : source.getOneOfs()) {
            declare(scope, oneof.getName(), oneof.getLocation());
            oneof.getFields()
                    .forEach(member ->
                            message.addField(field(member, scope).setOneofIndex(message.getOneofDeclCount())));
            message.addOneofDeclBuilder().setName(oneof.getName());
        }
        for (FieldElement declared : source.getFields()) {
            var field = field(declared, scope);
            Matcher map = MAP.matcher(declared.getType());
            if (map.matches()) {
                DescriptorProto entry = mapEntry(declared, map, scope);
                nested.put(declared.getLocation(), entry);
                field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED).setTypeName(entry.getName());
            } else if (proto3 && declared.getLabel() == Field.Label.OPTIONAL) {
                field.setProto3Optional(true);
            }
            message.addField(field);
        }
        for (Object value : reserved(source.getReserveds())) {
            if (value instanceof String name) {
                message.addReservedName(name);
            } else {
                message.addReservedRangeBuilder()
                        .setStart(range(value).getFirst())
                        .setEnd(range(value).getLast() + 1);
            }
        }
        source.getExtensions().stream()
                .flatMap(declared -> declared.getValues().stream())
                .map(ProtoReader::range)
                .forEach(range -> message.addExtensionRangeBuilder()
                        .setStart(range.getFirst())
                        .setEnd(range.getLast() + 1));
        return message.addAllNestedType(nested.values())
                .addAllExtension(extensions(source.getExtendDeclarations(), scope))
                .build();
    }

    private DescriptorProto mapEntry(FieldElement field, Matcher types, String scope) {
        var entry = DescriptorProto.newBuilder().setName(ProtoNormaliser.entryName(field.getName()));
        String name = declare(scope, entry.getName(), field.getLocation());
        declare(name, "key", field.getLocation());
        declare(name, "value", field.getLocation());
        entry.getOptionsBuilder().setMapEntry(true);
        return entry.addField(typed("key", 1, types.group(1)))
                .addField(typed("value", 2, types.group(2)))
                .build();
    }

    private FieldDescriptorProto.Builder field(FieldElement source, String scope) {
        declare(scope, source.getName(), source.getLocation());
        var field = typed(source.getName(), source.getTag(), source.getType());
        if (source.getLabel() == Field.Label.REPEATED || source.getLabel() == Field.Label.REQUIRED) {
            field.setLabel(FieldDescriptorProto.Label.valueOf(
                    "LABEL_" + source.getLabel().name()));
        }
        if (source.getJsonName() != null) {
            field.setJsonName(source.getJsonName());
        }
        String value = source.getDefaultValue();
        if (value != null) {
            field.setDefaultValue(
                    source.getType().equals("bytes")
                            ? TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1))
                            : value);
        }
        options(source.getOptions(), field.getOptionsBuilder(), source.getLocation());
        return field;
    }

    private static FieldDescriptorProto.Builder typed(String name, int number, String type) {
        var field = FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
        return SCALARS.contains(type)
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks, String scope) {
        return blocks.stream()
                .flatMap(block -> block.getFields().stream()
                        .map(field ->
                                field(field, scope).setExtendee(block.getName()).build()))
                .toList();
    }

    private EnumDescriptorProto enumeration(EnumElement source, String outer) {
        String scope = declare(outer, source.getName(), source.getLocation());
        var type = EnumDescriptorProto.newBuilder().setName(source.getName());
        options(source.getOptions(), type.getOptionsBuilder(), source.getLocation());
        for (var constant : source.getConstants()) {
            declare(scope, constant.getName(), constant.getLocation());
            var value = type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
            options(constant.getOptions(), value.getOptionsBuilder(), constant.getLocation());
        }
        for (Object value : reserved(source.getReserveds())) {
            if (value instanceof String name) {
                type.addReservedName(name);
            } else {
                // Wire reads "max" as the largest field number, also in an enum.
                int last = range(value).getLast();
                type.addReservedRangeBuilder()
                        .setStart(range(value).getFirst())
                        .setEnd(last == ProtoRules.MAX_FIELD_NUMBER ? Integer.MAX_VALUE : last);
            }
        }
        return type.build();
    }

    private void service(ServiceElement source, String outer, FileDescriptorProto.Builder file) {
        String scope = declare(outer, source.getName(), source.getLocation());
        var service = file.addServiceBuilder().setName(source.getName());
        for (var rpc : source.getRpcs()) {
            declare(scope, rpc.getName(), rpc.getLocation());
            service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setOutputType(rpc.getResponseType())
                    .setServerStreaming(rpc.getResponseStreaming());
        }
    }

    private static void options(List<OptionElement> options, Message.Builder target, Location at) {
        for (OptionElement option : options) {
            FieldDescriptor field = target.getDescriptorForType().findFieldByName(option.getName());
            if (option.isParenthesized() || field == null || !ProtoNormaliser.isKept(field)) {
                continue;
            }
            String text = option.getValue().toString();
            Object value = switch (field.getType()) {
                case BOOL -> option.getKind() == OptionElement.Kind.BOOLEAN ? Boolean.valueOf(text) : null;
                case ENUM -> field.getEnumType().findValueByName(text);
                default -> text;
            };
            if (value == null) {
                throw mistake(at, "option " + option.getName() + " cannot be '" + text + "'");
            }
            target.setField(field, value);
        }
    }

    private static List<Object> reserved(List<ReservedElement> statements) {
        return statements.stream()
                .flatMap(statement -> statement.getValues().stream())
                .toList();
    }

    private static IntRange range(Object value) {
        return value instanceof Integer number ? new IntRange(number, number) : (IntRange) value;
    }

    private String declare(String scope, String name, Location at) {
        String full = scope.isEmpty() ? name : scope + "." + name;
        ProtoLinker.requireNameLength(full.length());
        lines.put(full, at.getLine());
        return full;
    }

    private static SchemaException mistake(Location at, String reason) {
        return SchemaException.invalid(at.getLine(), reason);
    }
}
