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
import com.networknt.schema.keyword.ItemsValidator;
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
import java.util.stream.Stream;

/**
 * Compiles one JSON Schema with counted keywords. It resolves every {@code $ref} at once and only among the schema's
 * references, so checking a message loads and compiles nothing.
 *
 * <p>The keywords that a document borrows from other drafts come last. A stored schema may never have been held to them,
 * so they must not keep it from opening: they get steps of their own, and fail as a {@link LateKeyword}.
 */
public final class JsonCompiler {
    private static final String BASE = "https://schema.invalid/";
    private static final int DIALECT_STEPS = 400;
    private static final int KEYWORD_STEPS = 12;
    private static final Set<String> COUNTS =
            Set.of("minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties");

    private final JsonSource source;
    private final Map<String, Definition> imports;
    private final Map<String, Dialect> dialects = new HashMap<>();
    private final Map<String, BoundedPattern> patterns = new HashMap<>();
    private final IdentityHashMap<JsonNode, Schema> schemas = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final Deque<Link> unresolved = new ArrayDeque<>();
    private final List<UnionKeyword> unions = new ArrayList<>();
    private final Deque<Runnable> borrowed = new ArrayDeque<>();

    /** Compiles the {@code $defs} of earlier drafts, which only the search for an {@code $id} or anchor needs. */
    private final Deque<Runnable> definitions = new ArrayDeque<>();

    private final Budget formChecks = new Budget(Budget.MAX_COMPILE_STEPS);
    private Budget budget;
    private Stage stage;
    private boolean collectsAnnotations;

    private enum Stage {
        /** All of a schema that is not stored yet. */
        NEW,
        /** What the drafts of a stored schema define. */
        OWN,
        /** The rest of a stored schema. */
        BORROWED
    }

    /** @param keyword takes the failure, or null if a failure refuses the schema */
    private record Link(RefValidator ref, JsonNode holder, LateKeyword keyword) {}

    private JsonCompiler(JsonSource source, Map<String, Definition> imports, Budget budget, Stage stage) {
        this.source = source;
        this.imports = imports;
        this.budget = budget;
        this.stage = stage;
    }

    /** Compiles a stored or imported schema. */
    public static JsonType compile(JsonSource source, Map<String, Definition> imports, Budget budget) {
        JsonCompiler compiler = new JsonCompiler(source, imports, budget, Stage.OWN);
        JsonType type = compiler.run();
        budget.spendBeyondLimit(Math.min(compiler.budget.used(), Budget.MAX_COMPILE_STEPS));
        return type;
    }

    /** Compiles a new schema. No stream depends on it yet, so any keyword that fails refuses it. */
    public static JsonType compileNew(JsonSource source, Map<String, Definition> imports, Budget budget) {
        return new JsonCompiler(source, imports, budget, Stage.NEW).run();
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
        Schema root;
        try {
            root = registry.getSchema(SchemaLocation.of(BASE), source.root());
        } catch (RuntimeException e) {
            throw explain(e, source.root(), "schema");
        }
        resolveAll();
        if (stage == Stage.OWN) {
            stage = Stage.BORROWED;
            budget = new Budget(Budget.MAX_COMPILE_STEPS);
        }
        while (!borrowed.isEmpty()) {
            borrowed.remove().run();
            resolveAll();
        }
        definitions.clear();
        return withIndexedUnions(new JsonType(root, schemas, targets, patterns));
    }

    private void resolveAll() {
        while (!unresolved.isEmpty()) {
            Link link = unresolved.element();
            try {
                resolve(link);
            } catch (RuntimeException e) {
                JsonNode ref = link.ref.getSchemaNode();
                fail(link.keyword, explain(e, ref, "$ref " + ref));
            }
            unresolved.remove();
        }
    }

    private void resolve(Link link) {
        Schema target = find(link.ref);
        if (!link.ref.getSchemaNode().asText().startsWith("#")) {
            // The library copies these tables for each reference to another document.
            SchemaContext context = target.getSchemaContext();
            budget.spend((long) context.getSchemaResources().size()
                    + context.getSchemaReferences().size()
                    + context.getDynamicAnchors().size());
        }
        targets.put(link.holder, target.getSchemaNode());
    }

    private Schema find(RefValidator ref) {
        while (true) {
            // Once the steps are used up, no further document is read.
            budget.spend(0);
            try {
                Schema target = ref.getSchemaRef().getSchema();
                if (target == null
                        || !(target.getSchemaNode().isObject()
                                || target.getSchemaNode().isBoolean())) {
                    throw new IllegalArgumentException("the target is not a schema");
                }
                // The library lists a schema before it is built, and would build one that failed during a check.
                target.getValidators();
                return target;
            } catch (RuntimeException e) {
                if (definitions.isEmpty() || ownCause(e).isPresent()) {
                    throw e;
                }
                while (!definitions.isEmpty()) {
                    definitions.remove().run();
                }
            }
        }
    }

