package io.penstock.controlplane.people.sso;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.PublicIssuers;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.resteasy.reactive.RestResponse;

/** An organisation's identity provider. Keycloak is changed outside of transactions, under a lease; a repeated call mends a failed one. */
@Path("/v1/orgs/{org}/sso")
@Tag("sign-in")
@Produces("application/json")
@RunOnVirtualThread
public class SsoResource {
    /** Keycloak would replace {@code ${…}} with a value of the operator's vault. */
    private static final String PLAIN = "(?!.*\\$\\{)[\\x20-\\x7e]*";

    private static final String NOT_PLAIN = "printable ASCII only, and no dollar sign before an opening brace";

    private final RequestInfo request;
    private final Tenancy tenancy;
    private final SignInSettings settings;
    private final Discovery discovery;
    private final IdentityBroker broker;
    private final Audit audit;
    private final Clock clock;
    private final URI publicUrl;
    private final URI realmUrl;
    private final SignInMails mails;
    private final ClientCheck check;

    /** The settings as they are shown. */
    @Schema
    public record Sso(
            boolean configured,
            @Nullable String issuer,
            @Nullable String clientId,
            @Nullable String requiredDomain,

            @Nullable @Doc("Why nobody can sign in through the provider until it is changed; null while it works.")
            String suspendedReason,

            @Doc("Register it at the provider.") String redirectUri,

            @Doc("Where members start to sign in through the provider.")
            String signInUrl,

            String etag)
            implements Tagged {}

    /** The provider to use. */
    @Schema(input = true)
    public record SsoPut(
            @Doc(
                    value = "The provider's issuer, or the address of its discovery document.",
                    examples = "https://login.example.com")
            @NotBlank(message = "an address such as https://login.example.com is needed")
            @Size(max = 500, message = "at most 500 characters")
            String issuer,

            @NotBlank(message = "the client's id at the provider is needed")
            @Size(max = 255, message = "at most 255 characters")
            @Pattern(regexp = PLAIN, message = NOT_PLAIN)
            String clientId,

            @Nullable
            @Doc(value = "Never shown. May be left out while issuer and client id stay the same.", writeOnly = true)
            @Size(max = 1000, message = "at most 1,000 characters")
            @Pattern(regexp = PLAIN, message = NOT_PLAIN)
            String clientSecret,

            @Nullable
            @Doc(
                    value = "Admits only identities whose claim `hd`, the Google Workspace domain, is this. Left out,"
                            + " it stays while the issuer does. An empty string lifts it. Google's issuer needs it.",
                    maxLength = 253)
            @Pattern(
                    regexp = "|[a-z0-9][a-z0-9.-]{0,188}\\.[a-z0-9-]{2,63}",
                    message = "one domain in ASCII, such as example.com")
            String requiredDomain) {
        public SsoPut {
            issuer = pasted(issuer);
            clientId = pasted(clientId);
            clientSecret = pasted(clientSecret);
            if (requiredDomain != null) {
                requiredDomain = Objects.toString(pasted(requiredDomain), "")
                        .toLowerCase(Locale.ROOT)
                        .replaceFirst("^@(?=.)", "");
            }
        }

        private static String pasted(String text) {
            String clean =
                    text == null ? "" : text.replaceAll("[\\p{Cf}\\u00a0]", " ").strip();
            return clean.isEmpty() ? null : clean;
        }
    }

    /** A change that has begun. {@code since} is null if it ends the provider's sessions. */
    private record Begun(Instant lease, String domain, Instant since) {}

    SsoResource(
            RequestInfo request,
            Tenancy tenancy,
            SignInSettings settings,
            Discovery discovery,
            IdentityBroker broker,
            Audit audit,
            Clock clock,
            @ConfigProperty(name = "penstock.public-url") URI publicUrl,
            @ConfigProperty(name = "penstock.identity-url") Optional<URI> identityUrl,
            @ConfigProperty(name = "quarkus.oidc.auth-server-url") URI realm,
            SignInMails mails,
            ClientCheck check) {
        this.request = request;
        this.tenancy = tenancy;
        this.settings = settings;
        this.discovery = discovery;
        this.broker = broker;
        this.audit = audit;
        this.clock = clock;
        this.publicUrl = publicUrl;
        this.realmUrl = identityUrl.orElse(realm).resolve(realm.getRawPath().replaceFirst("/?$", "/"));
        this.mails = mails;
        this.check = check;
    }

