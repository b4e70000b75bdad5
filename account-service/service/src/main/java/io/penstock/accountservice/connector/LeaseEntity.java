package io.penstock.accountservice.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Lease;
import io.penstock.support.problem.ProblemException;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** A connector's lease for running, or for a test. Change it only while its account is locked. */
@Entity
@Table(name = "connector_lease")
class LeaseEntity {
    @Id
    String id;

    String accountId;
    String worker;
    long epoch;
    String document;
    String userPublicKey;
    String sealedSeed;
    Long issuedAt;
    Instant usedAt;

    static String id(String connector, boolean test) {
        if (!KeyRef.isId(connector)) {
            throw ProblemException.invalid("a connector id has 1 to 64 letters, digits, _ and -");
        }
        return test ? connector + "/test" : connector;
    }

    Lease lease() {
        try {
            return ConnectorJson.MAPPER.readValue(document, Lease.class);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("the lease " + id + " cannot be read", damaged);
        }
    }
}