    private void fail(LateKeyword keyword, RuntimeException failure) {
        if (keyword == null || stage != Stage.BORROWED) {
            throw failure;
        }
        keyword.fail(failure.getMessage());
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

    private static Optional<RuntimeException> ownCause(Exception failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(cause -> cause instanceof SchemaException || cause instanceof Budget.Exhausted)
                .map(RuntimeException.class::cast)
                .findFirst();
    }

    private RuntimeException explain(Exception failure, JsonNode at, String subject) {
        String reason = failure instanceof com.networknt.schema.SchemaException known && known.getError() != null
                ? known.getError().getMessage()
                : failure.getMessage();
        // Finding a line reads the whole text, which is too slow for each of many failures.
        return ownCause(failure)
                .orElseGet(() -> stage == Stage.BORROWED
                        ? SchemaException.invalid(String.valueOf(reason))
                        : source.mistake(at, subject + ": " + reason));
    }

    private Dialect counted(String id) {
        budget.spend(DIALECT_STEPS);
        Dialect draft = MetaSchemas.dialect(id, source);
        return AllDrafts.dialect(draft, keyword -> new Counting(keyword, draft));
    }

    private BoundedPattern pattern(String text) {
        return patterns.computeIfAbsent(text, _ -> new BoundedPattern(text, budget));
    }

    /** Wraps one of the library's keywords. */
    private final class Counting implements Keyword {
        private final Keyword standard;
        private final Dialect draft;

        Counting(Keyword standard, Dialect draft) {
            this.draft = draft;
            this.standard = standard;
        }

        @Override
        public String getValue() {
            return standard.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation at, JsonNode argument, Schema parent, SchemaContext context) {
            schemas.putIfAbsent(parent.getSchemaNode(), parent);
            try {
                if (AllDrafts.isBorrowed(getValue(), parent.getSchemaNode(), draft)) {
                    return postpone(at, argument, parent);
                }
                budget.spend(1);
                return create(at, argument, parent);
            } catch (Exception e) {
                RuntimeException failure = explain(e, argument, getValue());
                if (stage != Stage.BORROWED || failure instanceof Budget.Exhausted) {
                    // The library logs every exception that is not of its own type.
                    throw new com.networknt.schema.SchemaException(failure);
                }
                LateKeyword unusable = new LateKeyword(getValue(), at);
                unusable.fail(failure.getMessage());
                // A broken definition matters only to a $ref, which meets the failure itself.
                return standard instanceof NonValidationKeyword ? null : unusable;
            }
        }

        private KeywordValidator postpone(SchemaLocation at, JsonNode argument, Schema parent) {
            String name = getValue();
            budget.spend(1);
            if (stage == Stage.NEW) {
                MetaSchemas.checkBorrowed(name, parent.getSchemaNode(), source, formChecks);
            }
            if (!AllDrafts.statesARule(name, argument) || isReadByContains()) {
                return null;
            }
            LateKeyword late = new LateKeyword(name, at);
            Runnable compile = () -> {
                try {
                    late.complete(create(at, argument, parent));
                } catch (Exception e) {
                    fail(late, explain(e, argument, name));
                }
            };
            if (name.equals("$defs")) {
                definitions.add(compile);
                return null;
            }
            borrowed.add(compile);
            return late;
        }

        private boolean isReadByContains() {
            return getValue().equals("minContains") || getValue().equals("maxContains");
        }

        private KeywordValidator create(SchemaLocation at, JsonNode argument, Schema parent) throws Exception {
            String name = getValue();
            if (standard instanceof AnnotationKeyword
                    || isReadByContains()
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
                    : AllDrafts.validator(
                            standard, draft, at, overflows ? new IntNode(Integer.MAX_VALUE) : argument, parent);
            if (validator instanceof RefValidator ref) {
                LateKeyword late = stage == Stage.BORROWED ? new LateKeyword(name, at) : null;
                unresolved.add(new Link(ref, parent.getSchemaNode(), late));
                if (late != null) {
                    late.complete(new CountedKeyword(name, ref, cost, () -> collectsAnnotations));
                    return late;
                }
            } else if (validator instanceof PropertiesValidator properties) {
                validator = new PropertiesKeyword(properties, () -> collectsAnnotations);
            } else if (name.equals("anyOf") || name.equals("oneOf")) {
                unions.add(new UnionKeyword(validator, argument));
                validator = unions.getLast();
            }
            return standard instanceof NonValidationKeyword && !(validator instanceof ItemsValidator)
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
            String written = documentOf(unresolved.element().ref.getSchemaNode().asText());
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
            return JsonSource.read(content, budget).root();
        }

        @Override
        public JsonNode readTree(InputStream content, InputFormat format) throws IOException {
            return readTree(new String(content.readAllBytes(), StandardCharsets.UTF_8), format);
        }
    }
}
