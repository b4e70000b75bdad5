package io.penstock.accountservice.admin;

import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.issue.ManagementCredentials;
import io.penstock.accountservice.issue.SecretText;
import io.penstock.accountservice.issue.SystemCredentials;
import io.penstock.accountservice.replica.Replicas;
import io.penstock.accountservice.rotation.SigningKeyRotation;
import io.penstock.accountservice.rotation.WrappingKeyRotation;
import io.penstock.accountservice.statement.CalledByOperator;
import io.penstock.accountservice.sync.Pushes;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The state of the keys, their rotation and export, and users of the system account. */
@Path("/internal/v1/admin/keys")
@CalledByOperator
@RunOnVirtualThread
public class AdminKeyResource {
    private final WrappingKeyRotation wrapping;
    private final SigningKeyRotation signing;
    private final KeyExport export;
    private final SystemCredentials systemCredentials;
    private final Pushes pushes;
    private final Replicas replicas;
    private final ServiceConfig config;
    private final CurrentStatement statement;

    AdminKeyResource(
            WrappingKeyRotation wrapping,
            SigningKeyRotation signing,
            KeyExport export,
            SystemCredentials systemCredentials,
            Pushes pushes,
            Replicas replicas,
            ServiceConfig config,
            CurrentStatement statement) {
        this.wrapping = wrapping;
        this.signing = signing;
        this.export = export;
        this.systemCredentials = systemCredentials;
        this.pushes = pushes;
        this.replicas = replicas;
        this.config = config;
        this.statement = statement;
    }

    /** @param dataKeys how many each wrapping key protects */
    public record Status(
            String store,
            List<Replicas.Replica> replicas,
            Map<String, Long> dataKeys,
            SigningKeyRotation.State signingKeys) {}

    public record KeyRequest(String publicKey, boolean force) {}

    /** @param warnings why some nodes may not take the user yet */
    public record SystemUserView(String userPublicKey, SecretText creds, Instant expiresAt, List<String> warnings) {}

    @GET
    public Status status() {
        return new Status(
                KeyExport.name(config.keystore().store()),
                Transaction.call(replicas::alive),
                wrapping.census(),
                signing.state());
    }

    @POST
    @Path("/actions/export")
    public KeyExport.Page export(After request) {
        return export.after(statement.get(), After.of(request));
    }

    @POST
    @Path("/actions/rewrap")
    public WrappingKeyRotation.Slice rewrap(After request) {
        return wrapping.rewrapAfter(statement.get(), After.of(request));
    }

    @GET
    @Path("/signing")
    public SigningKeyRotation.State signingKeys() {
        return signing.state();
    }

    @POST
    @Path("/signing/actions/switch")
    public SigningKeyRotation.State switchKey(KeyRequest request) {
        signing.switchFrom(statement.get(), publicKey(request));
        return signing.state();
    }

    @POST
    @Path("/signing/actions/sign-accounts")
    public SigningKeyRotation.Slice signAccounts(After request) {
        return signing.signAfter(After.of(request));
    }

    @POST
    @Path("/signing/actions/retire")
    public SigningKeyRotation.State retire(KeyRequest request) {
        signing.retire(statement.get(), publicKey(request), request.force());
        return signing.state();
    }

    @POST
    @Path("/system-user")
    public Response systemUser(ManagementCredentials.Request request) {
        SystemCredentials.SystemCredential user = systemCredentials.issue(statement.get(), request);
        return Response.status(201)
                .entity(new SystemUserView(user.userPublicKey(), user.creds(), user.expiresAt(), pushes.ownAccounts()))
                .build();
    }

    private static String publicKey(KeyRequest request) {
        if (request == null
                || request.publicKey() == null
                || !NKeys.isPublicKey(KeyType.OPERATOR, request.publicKey())) {
            throw ProblemException.invalid("public_key must be a signing key of the operator (O…)");
        }
        return request.publicKey();
    }
}
