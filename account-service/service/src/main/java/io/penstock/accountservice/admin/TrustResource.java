package io.penstock.accountservice.admin;

import io.penstock.accountservice.operator.BootstrapFiles;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.statement.CalledByAnyone;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.support.sql.Transaction;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.Map;

/** The public files from which a node starts. A node has no secret, so it relies on this service's certificate. */
@Path("/internal/v1/trust")
@CalledByAnyone
@RunOnVirtualThread
public class TrustResource {
    private final OperatorKeys keys;

    TrustResource(OperatorKeys keys) {
        this.keys = keys;
    }

    public record Trust(String operatorPublicKey, Map<String, String> files) {}

    @GET
    public Trust get() {
        OperatorEntity operator = Transaction.call(keys::operator);
        return new Trust(operator.publicKey, BootstrapFiles.of(operator));
    }
}