    @GET
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    @Endpoint(
            id = "getSso",
            summary = "Read the single sign-on settings",
            description = "Answers also while no provider is set, so that `redirect_uri` can be registered first.")
    public RestResponse<Sso> get(@PathParam("org") String org) {
        return Etags.ok(tenancy.onOrganization(request.principal(), org, this::view));
    }

    @PUT
    @Requires(Permission.ORGANIZATION_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "putSso",
            summary = "Set the OpenID Connect provider",
            description = "Reads the issuer's discovery document. Another issuer or a new `required_domain` ends "
                    + "the provider's sessions and removes its links to people; 409 has_dependents while "
                    + "`require_sso` is on. 409 operation_in_progress while another change runs.")
    public RestResponse<Sso> put(
            @PathParam("org") String org, @HeaderParam("If-Match") String ifMatch, Body<SsoPut> body) {
        SsoPut form = body.read();
        SignInSettings.Row present = tenancy.onOrganization(request.principal(), org, scope -> locked(scope, ifMatch));
        refusePublic(form.issuer(), domain(present, form.issuer(), form));
        Provider provider = discovery.read(form.issuer());
        // An outage or a refusal must not cost the organisation its present provider.
        broker.requireAccepted(org, provider);
        Begun begun = tenancy.onOrganization(
                request.principal(), org, scope -> begin(scope, locked(scope, ifMatch), provider, form));
        try {
            broker.put(org, provider, form.clientId(), form.clientSecret(), begun.domain());
        } catch (RuntimeException failed) {
            tenancy.runAs(org, scope -> settings.release(scope, begun.lease()));
            throw failed;
        }
        // The caller's session may have come through the provider that is gone now.
        return Etags.ok(tenancy.runAs(org, request.principal(), scope -> finish(scope, begun, provider, form)));
    }

    private Begun begin(Scope scope, SignInSettings.Row row, Provider provider, SsoPut form) {
        boolean sameIssuer = provider.issuer().equals(row.issuer());
        String domain = domain(row, provider.issuer(), form);
        refusePublic(provider.issuer(), domain);
        boolean endsSessions = !sameIssuer || (domain != null && !domain.equals(row.domain()));
        // A suspended provider has no sessions to lose.
        if (endsSessions && row.rules().ssoSince() != null) {
            refuseWhileRequired(row);
        }
        if (form.clientSecret() == null && !(sameIssuer && form.clientId().equals(row.clientId()))) {
            throw secretNeeded();
        }
        if (!sameIssuer && row.issuer() != null) {
            // Keycloak cannot get the former secret back, so a failure from here on leaves no provider.
            settings.retireProvider(scope);
            mails.providerRemoved(scope, row.issuer());
            audit.success(scope, "sso.removed", path(scope.orgId()), Map.of("issuer", row.issuer()));
        }
        return new Begun(
                settings.lease(scope), domain, endsSessions ? null : row.rules().ssoSince());
    }

    /** A client that does not know the field must not lift the restriction. */
    private static String domain(SignInSettings.Row row, String issuer, SsoPut form) {
        if (form.requiredDomain() != null) {
            return SsoPut.pasted(form.requiredDomain());
        }
        boolean same = row.issuer() != null && Discovery.base(row.issuer()).equals(Discovery.base(issuer));
        return same ? row.domain() : null;
    }

    private static void refusePublic(String issuer, String domain) {
        PublicIssuers.refusal(issuer, domain).ifPresent(refusal -> {
            throw ProblemException.invalid(refusal.field(), "public_issuer", refusal.reason());
        });
    }

