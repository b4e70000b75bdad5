package io.penstock.schema.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.penstock.schema.Definition;
import io.penstock.schema.Reference;
import io.penstock.schema.SchemaException;
import io.penstock.schema.SchemaType;
import io.penstock.schema.avro.AvroParser;
import io.penstock.schema.avro.AvroParser.Rules;
import io.penstock.schema.check.CompiledSchema;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.JsonSource;
import io.penstock.schema.format.JsonTrees;
import io.penstock.schema.json.JsonCompiler;
import io.penstock.schema.json.MetaSchemas;
import io.penstock.schema.protobuf.ProtoLinker;
import io.penstock.schema.prototext.ProtoNormaliser;
import io.penstock.schema.prototext.ProtoPrinter;
import io.penstock.schema.prototext.ProtoReader;
import io.penstock.schema.prototext.ProtoRules;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks and normalises a schema as its author saved it. Protobuf text needs Wire on the class path. */
public final class SchemaParser {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/\n]++={0,2}");

    /** What a letter of a Latin-1 file becomes when it is read as UTF-8. A range in a pattern does not match. */
    private static final Pattern LOST_LETTER = Pattern.compile("[A-Za-z]\uFFFD|\uFFFD[A-Za-z\"]");

    private record Forms(String content, String text) {}

    private SchemaParser() {}

    /** {@code known} holds the direct and indirect references by id. Throws {@link SchemaException}. */
    public static ParsedSchema parse(
            SchemaType type, String text, List<Reference> references, Map<Integer, Definition> known) {
        ParsedSchema parsed = read(type, text, references, known, Rules.NEW);
        String clean = clean(text);
        Matcher lost = LOST_LETTER.matcher(clean);
        if (type != SchemaType.PROTOBUF && lost.find()) {
            throw SchemaException.invalid(
                    (int) clean.substring(0, lost.end()).lines().count(),
                    "a letter was replaced by U+FFFD; save the file as UTF-8, or write \\uFFFD if you mean that character");
        }
        return parsed;
    }

    /** Whether {@link #parse} may refuse or read otherwise a text that {@link #parseImported} accepts. */
    public static boolean hasStricterRules(SchemaType type, String text) {
        return type != SchemaType.PROTOBUF || LOST_LETTER.matcher(text).find();
    }

    /** As {@link #parse}, but accepts what other registries hold: lost letters, broken keywords of other drafts, any Avro name, unfit defaults. */
    public static ParsedSchema parseImported(
            SchemaType type, String text, List<Reference> references, Map<Integer, Definition> known) {
        return read(type, text, references, known, Rules.IMPORTED);
    }

    private static ParsedSchema read(
            SchemaType type, String text, List<Reference> references, Map<Integer, Definition> known, Rules rules) {
        String clean = clean(text);
        List<Reference> sorted = references.stream()
                .distinct()
                .sorted(Comparator.comparing(Reference::name))
                .toList();
        Map<String, Definition> imports = new Definition(type, clean, sorted).imports(known);
        Budget budget = new Budget(Budget.MAX_COMPILE_STEPS);
        Forms forms = Budget.bounded("compile", () -> switch (type) {
            case AVRO -> avro(JsonSource.read(clean, budget), imports, budget, rules);
            case JSON -> json(JsonSource.read(clean, budget), imports, budget, rules);
            case PROTOBUF -> protobuf(clean, imports, budget);
        });
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(forms.text)) {
            throw SchemaException.invalid("the schema has half of a Unicode surrogate pair");
        }
        Definition definition = new Definition(type, forms.content, sorted);
        // Nodes compile the normalised form, so it must keep the bounds too.
        CompiledSchema.compile(definition, known);
        return new ParsedSchema(definition, forms.text);
    }

    private static String clean(String text) {
        String clean = text == null
                ? ""
                : text.replaceFirst("^\uFEFF", "").replace("\r\n", "\n").replace('\r', '\n');
        if (clean.isBlank()) {
            throw SchemaException.invalid("the schema is empty");
        }
        if (clean.indexOf('\0') >= 0) {
            throw SchemaException.invalid("the schema has NUL characters; save the file as UTF-8, not UTF-16");
        }
        return clean;
    }

    private static Forms avro(JsonSource source, Map<String, Definition> imports, Budget budget, Rules rules) {
        JsonNode normalised = AvroParser.parse(source, imports, budget, rules).normalised();
        return new Forms(
                JsonTrees.sorted(normalised).toString(),
                (normalised.isTextual() ? normalised : source.root()).toString());
    }

    private static Forms json(JsonSource source, Map<String, Definition> imports, Budget budget, Rules rules) {
        MetaSchemas.check(source, new Budget(Budget.MAX_COMPILE_STEPS));
        if (rules == Rules.NEW) {
            JsonCompiler.compileNew(source, imports, budget);
        } else {
            JsonCompiler.compile(source, imports, budget);
        }
        return new Forms(
                JsonTrees.sorted(source.root()).toString(), source.root().toString());
    }

    private static Forms protobuf(String text, Map<String, Definition> imports, Budget budget) {
        boolean serialized = BASE64.matcher(text.strip()).matches();
        ProtoReader reader = new ProtoReader();
        FileDescriptorProto given = serialized ? ProtoLinker.decode(text) : reader.read(text);
        if (given.getMessageTypeCount()
                        + given.getEnumTypeCount()
                        + given.getExtensionCount()
                        + given.getServiceCount()
                        + given.getDependencyCount()
                == 0) {
            throw SchemaException.invalid(
                    "the schema declares nothing; send .proto text or one base64 FileDescriptorProto");
        }
        FileDescriptor file = new ProtoLinker(imports, budget).link(ProtoLinker.FILE_NAME, given, reader.lines());
        ProtoRules.check(file, reader.lines());
        String content = Base64.getEncoder()
                .encodeToString(ProtoNormaliser.normalise(file).toByteArray());
        if (!serialized) {
            return new Forms(content, text);
        }
        return new Forms(
                content,
                ProtoPrinter.print(new ProtoLinker(imports, new Budget(Budget.MAX_COMPILE_STEPS)).link(content)));
    }
}
