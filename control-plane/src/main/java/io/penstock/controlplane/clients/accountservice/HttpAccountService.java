package io.penstock.controlplane.clients.accountservice;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.connectorapi.Lease;
import io.penstock.connectorapi.SealRequest;
import io.penstock.controlplane.clients.accountservice.AccountServiceApi.Acknowledgement;
import io.penstock.controlplane.clients.accountservice.AccountServiceApi.ActivationRequest;
import io.penstock.controlplane.clients.accountservice.AccountServiceApi.CredentialRequest;
import io.penstock.controlplane.clients.accountservice.AccountServiceApi.LedgerPage;
import io.penstock.controlplane.clients.accountservice.AccountServiceApi.RevokeRequest;
import io.penstock.controlplane.clients.accountservice.AccountServiceApi.Rotation;
import io.penstock.statement.StatementSecret;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.rest.client.reactive.QuarkusRestClientBuilder;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.rest.client.ext.ResponseExceptionMapper;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.client.api.QuarkusRestClientProperties;

/** account-service over HTTP. The breaker opens when it fails half of ten calls, and lets one through after five seconds. */
@ApplicationScoped
@CircuitBreaker(requestVolumeThreshold = 10, failureRatio = 0.5, delay = 5000, skipOn = ProblemException.class)
public class HttpAccountService implements AccountService {
    private static final Logger LOG = Logger.getLogger(HttpAccountService.class);
    private static final String SECRET = "penstock.statement.secret";

    /** Pages of the ledger that are read, newest first; a page has 100 entries. */
    private static final int MOST_LEDGER_PAGES = 20;

    private final AccountServiceApi api;
    private final Duration timeout;

    @Inject
    HttpAccountService(
            @ConfigProperty(name = "penstock.account-service.url") URI url,
            @ConfigProperty(name = SECRET) String secret,
            OutgoingTls tls,
            Clock clock) {
        this(url, secret, tls, clock, Duration.ofSeconds(8));
    }

