package io.penstock.controlplane.streams.decoding;

import com.google.common.base.Suppliers;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.streams.schema.StoredSubjects;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.schema.Binding;
import io.penstock.schema.Binding.Framing;
import io.penstock.schema.SchemaType;
import io.penstock.schema.check.Decoded;
import io.penstock.schema.check.SchemaIds;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses a message's schema as its binding says, or without a binding by its header or Confluent framing. */
final class StreamDecoder implements Decoder {
    /** Any binary payload can look framed. After this many look-ups, ids are first tested against the account's list. */
    private static final int MAX_SINGLE_LOOKUPS = 32;

    private static final int MAX_REMEMBERED_IDS = 1_000;

    /** The streams whose bindings one request loads for their dead letters. */
    private static final int MAX_ORIGINS = 64;

    /** A message that carries a schema id, or is a dead letter, contains one of these. */
    private static final List<String> ID_MARKERS = List.of("\0", "Schema-Id", "-Dead-S");

    /** Publishers can set any header, and the database refuses NUL. */
    private static final Pattern STREAM_NAME = Pattern.compile("\\P{Cntrl}{1,255}");

    record Source(int id, String name, int version, SchemaType type) {}

    interface Schemas {
        /** Returns nothing if the account has no schemas at all. */
        Optional<List<Binding>> bindings(String stream);

        StoredSubjects subjects(String stream);

        Set<Integer> ids();

        Optional<Source> byId(int id, String preferredName);

        Optional<Source> byBinding(Binding binding);

        Decoded decode(int id, Framing framing, String messageType, byte[] payload);
    }

    private record Result(RawMessage message, Messages.DecodedPayload decoded) {}

    private record Origin(List<Binding> bindings, StoredSubjects subjects) {}

    private record Wanted(int id, String name) {}

    private final Schemas schemas;
    private final Supplier<Optional<List<Binding>>> bindings;
    private final Supplier<Set<Integer>> ids;
    private final Supplier<StoredSubjects> subjects;
    private final Map<Wanted, Optional<Source>> byId = new HashMap<>();
    private final Map<Binding, Optional<Source>> byBinding = new HashMap<>();
    private final Map<String, Origin> byOrigin = new HashMap<>();

    /** A search tests a message and then shows it. Weak, so that an idle tail keeps nothing. */
    private WeakReference<Result> last = new WeakReference<>(null);

    StreamDecoder(Schemas schemas, String stream) {
        this.schemas = schemas;
        this.bindings = Suppliers.memoize(() -> schemas.bindings(stream));
        this.subjects = Suppliers.memoize(
                () -> bindings.get().orElseThrow().isEmpty() ? StoredSubjects.UNCHANGED : schemas.subjects(stream));
        this.ids = Suppliers.memoize(schemas::ids);
    }

    @Override
    public Messages.DecodedPayload decode(RawMessage message) {
        Result result = last.get();
        if (result == null || !result.message.equals(message)) {
            result = new Result(message, chooseAndDecode(message));
            last = new WeakReference<>(result);
        }
        return result.decoded;
    }

    private Messages.DecodedPayload chooseAndDecode(RawMessage message) {
        if (bindings.get().isEmpty()) {
            return null;
        }
        Map<String, List<String>> headers = Messages.headers(message.headers());
        Binding binding = subjects.get()
                .binding(bindings.get().get(), message.subject())
                .or(() -> deadLetterBinding(headers))
                .orElse(null);
        List<String> header = headers.get(Binding.ID_HEADER);
        byte[] payload = message.payload();
        boolean framed = binding == null ? header == null : binding.framing() == Framing.CONFLUENT;
        Optional<Source> source;
        if (framed) {
            source = source(SchemaIds.ofPayload(payload, 0, payload.length), binding);
        } else {
            source = header == null ? source(binding) : source(SchemaIds.ofHeader(header.getFirst()), binding);
        }
        String messageType = framed || binding == null ? null : binding.messageType();
        return source.filter(found -> framed || found.type != SchemaType.JSON)
                .map(found -> view(
                        found,
                        schemas.decode(found.id, framed ? Framing.CONFLUENT : Framing.PLAIN, messageType, payload)))
                .orElse(null);
    }

    /** Returns the binding of the stream and subject that a dead letter came from. */
    private Optional<Binding> deadLetterBinding(Map<String, List<String>> headers) {
        List<String> stream = headers.get("Penstock-Dead-Stream");
        List<String> subject = headers.get("Penstock-Dead-Subject");
        if (stream == null
                || subject == null
                || !STREAM_NAME.matcher(stream.getFirst()).matches()) {
            return Optional.empty();
        }
        if (byOrigin.size() < MAX_ORIGINS) {
            byOrigin.computeIfAbsent(stream.getFirst(), this::origin);
        }
        return Optional.ofNullable(byOrigin.get(stream.getFirst()))
                .flatMap(origin -> origin.subjects.binding(origin.bindings, subject.getFirst()));
    }

    private Origin origin(String stream) {
        List<Binding> bound = schemas.bindings(stream).orElse(List.of());
        return new Origin(bound, bound.isEmpty() ? StoredSubjects.UNCHANGED : schemas.subjects(stream));
    }

    private static Messages.DecodedPayload view(Source source, Decoded decoded) {
        return switch (decoded) {
            case Decoded.Json(String json, String type) ->
                new Messages.DecodedPayload(
                        source.id, source.name, source.version, source.type.name(), type, json, false, null);
            case Decoded.Failed(String reason) ->
                new Messages.DecodedPayload(
                        source.id, source.name, source.version, source.type.name(), null, null, false, reason);
        };
    }

    private Optional<Source> source(Binding binding) {
        return byBinding.computeIfAbsent(binding, schemas::byBinding);
    }

    private Optional<Source> source(int id, Binding binding) {
        if (id == SchemaIds.NONE
                || (byId.size() >= MAX_SINGLE_LOOKUPS && !ids.get().contains(id))) {
            return Optional.empty();
        }
        if (byId.size() >= MAX_REMEMBERED_IDS) {
            byId.clear();
        }
        return byId.computeIfAbsent(
                new Wanted(id, binding == null ? "" : binding.schema()),
                wanted -> schemas.byId(wanted.id, wanted.name));
    }

    @Override
    public List<String> widen(List<String> texts) {
        if (texts.isEmpty() || bindings.get().isEmpty()) {
            return texts;
        }
        boolean unmarkedBinary = bindings.get().get().stream()
                .filter(binding -> binding.framing() == Framing.PLAIN)
                .flatMap(binding -> source(binding).stream())
                .anyMatch(source -> source.type != SchemaType.JSON);
        List<String> widened =
                Stream.concat(texts.stream(), ID_MARKERS.stream()).toList();
        int bytes = String.join("", widened).getBytes(StandardCharsets.UTF_8).length;
        return unmarkedBinary || bytes > StreamScans.MAX_TEXT_BYTES ? List.of() : widened;
    }
}
