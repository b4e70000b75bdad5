package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.NonValidationKeyword;
import com.networknt.schema.keyword.PropertiesValidator;
import com.networknt.schema.keyword.RefValidator;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import com.networknt.schema.serialization.NodeReader;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaException;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.JsonSource;
import io.penstock.schema.pattern.BoundedPattern;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compiles one JSON Schema with counted keywords. It resolves every {@code $ref} at once and only among the schema's
 * references, so checking a message loads and compiles nothing.
 */
public final class JsonCompiler {
    static final String BASE = "https://schema.invalid/";
    private static final int DIALECT_STEPS = 400;
    private static final int KEYWORD_STEPS = 12;
    private static final Set<String> UNCHECKED = Set.of(
            "format",
            "contentEncoding",
            "contentMediaType",
            "readOnly",
            "writeOnly",
            "discriminator",
            "notAllowed",
            "propertyDependencies");
    private static final Set<String> COUNTS =
            Set.of("minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties");

    private final JsonSource source;
    private final Map<String, Definition> imports;
    private final Budget budget;
    private final Map<String, Dialect> dialects = new HashMap<>();
    private final Map<String, BoundedPattern> patterns = new HashMap<>();
    private final IdentityHashMap<JsonNode, Schema> schemas = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final Deque<RefValidator> unresolved = new ArrayDeque<>();
    private final List<UnionKeyword> unions = new ArrayList<>();
    private boolean collectsAnnotations;

    /** Whether a document without {@code $schema} gets the draft that its keywords need. It is given in that draft. */
    private final Predicate<JsonSource> infers;

    /** The names of references that are not followed. */
    private final Set<String> leftOut;

    private boolean inferred;

    private JsonCompiler(
            JsonSource source,
            Map<String, Definition> imports,
            Set<String> leftOut,
            Budget budget,
            Predicate<JsonSource> infers) {
        this.infers = infers;
        this.source = source;
        this.imports = imports;
        this.leftOut = leftOut;
        this.budget = budget;
    }

    /**
     * An imported or older document may be valid only as draft 7. It is then read so, because its streams must go on. The
     * documents that it refers to, and those that refer to it, keep their own drafts.
     */
    public static JsonType compile(JsonSource source, Map<String, Definition> imports, Budget budget) {
        return read(source, imports, budget).type;
    }

    /** Compiles a new schema. No stream depends on it yet, so it is refused where a keyword would have no effect. */
    public static JsonType compileNew(JsonSource source, Map<String, Definition> imports, Budget budget) {
        JsonCompiler compiler = new JsonCompiler(source, imports, Set.of(), budget.rest(), _ -> true);
        JsonType type;
        try {
            type = compiler.run();
            budget.spend(compiler.budget.used());
        } catch (SchemaException | Budget.Exhausted e) {
            // This throws the schema's own mistakes.
            compile(source, imports, budget);
            List<String> names = imports.keySet().stream()
                    .filter(name -> IgnoredKeywords.needsLaterDraft(imports.get(name)))
                    .sorted()
                    .toList();
            throw SchemaException.invalid("the references " + names + " have no $schema, and fail in the draft that"
                    + " their keywords need: " + e.getMessage() + ". Refer to corrected versions of them");
        }
        IgnoredKeywords.requireNone(compiler.schemas.values());
        return type;
    }

    /**
     * @param infers the documents that got a later draft
     * @param obstacle why documents that are valid alone did not get theirs together
     */
    record Reading(JsonType type, Predicate<JsonSource> infers, Optional<String> obstacle) {}

    static Reading read(JsonSource source, Map<String, Definition> imports, Budget budget) {
        List<Predicate<JsonSource>> readings = List.of(_ -> true, later -> compilesAlone(later, imports.keySet()));
        Optional<String> obstacle = Optional.empty();
        for (Predicate<JsonSource> infers : readings) {
            JsonCompiler compiler = new JsonCompiler(source, imports, Set.of(), budget.rest(), infers);
            try {
                JsonType type = compiler.run();
                budget.spend(compiler.budget.used());
                return new Reading(type, infers, Optional.empty());
            } catch (SchemaException | Budget.Exhausted e) {
                if (!compiler.inferred) {
                    throw e;
                }
                obstacle = Optional.of(e.getMessage());
            }
        }
        Predicate<JsonSource> none = _ -> false;
        return new Reading(new JsonCompiler(source, imports, Set.of(), budget, none).run(), none, obstacle);
    }

    /** Whether a document is valid in the draft that it names, whatever its references hold. */
    private static boolean compilesAlone(JsonSource source, Set<String> references) {
        try {
            MetaSchemas.check(source, new Budget(Budget.MAX_COMPILE_STEPS));
            new JsonCompiler(source, Map.of(), references, new Budget(Budget.MAX_COMPILE_STEPS), _ -> false).run();
            return true;
        } catch (SchemaException | Budget.Exhausted _) {
            return false;
        }
    }

