package io.penstock.controlplane.streams.decoding;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Turns;
import io.penstock.controlplane.streams.schema.BindingRows;
import io.penstock.controlplane.streams.schema.SchemaTexts;
import io.penstock.controlplane.streams.schema.StoredSubjects;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.schema.Binding;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaException;
import io.penstock.schema.SchemaType;
import io.penstock.schema.check.CompiledSchema;
import io.penstock.schema.check.Decoded;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Gives decoders their schemas from the registry, and bounds the processor time and memory that they take together. */
@ApplicationScoped
class RegistryDecoders implements Decoder.Factory {
    private static final long MAX_COMPILED_BYTES = 32 << 20;
    private static final int MAX_DECODING = 4;
    private static final int MAX_CALLERS_PER_ORGANIZATION = 64;
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    /** An import can give an id new content, so a compiled schema serves only the request that loaded it. */
    private record Key(AccountSchemas request, int id) {}

    private final Cache<Key, CompiledSchema> compiled = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_COMPILED_BYTES)
            .<Key, CompiledSchema>weigher((_, schema) -> (int) schema.memoryBytes())
            .expireAfterAccess(Duration.ofSeconds(10))
            .build();
    private final Turns turns = new Turns(1, MAX_DECODING, MAX_CALLERS_PER_ORGANIZATION, MAX_WAIT);
    private final AccountAccess access;
    private final BindingRows bindings;
    private final SchemaTexts texts;
    private final JetStream jetStream;
    private final Sql sql;

    RegistryDecoders(AccountAccess access, BindingRows bindings, SchemaTexts texts, JetStream jetStream, Sql sql) {
        this.jetStream = jetStream;
        this.access = access;
        this.bindings = bindings;
        this.texts = texts;
        this.sql = sql;
    }

    @Override
    public Decoder open(String account, String stream) {
        return new StreamDecoder(new AccountSchemas(account), stream);
    }

    /** One request's access to an account's registry. */
    private final class AccountSchemas implements StreamDecoder.Schemas {
        private final String account;
        private String orgId;

        AccountSchemas(String account) {
            this.account = account;
        }

        @Override
        public Optional<List<Binding>> bindings(String stream) {
            return read(() -> sql.exists("select from schema_text where account_id = ?1 limit 1", account)
                    ? Optional.of(bindings.bindings(account, stream))
                    : Optional.empty());
        }

        @Override
        public StoredSubjects subjects(String stream) {
            return JetStream.ifThere(() -> jetStream.streamAsKnown(account, stream))
                    .map(StoredSubjects::of)
                    .orElse(StoredSubjects.UNCHANGED);
        }

        @Override
        public Set<Integer> ids() {
            return Set.copyOf(read(
                    () -> sql.list("select id from schema_text where account_id = ?1", row -> row.getInt(1), account)));
        }

        @Override
        public Optional<StreamDecoder.Source> byId(int id, String preferredName) {
            return first(
                    "v.schema_id = ?2 order by v.name <> ?3, v.deleted, v.name, v.version desc",
                    account,
                    id,
                    preferredName);
        }

        @Override
        public Optional<StreamDecoder.Source> byBinding(Binding binding) {
            return first(
                    "v.name = ?2 and ?3 in (v.version, ?4) and not v.deleted order by v.version desc",
                    account,
                    binding.schema(),
                    binding.version(),
                    Binding.LATEST);
        }

        private Optional<StreamDecoder.Source> first(String condition, Object... arguments) {
            String query = "select v.schema_id, v.name, v.version, t.type from schema_version v"
                    + " join schema_text t on t.account_id = v.account_id and t.id = v.schema_id"
                    + " where v.account_id = ?1 and " + condition + " limit 1";
            Sql.Row<StreamDecoder.Source> source = row -> new StreamDecoder.Source(
                    row.getInt(1), row.getString(2), row.getInt(3), SchemaType.valueOf(row.getString(4)));
            return read(() -> sql.list(query, source, arguments)).stream().findFirst();
        }

        @Override
        public Decoded decode(int id, Binding.Framing framing, String messageType, byte[] payload) {
            try {
                return turns.take(orgId, () -> schema(id).decode(framing, messageType, payload));
            } catch (SchemaException e) {
                return new Decoded.Failed(e.getMessage());
            }
        }

        private CompiledSchema schema(int id) {
            Key key = new Key(this, id);
            CompiledSchema schema = compiled.getIfPresent(key);
            if (schema == null) {
                Map<Integer, Definition> known = read(() -> texts.withReferences(account, List.of(id)));
                if (!known.containsKey(id)) {
                    throw SchemaException.invalid("the schema has been deleted");
                }
                schema = CompiledSchema.compile(known.get(id), known);
                compiled.put(key, schema);
            }
            return schema;
        }

        private <T> T read(Supplier<T> query) {
            return access.require(account, Permission.MESSAGES_READ, (scope, _) -> {
                orgId = scope.orgId();
                return query.get();
            });
        }
    }
}