    HttpAccountService(URI url, String secret, OutgoingTls tls, Clock clock, Duration timeout) {
        this.timeout = timeout;
        QuarkusRestClientBuilder builder = QuarkusRestClientBuilder.newBuilder();
        InternalTls.of(url, tls).ifPresent(trust -> builder.tlsConfiguration(trust.forTypedClient()));
        this.api = builder.baseUri(url.resolve("/"))
                .connectTimeout(InternalCalls.CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .property(QuarkusRestClientProperties.CONNECTION_POOL_SIZE, InternalCalls.MAX_CONNECTIONS)
                .property(QuarkusRestClientProperties.CONNECTION_TTL, InternalCalls.IDLE_SECONDS)
                .disableDefaultMapper(true)
                .register(new StatementFilter(StatementSecret.parse(SECRET, secret), clock))
                .register(new RefusalMapper())
                .build(AccountServiceApi.class);
    }

    @Override
    public AccountStatus putAccount(Reason why, String accountId, AccountSpec spec, boolean groupsFollow) {
        return await(why, api.putAccount(why, accountId, groupsFollow, spec));
    }

    @Override
    public AccountStatus getAccount(Reason why, String accountId) {
        return await(why, api.getAccount(why, accountId));
    }

    @Override
    public GroupStatus putGroup(Reason why, String accountId, String groupId, GroupSpec spec) {
        return await(why, api.putGroup(why, accountId, groupId, spec));
    }

    @Override
    public GroupStatus rotateGroup(Reason why, String accountId, String groupId, long keepPreviousSeconds) {
        return await(why, api.rotateGroup(why, accountId, groupId, new Rotation(keepPreviousSeconds)));
    }

    @Override
    public void deleteAccount(Reason why, String accountId) {
        await(why, api.deleteAccount(why, accountId));
    }

    @Override
    public void deleteGroup(Reason why, String accountId, String groupId) {
        await(
                why,
                api.deleteGroup(why, accountId, groupId)
                        .onFailure(failed -> failed instanceof Refusal refusal && refusal.notFound)
                        .recoverWithNull());
    }

    @Override
    public Sentinel putCallout(Reason why, String accountId, CalloutSpec spec) {
        return await(why, api.putCallout(why, accountId, spec));
    }

    @Override
    public Sentinel sentinel(Reason why, String accountId) {
        return await(why, api.sentinel(why, accountId));
    }

    @Override
    public void deleteCallout(Reason why, String accountId) {
        await(why, api.deleteCallout(why, accountId));
    }

    @Override
    public String accountJwt(Reason why, String accountId) {
        return await(why, api.accountJwt(why, accountId)).jwt();
    }

    @Override
    public Issued issue(Reason why, String accountId, String groupId, IssueCommand command) {
        return await(why, api.issue(why, accountId, groupId, command));
    }

    @Override
    public void putDeviceTopics(Reason why, String accountId, String userId, DeviceTopics topics) {
        await(why, api.putDeviceTopics(why, accountId, userId, topics));
    }

    @Override
    public Instant revoke(Reason why, String accountId, String userPublicKey, String reason, Instant before) {
        RevokeRequest request =
                new RevokeRequest(userPublicKey, Objects.requireNonNullElse(reason, ""), seconds(before));
        return Instant.ofEpochSecond(
                await(why, api.revoke(why, accountId, request)).revokedAt());
    }

    @Override
    public void liftRevocation(Reason why, String accountId, String userPublicKey) {
        boolean there = revocations(why, accountId).stream()
                .anyMatch(one -> one.userPublicKey().equals(userPublicKey));
        if (there) {
            await(why, api.liftRevocation(why, accountId, userPublicKey));
        }
    }

    @Override
    public List<Revocation> revocations(Reason why, String accountId) {
        return await(why, api.revocations(why, accountId)).revocations().stream()
                .map(row -> new Revocation(
                        row.userPublicKey(),
                        Instant.ofEpochSecond(row.revokedAt()),
                        Objects.requireNonNullElse(row.reason(), ""),
                        row.createdAt()))
                .sorted(Comparator.comparing(Revocation::userPublicKey))
                .toList();
    }

    @Override
    public String activate(Reason why, String accountId, ActivationCommand command) {
        ActivationRequest request = new ActivationRequest(
                command.importerPublicKey(),
                command.subject(),
                command.type(),
                command.notBefore(),
                seconds(command.expiresAt()));
        return await(why, api.activate(why, accountId, request)).token();
    }

    @Override
    public ManagementCredential managementCredential(Reason why, String accountId, int ttlSeconds) {
        return await(why, api.managementCredential(why, accountId, new CredentialRequest(ttlSeconds, why.action())));
    }

    @Override
    public List<LedgerEntry> ledger(Reason why, String accountId) {
        List<LedgerEntry> entries = new ArrayList<>();
        String cursor = null;
        int pages = 0;
        do {
            LedgerPage page = await(why, api.ledger(why, accountId, cursor));
            entries.addAll(page.data());
            cursor = page.nextCursor();
        } while (cursor != null && ++pages < MOST_LEDGER_PAGES);
        return entries;
    }

    @Override
    public List<ClientChange> clientChanges(Reason why) {
        return await(why, api.clientChanges(why)).data().stream()
                .map(row -> row.change().inAccount(row.accountId()))
                .toList();
    }

    @Override
    public void acknowledgeClientChanges(Reason why, List<String> ids) {
        await(why, api.acknowledge(why, new Acknowledgement(ids)));
    }

    @Override
    public ConnectedAccounts connectedAccounts(Reason why, Instant since) {
        return await(why, api.connectedAccounts(why, since.getEpochSecond(), true));
    }

    @Override
    public List<RegionStatus> regions(Reason why) {
        return await(why, api.regions(why)).regions();
    }

    @Override
    public List<JsonNode> nodes(Reason why) {
        return await(why, api.nodes(why)).nodes();
    }

    @Override
    public JsonNode clusters(Reason why) {
        return await(why, api.clusters(why));
    }

    @Override
    public JsonNode keptItems(Reason why) {
        return await(why, api.keptItems(why));
    }

    @Override
    public JsonNode changeCluster(Reason why, ClusterCommand command) {
        return await(why, api.changeCluster(why, command));
    }

    @Override
    public Map<String, String> sealConnectorSecrets(
            Reason why, String accountId, String connector, SealRequest request) {
        return await(why, api.sealConnectorSecrets(why, accountId, connector, request));
    }

    @Override
    public void putConnectorLease(Reason why, String accountId, String connector, Lease lease) {
        await(why, api.putConnectorLease(why, accountId, connector, lease));
    }

    private static Long seconds(Instant time) {
        return time == null ? null : time.getEpochSecond();
    }

    /** Refusals become problems of our own. Anything else is an I/O failure, which the breaker counts. */
    private <T> T await(Reason why, Uni<T> call) {
        try {
            return InternalCalls.await(call, timeout);
        } catch (IOException failed) {
            if (failed.getCause() instanceof Refusal refusal) {
                LOG.warnf("account-service refused %s (%s): %s", why.action(), why.requestId(), refusal.getMessage());
                if (refusal.problem != null) {
                    throw refusal.problem;
                }
            }
            if (failed instanceof SSLException) {
                LOG.warnf("account-service cannot be called (%s): %s", why.requestId(), failed.getMessage());
            }
            throw new UncheckedIOException("account-service does not answer", failed);
        }
    }

    /** An answer with a status of 300 or more. {@code problem} is null if account-service itself failed. */
    private static final class Refusal extends ProcessingException {
        private static final long serialVersionUID = 1;

        /** Whether account-service itself says so. A proxy's 404 proves nothing. */
        private final boolean notFound;

        private final ProblemException problem;

        Refusal(int status, JsonNode body) {
            super(status + " " + body.path("code").asText(""));
            this.notFound = status == 404
                    && ErrorCode.NOT_FOUND.code().equals(body.path("code").asText());
            this.problem = status >= 500 ? unavailable(body) : problem(status, body);
        }

        /** A working account-service gives these answers, so they must not open the breaker for its other calls. */
        private static ProblemException unavailable(JsonNode body) {
            String detail = switch (body.path("code").asText("")) {
                case "restoring" -> "The service is being restored from a backup.";
                case "issuing_disabled" -> "The operator has switched off the issuing of credentials.";
                case "broker_unavailable" -> "The nodes or their metadata leader do not answer.";
                default -> null;
            };
            return detail == null
                    ? null
                    : ProblemException.of(ErrorCode.UNAVAILABLE, detail).header("Retry-After", "5");
        }

        private static ProblemException problem(int status, JsonNode body) {
            String code = body.path("code").asText("");
            ErrorCode ours = switch (code) {
                case "secret_already_delivered" -> ErrorCode.SECRET_ALREADY_DELIVERED;
                case "account_suspended" -> ErrorCode.ACCOUNT_SUSPENDED;
                case "validation_failed" -> ErrorCode.VALIDATION_FAILED;
                case "version_mismatch" -> ErrorCode.OPERATION_IN_PROGRESS;
                case "rate_limited" -> ErrorCode.RATE_LIMITED;
                case "key_in_use",
                        GROUP_REMOVED,
                        "tenant_held_key",
                        "auth_callout_enabled",
                        "too_many_credentials",
                        "too_many_revocations" -> ErrorCode.STATE_CONFLICT;
                default -> ErrorCode.DEPENDENCY_FAILED;
            };
            String detail = ours == ErrorCode.VALIDATION_FAILED || ours == ErrorCode.STATE_CONFLICT
                    ? body.path("detail").asText(ours.title())
                    : ours.title() + " (account-service: " + (code.isEmpty() ? status : code) + ").";
            ProblemException problem = ProblemException.of(ours, detail);
            return code.equals(GROUP_REMOVED) ? problem.param(GROUP_REMOVED, true) : problem;
        }
    }

    private static final class RefusalMapper implements ResponseExceptionMapper<RuntimeException> {
        @Override
        public boolean handles(int status, MultivaluedMap<String, Object> headers) {
            return status >= 300;
        }

        @Override
        public RuntimeException toThrowable(Response answer) {
            try {
                byte[] body = answer.hasEntity() ? answer.readEntity(byte[].class) : new byte[0];
                return new Refusal(answer.getStatus(), AccountServiceApi.JSON.readTree(body));
            } catch (IOException notJson) {
                return new ProcessingException("the answer with status " + answer.getStatus() + " is not JSON");
            }
        }
    }
}