    private JsonNode inItsDraft(JsonSource document) {
        JsonSource later =
                IgnoredKeywords.withNeededDraft(document).filter(infers).orElse(null);
        if (later == null) {
            return document.root();
        }
        inferred = true;
        MetaSchemas.check(later, new Budget(Budget.MAX_COMPILE_STEPS));
        return later.root();
    }

    private JsonType run() {
        if (!source.root().isObject() && !source.root().isBoolean()) {
            throw source.mistake(source.root(), "a JSON Schema is an object, true or false");
        }
        Imports loader = new Imports();
        SchemaRegistry registry = SchemaRegistry.builder()
                .defaultDialectId(Dialects.getDraft7().getId())
                .dialectRegistry((id, _) -> dialects.computeIfAbsent(id, this::counted))
                .schemaLoader(loader)
                .nodeReader(loader)
                .schemaRegistryConfig(SchemaRegistryConfig.builder()
                        .preloadSchema(false)
                        .losslessNarrowing(true)
                        .regularExpressionFactory(text -> Evaluation.charged(pattern(text)))
                        .build())
                .build();
        try {
            Schema root = registry.getSchema(SchemaLocation.of(BASE), inItsDraft(source));
            while (!unresolved.isEmpty()) {
                RefValidator ref = unresolved.element();
                if (isLeftOut(ref)) {
                    unresolved.remove();
                    continue;
                }
                Schema target = ref.getSchemaRef().getSchema();
                if (target == null
                        || !(target.getSchemaNode().isObject()
                                || target.getSchemaNode().isBoolean())) {
                    throw new IllegalArgumentException("the target is not a schema");
                }
                if (!ref.getSchemaNode().asText().startsWith("#")) {
                    // The library copies these tables for each reference to another document.
                    SchemaContext context = target.getSchemaContext();
                    budget.spend((long) context.getSchemaResources().size()
                            + context.getSchemaReferences().size()
                            + context.getDynamicAnchors().size());
                }
                targets.put(ref.getParentSchema().getSchemaNode(), target.getSchemaNode());
                unresolved.remove();
            }
            return withIndexedUnions(new JsonType(root, schemas, targets, patterns));
        } catch (RuntimeException e) {
            JsonNode ref = unresolved.isEmpty() ? null : unresolved.element().getSchemaNode();
            throw ref == null ? explain(e, source.root(), "schema") : explain(e, ref, "$ref " + ref);
        }
    }

    private boolean isLeftOut(RefValidator ref) {
        String written = documentOf(ref.getSchemaNode().asText());
        if (leftOut.isEmpty() || written.isEmpty()) {
            return false;
        }
        String address = SchemaLocation.resolve(ref.getParentSchema().getSchemaLocation(), written);
        return namesOf(documentOf(address), written).anyMatch(leftOut::contains);
    }

    private static String documentOf(String address) {
        return address.split("#", -1)[0];
    }

    /** A reference's name may be the {@code $ref} as written or the address that it resolves to. */
    private static Stream<String> namesOf(String address, String written) {
        return Stream.of(address, address.replace(BASE, ""), written);
    }

    /** Has its own budget, because a stored schema must still compile. Annotations need every branch's path. */
    private JsonType withIndexedUnions(JsonType document) {
        Budget indexing = new Budget(Budget.MESSAGE_STEPS);
        try {
            if (!collectsAnnotations) {
                unions.forEach(union -> union.index(document, indexing));
            }
        } catch (Budget.Exhausted e) {
            // The remaining unions try each branch.
        }
        return document;
    }

