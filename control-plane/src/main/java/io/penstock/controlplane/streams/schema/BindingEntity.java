package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.tenancy.TenantEntity;
import io.penstock.schema.Binding;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Table;
import java.util.List;

/** The bindings that a stream is to have. The row outlives the stream, and a row without bindings stays until the stream is gone. */
@Entity
@Table(name = "schema_binding")
public class BindingEntity extends TenantEntity {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    public String accountId;
    public String stream;

    /** A JSON list of {@link Binding}. */
    public String bindings;

    /** The bound schema names. */
    public List<String> names;

    /** The stream that this one mirrors and takes its bindings from, or null. */
    public String origin;

    /** True for a mirror, and for the origin of a promoted one. Registrations do not wait for these. */
    public boolean standby;

    @Enumerated(EnumType.STRING)
    public BindingState state;

    public String reason;

    /** The registry's revision that last changed this stream's bundle. */
    public long wantedRevision;

    /** The registry's revision from which the stream's present bundle was made. */
    public long appliedRevision;

    /** Raised before each send, so a higher generation in the broker shows that the database has gone back. */
    public long generation;

    /** The creation time of the stream to which {@link #generation} applies. Null lets the next send replace any bundle. */
    public String streamCreated;

    static String idOf(String account, String stream) {
        return account + "/" + stream;
    }

    static List<String> namesOf(List<Binding> bindings) {
        return bindings.stream().map(Binding::schema).distinct().toList();
    }

    static String json(List<Binding> bindings) {
        return JSON.valueToTree(bindings).toString();
    }

    List<Binding> parsed() {
        try {
            return List.of(JSON.readValue(bindings, Binding[].class));
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("the stored bindings of " + id + " cannot be read", damaged);
        }
    }

    void enter(BindingState next, String why) {
        state = next;
        reason = why;
    }
}