    private Sso finish(Scope scope, Begun begun, Provider provider, SsoPut form) {
        if (!settings.release(scope, begun.lease())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "Another change overtook this one. Save the provider again.");
        }
        // A token's auth_time has whole seconds.
        Instant since =
                Objects.requireNonNullElse(begun.since(), clock.instant().truncatedTo(ChronoUnit.SECONDS));
        settings.saveProvider(scope, provider.issuer(), form.clientId(), begun.domain(), since);
        mails.providerSaved(scope, provider.issuer(), form.clientId(), begun.domain());
        audit.success(
                scope,
                "sso.updated",
                path(scope.orgId()),
                Map.of(
                        "issuer",
                        provider.issuer(),
                        "client_id",
                        form.clientId(),
                        "required_domain",
                        Objects.toString(begun.domain(), "")));
        return view(scope);
    }

    @POST
    @Path("/actions/test")
    @Requires(Permission.ORGANIZATION_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "testSso",
            summary = "Test a provider's client ID and secret",
            description = "Saves nothing. `client_secret` is required, because the stored one cannot be read back. "
                    + "The provider gets up to four token requests, some with a wrong secret.")
    public ClientCheck.SsoTest test(@PathParam("org") String org, Body<SsoPut> body) {
        SsoPut form = body.read();
        String redirectUri =
                tenancy.onOrganization(request.principal(), org, this::view).redirectUri();
        if (form.clientSecret() == null) {
            throw ProblemException.invalid("client_secret", "required", "enter the secret to test it");
        }
        return check.run(discovery.read(form.issuer()), form.clientId(), form.clientSecret(), redirectUri);
    }

    @DELETE
    @Requires(Permission.ORGANIZATION_WRITE)
    @Endpoint(
            id = "deleteSso",
            summary = "Remove the provider",
            description = "Ends its sessions. 409 has_dependents while `require_sso` is on. Harmless when repeated.")
    public RestResponse<Void> delete(@PathParam("org") String org, @HeaderParam("If-Match") String ifMatch) {
        Instant lease = tenancy.onOrganization(request.principal(), org, scope -> {
            SignInSettings.Row row = locked(scope, ifMatch);
            refuseWhileRequired(row);
            if (row.issuer() != null) {
                settings.removeProvider(scope);
                mails.providerRemoved(scope, row.issuer());
                audit.success(scope, "sso.removed", path(org), Map.of("issuer", row.issuer()));
            }
            return settings.lease(scope);
        });
        try {
            broker.remove(org);
        } finally {
            tenancy.runAs(org, scope -> settings.release(scope, lease));
        }
        return RestResponse.noContent();
    }

    static ProblemException secretNeeded() {
        return ProblemException.invalid("client_secret", "required", "a new issuer or client needs its secret");
    }

    private static void refuseWhileRequired(SignInSettings.Row row) {
        if (row.rules().requireSso()) {
            throw ProblemException.of(
                    ErrorCode.HAS_DEPENDENTS, "The organisation requires single sign-on. Turn that off first.");
        }
    }

    private SignInSettings.Row locked(Scope scope, String ifMatch) {
        SignInSettings.Row row = settings.lock(scope);
        Etags.check(ifMatch, Etags.ofVersion(row.ssoVersion()));
        row.refuseWhileLeased();
        return row;
    }

    private Sso view(Scope scope) {
        SignInSettings.Row row = settings.read(scope);
        return new Sso(
                row.issuer() != null,
                row.issuer(),
                row.clientId(),
                row.domain(),
                PublicIssuers.refusal(row.issuer(), row.domain())
                        .map(PublicIssuers.Refusal::reason)
                        .orElse(null),
                realmUrl + "broker/" + scope.orgId() + "/endpoint",
                publicUrl.resolve("/sso/" + scope.orgId()).toString(),
                Etags.ofVersion(row.ssoVersion()));
    }

    private static String path(String org) {
        return "/v1/orgs/" + org + "/sso";
    }
}