    private RuntimeException explain(Exception failure, JsonNode at, String subject) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SchemaException || cause instanceof Budget.Exhausted) {
                return (RuntimeException) cause;
            }
        }
        String reason = failure instanceof com.networknt.schema.SchemaException known && known.getError() != null
                ? known.getError().getMessage()
                : failure.getMessage();
        return source.mistake(at, subject + ": " + reason);
    }

    private Dialect counted(String id) {
        budget.spend(DIALECT_STEPS);
        Dialect standard = MetaSchemas.dialect(id, source);
        Dialect.Builder dialect = Dialect.builder(standard.getId())
                .specificationVersion(standard.getSpecificationVersion())
                .idKeyword(standard.getIdKeyword())
                .unknownKeywordFactory((name, _) -> new Counting(new AnnotationKeyword(name)));
        standard.getKeywords().forEach((name, keyword) -> {
            // After draft 4, "id" is an unknown keyword like any other, but the library refuses it.
            boolean formerId = name.equals("id") && !name.equals(standard.getIdKeyword());
            if (!UNCHECKED.contains(name) && !formerId) {
                dialect.keyword(new Counting(keyword));
            }
        });
        return dialect.build();
    }

    private BoundedPattern pattern(String text) {
        return patterns.computeIfAbsent(text, _ -> new BoundedPattern(text, budget));
    }

    /** Wraps one of the library's keywords. */
    private final class Counting implements Keyword {
        private final Keyword standard;

        Counting(Keyword standard) {
            this.standard = standard;
        }

        @Override
        public String getValue() {
            return standard.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation at, JsonNode argument, Schema parent, SchemaContext context) {
            try {
                return create(at, argument, parent, context);
            } catch (Exception e) {
                // The library logs every exception that is not of its own type.
                throw new com.networknt.schema.SchemaException(explain(e, argument, getValue()));
            }
        }

        private KeywordValidator create(SchemaLocation at, JsonNode argument, Schema parent, SchemaContext context)
                throws Exception {
            String name = getValue();
            schemas.put(parent.getSchemaNode(), parent);
            budget.spend(1);
            if (standard instanceof AnnotationKeyword
                    || (name.startsWith("exclusive") && argument.isBoolean())
                    || (parent.getSchemaNode().isObject() && (name.equals("true") || name.equals("false")))) {
                return null;
            }
            budget.spend(KEYWORD_STEPS + (name.equals("enum") ? 0 : 8L * argument.size()));
            budget.spendBytes(4L
                    * (String.valueOf(at.getAbsoluteIri()).length()
                            + argument.asText().length()));
            if (name.equals("$dynamicRef") || name.equals("$recursiveRef")) {
                throw new IllegalArgumentException("not supported; use $ref");
            }
            if (name.equals("definitions") || name.equals("$defs")) {
                // The library keeps the full address of each definition as text.
                budget.spendBytes(4L * (1 + argument.size()) * at.toString().length());
            }
            collectsAnnotations |= name.startsWith("unevaluated");
            var cost = CountedKeyword.cost(name, argument);
            if (name.equals("pattern")) {
                var matching = new ValueKeywords(argument.asText(), pattern(argument.asText()), at);
                return new CountedKeyword(name, matching, cost, () -> collectsAnnotations);
            }
            if (name.equals("patternProperties")) {
                argument.forEachEntry((text, _) -> pattern(text));
            }
            boolean overflows = COUNTS.contains(name) && argument.isNumber() && !argument.canConvertToInt();
            KeywordValidator validator = ValueKeywords.NAMES.contains(name)
                    ? new ValueKeywords(name, parent.getSchemaNode(), at, budget)
                    : standard.newValidator(at, overflows ? new IntNode(Integer.MAX_VALUE) : argument, parent, context);
            if (validator instanceof RefValidator ref) {
                unresolved.add(ref);
            } else if (validator instanceof PropertiesValidator properties) {
                validator = new PropertiesKeyword(properties, () -> collectsAnnotations);
            } else if (name.equals("anyOf") || name.equals("oneOf")) {
                unions.add(new UnionKeyword(validator, argument));
                validator = unions.getLast();
            }
            return standard instanceof NonValidationKeyword
                    ? null
                    : new CountedKeyword(name, validator, cost, () -> collectsAnnotations);
        }
    }

    /** Replaces the library's loader, which reads from the class path. */
    private final class Imports extends SchemaLoader implements NodeReader {
        Imports() {
            super(List.of(), List.of());
        }

        @Override
        public InputStreamSource getSchemaResource(AbsoluteIri address) {
            String written = documentOf(unresolved.element().getSchemaNode().asText());
            String found = namesOf(address.toString(), written)
                    .map(imports::get)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .map(Definition::content)
                    .or(() -> inDefs(written))
                    .orElseThrow(
                            () -> new IllegalArgumentException("needs a reference of that name; nothing is fetched"));
            return () -> new ByteArrayInputStream(found.getBytes(StandardCharsets.UTF_8));
        }

        /** TypeBox refers to the {@code $id}s in {@code $defs}, which the library finds only from draft 2019-09 on. */
        private Optional<String> inDefs(String id) {
            JsonNode definition = source.root().path("$defs").path(id);
            if (!id.equals(definition.path("$id").textValue())) {
                return Optional.empty();
            }
            return Optional.of(definition.toString());
        }

        @Override
        public JsonNode readTree(String content, InputFormat format) {
            return inItsDraft(JsonSource.read(content, budget));
        }

        @Override
        public JsonNode readTree(InputStream content, InputFormat format) throws IOException {
            return readTree(new String(content.readAllBytes(), StandardCharsets.UTF_8), format);
        }
    }
}
