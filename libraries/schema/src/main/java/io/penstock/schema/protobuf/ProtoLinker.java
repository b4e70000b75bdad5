package io.penstock.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaException;
import io.penstock.schema.format.Budget;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves the type names of a Protobuf file against its imports. */
public final class ProtoLinker {
    /** The name of every stored file, as in Confluent's registry. An imported file takes its reference's name. */
    public static final String FILE_NAME = "default";

    static final String VARIANT_FILE = "confluent/type/variant.proto";
    public static final String NO_EDITIONS = "Protobuf editions are not supported; use syntax proto2 or proto3";
    public static final String NO_GROUPS = "groups are not supported; use a nested message";

    private static final int MAX_NAME_CHARS = 512;
    private static final int SYMBOL_STEPS = 20;

    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Budget budget;

    public ProtoLinker(Map<String, Definition> imports, Budget budget) {
        this.budget = budget;
        imports.forEach((name, file) -> linked.put(name, link(name, decode(file.content()), Map.of())));
    }

    public static FileDescriptorProto decode(String base64) {
        try {
            return FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw SchemaException.invalid("the schema is neither .proto text nor a base64 FileDescriptorProto");
        }
    }

    public FileDescriptor link(String base64) {
        return link(FILE_NAME, decode(base64), Map.of());
    }

    /** Links a file. {@code lines} has the source lines of full names and import paths, as far as they are known. */
    public FileDescriptor link(String name, FileDescriptorProto file, Map<String, Integer> lines) {
        if (!List.of("", "proto2", "proto3").contains(file.getSyntax())) {
            throw SchemaException.invalid(NO_EDITIONS);
        }
        charge(file);
        try {
            List<FileDescriptor> imports = new ArrayList<>();
            for (String path : file.getDependencyList()) {
                FileDescriptor found = linked.containsKey(path) ? linked.get(path) : StandardImports.find(path);
                if (found == null
                        || imports.stream().anyMatch(other -> other.getName().equals(path))) {
                    throw SchemaException.invalid(
                            lines.getOrDefault(path, 0),
                            "import \"" + path + "\" "
                                    + (found == null ? "needs a reference of that name" : "appears twice"));
                }
                imports.add(found);
            }
            return FileDescriptor.buildFrom(
                    file.toBuilder().setName(name).build(), imports.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw SchemaException.invalid(lines.getOrDefault(e.getProblemSymbolName(), 0), e.getMessage());
        } catch (IllegalArgumentException | IndexOutOfBoundsException | UnsupportedOperationException e) {
            throw SchemaException.invalid("malformed descriptor: " + e.getMessage());
        }
    }

    /** Linking gives each symbol its full name, which can take far more memory than the file. */
    private void charge(FileDescriptorProto file) {
        budget.spendBytes(4L * file.getSerializedSize());
        int scope = symbol(0, file.getPackage());
        file.getMessageTypeList().forEach(message -> charge(message, scope, 0));
        chargeMembers(file.getEnumTypeList(), file.getExtensionList(), scope);
        for (var service : file.getServiceList()) {
            int inner = symbol(scope, service.getName());
            for (var method : service.getMethodList()) {
                symbol(inner, method.getName());
                chargeLookup(inner, method.getInputType());
                chargeLookup(inner, method.getOutputType());
            }
        }
    }

    private void charge(DescriptorProto message, int outer, int level) {
        int scope = symbol(outer, message.getName());
        budget.spend(2L * (message.getReservedRangeCount() + message.getExtensionRangeCount()));
        message.getNestedTypeList().forEach(nested -> charge(nested, scope, Budget.deeper(level)));
        message.getOneofDeclList().forEach(oneof -> symbol(scope, oneof.getName()));
        chargeMembers(message.getEnumTypeList(), message.getFieldList(), scope);
        chargeMembers(List.of(), message.getExtensionList(), scope);
    }

    private void chargeMembers(List<EnumDescriptorProto> enums, List<FieldDescriptorProto> fields, int scope) {
        for (EnumDescriptorProto type : enums) {
            int inner = symbol(scope, type.getName());
            type.getValueList().forEach(value -> symbol(inner, value.getName()));
        }
        for (FieldDescriptorProto field : fields) {
            symbol(scope, field.getName());
            chargeLookup(scope, field.getTypeName());
            chargeLookup(scope, field.getExtendee());
            if (!field.hasType() && !field.hasTypeName()) {
                throw SchemaException.invalid("field '" + field.getName() + "' has no type");
            }
            // Parsing a numeric default takes quadratic time.
            long digits = field.getDefaultValue().length();
            budget.spend(digits * digits / 4096);
            if (field.getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
                throw SchemaException.invalid(field.getName() + ": " + NO_GROUPS);
            }
        }
    }

    /** The linker builds a candidate for a relative name in each enclosing scope, and tries it in each import. */
    private void chargeLookup(int scopeLength, String typeName) {
        if (!typeName.isEmpty() && !typeName.startsWith(".")) {
            budget.spend(scopeLength * (scopeLength + typeName.length() + 8L * linked.size()) / 256);
        }
    }

    private int symbol(int scopeLength, String name) {
        int length = requireNameLength(scopeLength + name.length());
        budget.spend(SYMBOL_STEPS + length / Budget.STEP_BYTES);
        return length + 1;
    }

    public static int requireNameLength(int length) {
        if (length > MAX_NAME_CHARS) {
            throw SchemaException.tooLarge("a full name may have " + MAX_NAME_CHARS + " characters");
        }
        return length;
    }
}
