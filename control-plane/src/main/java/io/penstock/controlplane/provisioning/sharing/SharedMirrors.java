package io.penstock.controlplane.provisioning.sharing;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.Configs;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.streams.kv.KvForm;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Makes the mirror of a shared stream in the account that it is shared with. */
@ApplicationScoped
class SharedMirrors {
    private final StreamSetup streams;

    SharedMirrors(StreamSetup streams) {
        this.streams = streams;
    }

    /** A mirror to make. */
    record Mirror(
            String account,
            String origin,
            StreamShareResource.ExternalStream external,
            StreamShareResource.MirrorCreate form) {}

    /** Throws the refusal that {@link #create} would get. */
    void check(Mirror mirror, Optional<Instant> earlier) {
        streams.create(mirror.account(), kind(mirror), config(mirror), true, earlier);
    }

    void create(Mirror mirror, Optional<Instant> earlier) {
        streams.create(mirror.account(), kind(mirror), config(mirror), false, earlier);
    }

    private static StreamKind kind(Mirror mirror) {
        return StreamKind.KV_BUCKET.holds(mirror.origin()) ? StreamKind.KV_BUCKET : StreamKind.STREAM;
    }

    private static ObjectNode config(Mirror mirror) {
        StreamShareResource.MirrorCreate form = mirror.form();
        boolean bucket = kind(mirror) == StreamKind.KV_BUCKET;
        String name = Objects.requireNonNullElse(form.name(), kind(mirror).name(mirror.origin()));
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("name", name)
                .put("storage", form.storage())
                .put("num_replicas", form.numReplicas())
                .put("max_bytes", form.maxBytes())
                .put(bucket ? "ttl" : "max_age", form.maxAge());
        body.putObject("mirror")
                .put("name", mirror.origin())
                .putObject("external")
                .put("api", mirror.external().api())
                .put("deliver", mirror.external().deliver());
        ObjectNode given = ConfigCodec.merge(
                JsonNodeFactory.instance.objectNode(), (bucket ? Configs.KV_BUCKET : Configs.STREAM).toBroker(body));
        if (bucket && !name.matches(Names.BUCKET)) {
            throw Shares.invalid("mirror.name", "pattern", "1 to 251 letters, digits, _ and -");
        }
        return bucket ? KvForm.KV.stream(name, given) : given;
    }
}
