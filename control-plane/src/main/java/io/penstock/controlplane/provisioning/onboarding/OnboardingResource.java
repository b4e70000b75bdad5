package io.penstock.controlplane.provisioning.onboarding;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.credential.IssuanceEntity;
import io.penstock.controlplane.provisioning.credential.IssuanceRepository;
import io.penstock.controlplane.provisioning.credential.LedgerMirror;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.support.sql.Sql;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** The checklist of an account. Every step is a fact: of the ledger, of CONNECT as the broker reported it, of the streams. */
@Path("/v1/accounts/{account}/onboarding")
@Tag("accounts")
@Produces("application/json")
@RunOnVirtualThread
public class OnboardingResource {
    private static final Logger LOG = Logger.getLogger(OnboardingResource.class);

    private final GroupRepository groups;
    private final RequestInfo request;
    private final Caller caller;
    private final AccountRepository accounts;
    private final IssuanceRepository issuances;
    private final LedgerMirror ledger;
    private final JetStream jetStream;
    private final Commands commands;
    private final Sql sql;

    OnboardingResource(
            RequestInfo request,
            Caller caller,
            AccountRepository accounts,
            IssuanceRepository issuances,
            LedgerMirror ledger,
            JetStream jetStream,
            Commands commands,
            Sql sql,
            GroupRepository groups) {
        this.groups = groups;
        this.request = request;
        this.caller = caller;
        this.accounts = accounts;
        this.issuances = issuances;
        this.ledger = ledger;
        this.jetStream = jetStream;
        this.commands = commands;
        this.sql = sql;
    }

    /** A step and when it was done. */
    @Schema
    public record OnboardingStep(boolean done, @Nullable Instant at) {}

    /** The first CONNECT. */
    @Schema
    public record OnboardingConnected(
            boolean done,
            @Nullable Instant at,
            @Nullable String clientLang,
            @Nullable String clientVersion,
            @Nullable String ip,
            @Nullable String userName) {}

    /** The list. */
    @Schema
    public record Onboarding(
            OnboardingStep credentialCreated,
            OnboardingConnected connected,
            OnboardingStep published,
            OnboardingStep streamCreated,

            @Doc("Whether you have hidden the list. Also true in an account with your own signing key, since the "
                    + "steps follow only issued credentials.")
            boolean dismissed) {}

    private record Facts(boolean hidden, List<IssuanceEntity> issued, boolean signsOwnUsers) {}

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Endpoint(id = "getOnboarding", summary = "Onboarding checklist")
    public Onboarding get(@PathParam("account") String id) {
        AccountEntity account = caller.onResource(id, scope -> accounts.get(request.authorize(scope), id));
        ledger.refresh(account.orgId, id);
        Facts facts = caller.onResource(
                id, scope -> new Facts(isHidden(scope, id), issuances.ofAccount(id), groups.countTenantHeld(id) > 0));
        return view(facts, streams(id));
    }

    @POST
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/dismiss")
    @Endpoint(id = "dismissOnboarding", summary = "Hide the checklist for yourself")
    public Onboarding dismiss(@PathParam("account") String id) {
        commands.commit(id, scope -> {
            sql.update(
                    "insert into onboarding_dismissal (account_id, principal_id, org_id) values (?1, ?2, ?3)"
                            + " on conflict do nothing",
                    accounts.get(scope, id).id,
                    scope.principal().userId(),
                    scope.orgId());
            return Outcome.of(null);
        });
        return get(id);
    }

    private boolean isHidden(Scope scope, String accountId) {
        return sql.exists(
                "select 1 from onboarding_dismissal where account_id = ?1 and principal_id = ?2",
                accountId,
                scope.principal().userId());
    }

    private List<StreamInfo> streams(String accountId) {
        try {
            return jetStream.streamsAsKnown(accountId, null);
        } catch (RuntimeException unreachable) {
            LOG.debugf("streams of %s are unknown: %s", accountId, unreachable.toString());
            return List.of();
        }
    }

    private static Onboarding view(Facts facts, List<StreamInfo> streams) {
        Stream<IssuanceEntity> given = facts.issued().stream().filter(issuance -> issuance.jti != null);
        Instant created = given.map(issuance -> issuance.issuedAt)
                .min(Comparator.naturalOrder())
                .orElse(null);
        IssuanceEntity first = facts.issued().stream()
                .filter(issuance -> issuance.firstConnectedAt != null)
                .min(Comparator.comparing(issuance -> issuance.firstConnectedAt))
                .orElse(null);
        Instant stream = earliest(streams.stream().map(info -> info.created().asText()));
        boolean published = streams.stream().anyMatch(info -> info.lastSeq() > 0);
        Instant stored = earliest(streams.stream()
                .filter(info -> info.messages() > 0)
                .map(info -> info.firstTime().asText()));
        return new Onboarding(
                new OnboardingStep(created != null, created),
                first == null
                        ? new OnboardingConnected(false, null, null, null, null, null)
                        : new OnboardingConnected(
                                true,
                                first.firstConnectedAt,
                                first.clientLang,
                                first.clientVersion,
                                first.clientIp,
                                first.userName),
                new OnboardingStep(published, stored),
                new OnboardingStep(stream != null, stream),
                facts.hidden() || facts.signsOwnUsers());
    }

    private static Instant earliest(Stream<String> times) {
        return times.map(OnboardingResource::instant)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private static Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException notATime) {
            return null;
        }
    }
}
