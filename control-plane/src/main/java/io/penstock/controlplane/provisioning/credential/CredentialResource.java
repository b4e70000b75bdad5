package io.penstock.controlplane.provisioning.credential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.KeyType;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.RestResponse;

/** Users of an account, what was issued to them, and the short way to both. */
@Path("/v1")
@Tag("credentials")
@Produces("application/json")
@RunOnVirtualThread
public class CredentialResource {
    static final String DELIVERED = "secret_already_delivered";
    private static final Duration LONGEST_OVERLAP = Duration.ofDays(30);
    private static final String FORMAT = "`password` is for software that cannot read a .creds file. ";
    private static final String PASSWORD =
            "For the format `password`; only in this answer. Send it as a token, or as the password of any user name.";

    private final Caller caller;
    private final AccountRepository accounts;
    private final UserRepository users;
    private final IssuanceRepository issuances;
    private final Users userChanges;
    private final Issuing issuing;
    private final Revoking revoking;
    private final TopicChanges topicChanges;
    private final Commands commands;
    private final LedgerMirror ledger;
    private final CredentialViews views;
    private final Paging paging;

    CredentialResource(
            Caller caller,
            AccountRepository accounts,
            UserRepository users,
            IssuanceRepository issuances,
            Users userChanges,
            Issuing issuing,
            Revoking revoking,
            TopicChanges topicChanges,
            Commands commands,
            LedgerMirror ledger,
            CredentialViews views,
            Paging paging) {
        this.caller = caller;
        this.accounts = accounts;
        this.users = users;
        this.issuances = issuances;
        this.userChanges = userChanges;
        this.issuing = issuing;
        this.revoking = revoking;
        this.topicChanges = topicChanges;
        this.commands = commands;
        this.ledger = ledger;
        this.views = views;
        this.paging = paging;
    }

    /** A new user. */
    @Schema(input = true)
    public record UserCreate(
            @Doc(schema = "UserName")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.USER, message = Names.USER_RULE)
            String name,

            Boolean disabled,

            @Nullable @Doc(value = "A duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".", format = "duration-go")
            String jwtTtl,

            @Doc(
                    value =
                            "Such as `team:red`, for `{{tag(team)}}` in the group's template. They go into the next JWT.",
                    maxItems = 64,
                    maxLength = 256)
            List<String> tags,

            @Nullable
            @Doc(
                    value = "The user's own rates, which hold beside the account's. They go into the next JWT.",
                    schema = "RateLimitsPatch")
            JsonNode rateLimits,

            @Nullable @Doc(value = "Default: the account's group `default`.", id = "skg")
            String signingKeyGroupId) {}

    /** What may be changed. */
    @Schema(input = true, description = "Merge patch. A new name is in JWTs issued from then on.")
    public record UserPatch(
            @Doc(schema = "UserName") @Pattern(regexp = Names.USER, message = Names.USER_RULE)
            String name,

            Boolean disabled,

            @Nullable @Doc(value = "A duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".", format = "duration-go")
            String jwtTtl,

            @Doc(
                    value =
                            "Such as `team:red`, for `{{tag(team)}}` in the group's template. They go into the next JWT.",
                    maxItems = 64,
                    maxLength = 256)
            List<String> tags,

            @Nullable
            @Doc(
                    value = "The user's own rates, which hold beside the account's. They go into the next JWT.",
                    schema = "RateLimitsPatch")
            JsonNode rateLimits) {}

    /** What to issue; without a key one is made. */
    @Schema(input = true)
    public record IssueRequest(
            @Nullable
            @Doc(
                    value = "Public user nkey (U…) whose seed stays with you. Left out: a key is made and its seed is"
                            + " in `creds`, once.",
                    pattern = "^U[A-Z2-7]{55}$")
            @Pattern(regexp = Names.USER_KEY, message = Names.USER_KEY_RULE)
            String publicKey,

            @Nullable
            @Doc(
                    value =
                            "Default 2160h (90 d), 1m to 8760h. A duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".",
                    format = "duration-go")
            String ttl,

            @Doc("At most one JWT is issued for a user and this key, ever; later calls get its metadata "
                    + "with `code` secret_already_delivered.")
            @Size(min = 1, max = 255, message = "1 to 255 characters")
            String issueKey,

            @Nullable
            @Doc(
                    value = FORMAT + "Default: `creds`.",
                    values = {Issuing.CREDS, Issuing.PASSWORD})
            String format) {}

    /** What to issue in the place of what was issued before. */
    @Schema(input = true)
    public record RotateCredentialRequest(
            @Doc(value = "Without it a key is made.", pattern = "^U[A-Z2-7]{55}$", maxLength = 56)
            @Pattern(regexp = Names.USER_KEY, message = Names.USER_KEY_RULE)
            String publicKey,

            @Doc(value = "A duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".", format = "duration-go")
            String ttl,

            @Doc(
                    value = "How long what was issued before stays good; default 0s, at most 720h. A duration such as"
                            + " \"90s\", \"15m\", \"72h\", \"1h30m\".",
                    format = "duration-go")
            String overlap,

            @Doc(value = "Only this credential of the user ends. Default: all earlier ones.", id = "iss")
            String replaces,

            @Doc("At most one JWT is issued for a user and this key, ever; later calls get its metadata "
                    + "with `code` secret_already_delivered.")
            @Size(min = 1, max = 255, message = "1 to 255 characters")
            String issueKey,

            @Nullable
            @Doc(
                    value = FORMAT + "Default: `password` if the user has only passwords, else `creds`.",
                    values = {Issuing.CREDS, Issuing.PASSWORD})
            String format) {}

    /** A user and its first JWT in one step. */
    @Schema(input = true, example = "{\"name\": \"first-app\"}")
    public record CredentialCreate(
            @Doc(schema = "UserName")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.USER, message = Names.USER_RULE)
            String name,

            @Nullable @Doc(value = "Default: the account's group `default`.", id = "skg")
            String signingKeyGroupId,

            @Nullable @Doc(value = "The user's own rates, which hold beside the account's.", schema = "RateLimitsPatch")
            JsonNode rateLimits,

            @Nullable
            @Doc(
                    value = "Public user nkey (U…) whose seed stays with you. Left out: a key is made and its seed is"
                            + " in `creds`, once.",
                    pattern = "^U[A-Z2-7]{55}$")
            @Pattern(regexp = Names.USER_KEY, message = Names.USER_KEY_RULE)
            String publicKey,

            @Nullable
            @Doc(
                    value =
                            "Default 2160h (90 d), 1m to 8760h. A duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".",
                    format = "duration-go")
            String ttl,

            @Nullable
            @Doc(
                    value = FORMAT + "Default: `creds`.",
                    values = {Issuing.CREDS, Issuing.PASSWORD})
            String format) {}

    /** The one answer that may hold a seed. */
    @Schema
    public record IssueResult(
            CredentialViews.Issuance issuance,

            @Nullable @Doc("The user's JWT. Null in a replay.")
            String jwt,

            @Nullable
            @Doc("Whole text of a .creds file with the seed; only in this answer. Null when the key is "
                    + "yours, for a password, and in a replay.")
            String creds,

            @Nullable
            @Doc("For an MQTT device: 26 characters that work as its password, like the JWT. Null for other users, "
                    + "when the key is yours, and in a replay.")
            String shortPassword,

            @Nullable @Doc(PASSWORD) String password,

            @Nullable @Doc(value = "`secret_already_delivered` in a replay.", values = "secret_already_delivered")
            String code) {
        static IssueResult of(Issuing.Result result) {
            return new IssueResult(
                    result.issuance(),
                    result.jwt(),
                    result.creds(),
                    result.shortPassword(),
                    result.password(),
                    result.jwt() == null ? DELIVERED : null);
        }

        @Override
        public String toString() {
            return "IssueResult[" + issuance.id() + "]";
        }
    }

    /** The other answer that may hold a seed. */
    @Schema
    public record CredentialResult(
            CredentialViews.User user,
            CredentialViews.Issuance issuance,
            @Nullable String jwt,

            @Nullable @Doc("Whole text of a .creds file with the seed; only in this answer.")
            String creds,

            @Nullable @Doc(PASSWORD) String password,

            @Nullable @Doc(values = "secret_already_delivered")
            String code) {
        @Override
        public String toString() {
            return "CredentialResult[" + issuance.id() + "]";
        }
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/accounts/{account}/users")
    @Endpoint(id = "listUsers", summary = "List users")
    public Paging.Page<CredentialViews.User> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        String org = caller.onResource(account, scope -> accounts.get(scope, account).orgId);
        ledger.refresh(org, account);
        return caller.onResource(account, scope -> {
            List<UserEntity> rows = name == null
                    ? users.window(scope, "accountId", account, window, "deletedAt is null")
                    : users.window(scope, "accountId", account, window, "deletedAt is null and name = ?4", name);
            var page = paging.page(window, rows, row -> row.id, row -> row);
            return new Paging.Page<>(views.users(page.data()), page.page());
        });
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/accounts/{account}/users")
    @Consumes("application/json")
    @Endpoint(id = "createUser", summary = "Create a user", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<CredentialViews.User> create(@PathParam("account") String account, Body<UserCreate> body) {
        UserCreate form = body.read();
        Users.Settings settings = new Users.Settings(
                form.name(), form.signingKeyGroupId(), form.disabled(), form.jwtTtl(), form.tags(), form.rateLimits());
        return commands.inTransaction(
                        account, scope -> Outcome.of(views.user(userChanges.create(scope, account, settings))))
                .once(body)
                .created("/v1/users/");
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/users/{user}")
    @Endpoint(id = "getUser", summary = "Read a user")
    public RestResponse<CredentialViews.User> get(@PathParam("user") String id) {
        return Etags.ok(caller.onResource(id, scope -> views.user(users.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/users/{user}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateUser", summary = "Change a user", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<CredentialViews.User> update(
            @PathParam("user") String id, @HeaderParam("If-Match") String ifMatch, Body<UserPatch> body) {
        ObjectNode raw = body.object();
        UserPatch patch = body.read();
        return commands.inTransaction(id, scope -> userChanges.update(scope, id, ifMatch, raw, patch))
                .then(outcome -> {
                    if (patch.disabled() != null) {
                        // Also when nothing changed: an earlier call may have ended before account-service was told.
                        enforceDisabled(id);
                    }
                    if (!outcome.before().tags().equals(outcome.after().tags())) {
                        topicChanges.send(caller.reason("user.update"), caller.onResource(id, Scope::orgId), id);
                    }
                })
                .ok();
    }

    private void enforceDisabled(String id) {
        record Facts(UserEntity user, List<IssuanceEntity> open) {}
        Facts facts = caller.onResource(id, scope -> new Facts(users.get(scope, id), issuances.open(id)));
        userChanges.enforce(caller.reason("user.disable"), facts.user(), facts.open());
    }

    @DELETE
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/users/{user}")
    @Endpoint(
            id = "deleteUser",
            summary = "Delete a user and revoke what was issued",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("user") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> userChanges.delete(scope, id, ifMatch))
                .then(outcome -> {
                    String account = outcome.before().accountId();
                    int revoked = revoking.revoke("user.delete", account, issuing.openOf(id), "user deleted");
                    caller.onResource(id, scope -> {
                        userChanges.bury(scope, id, revoked);
                        return null;
                    });
                })
                .noContent();
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/users/{user}/actions/issue")
    @Consumes("application/json")
    @Endpoint(id = "issueCredential", summary = "Issue a JWT to a user", dryRun = true, parameters = "IdemKeyRequired")
    @Returns(status = 201, headers = "Location")
    public RestResponse<IssueResult> issue(@PathParam("user") String id, Body<IssueRequest> body) {
        IssueRequest form = body.read();
        Issuing.Options options =
                new Issuing.Options(form.publicKey(), Issuing.ttl(form.ttl()), form.issueKey(), form.format());
        return issueOnce(id, options, body, () -> issuing.issue(id, options));
    }

    private RestResponse<IssueResult> issueOnce(
            String id, Issuing.Options options, Body<?> body, Supplier<Issuing.Result> work) {
        return commands.of(work)
                .plan(() -> commands.rolledBack(id, scope -> Outcome.of(issuing.planned(scope, id, options))))
                .onceRequired(body)
                .answer(result -> Answer.of(201, IssueResult.of(result))
                        .replayedAs(new IssueResult(result.issuance(), null, null, null, null, DELIVERED))
                        .at("/v1/users/" + id + "/issuances"));
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/users/{user}/actions/rotate")
    @Consumes("application/json")
    @Endpoint(
            id = "rotateCredential",
            summary = "Issue a new JWT and revoke the earlier ones after an overlap",
            dryRun = true,
            parameters = "IdemKeyRequired")
    @Returns(
            status = 201,
            headers = {"ETag", "Location"})
    public RestResponse<IssueResult> rotate(@PathParam("user") String id, Body<RotateCredentialRequest> body) {
        RotateCredentialRequest form = body.read();
        String format = form.format() == null && form.publicKey() == null ? issuing.formatOf(id) : form.format();
        Issuing.Options options =
                new Issuing.Options(form.publicKey(), Issuing.ttl(form.ttl()), form.issueKey(), format);
        Duration overlap = form.overlap() == null
                ? Duration.ZERO
                : Issuing.span("overlap", form.overlap(), Duration.ZERO, LONGEST_OVERLAP, "from 0s to 720h");
        if (form.replaces() != null && !caller.onResource(id, _ -> issuances.isOfUser(form.replaces(), id))) {
            throw ProblemException.invalid("replaces", "not_found", "the id of a credential of this user");
        }
        return issueOnce(id, options, body, () -> {
            List<String> earlier = form.replaces() == null ? issuing.openOf(id) : List.of(form.replaces());
            Issuing.Result result = issuing.issue(id, options);
            if (result.jwt() != null) {
                retire(id, result.user().accountId(), earlier, overlap);
            }
            return result;
        });
    }

    private void retire(String id, String account, List<String> earlier, Duration overlap) {
        if (overlap.isZero()) {
            revoking.revoke("credential.rotate", account, earlier, "rotated");
            return;
        }
        caller.onResource(id, scope -> {
            revoking.schedule(scope, earlier, overlap);
            return null;
        });
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/users/{user}/actions/revoke")
    @Consumes("application/json")
    @Endpoint(
            id = "revokeUser",
            summary = "Revoke everything issued to a user",
            description =
                    "Live connections are closed within seconds. The user can be issued to again, with a new key.",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<CredentialViews.User> revoke(
            @PathParam("user") String id, @Doc(optional = true) Body<RevokeRequest> body) {
        String reason = body.read().text();
        List<String> open = issuing.openOf(id);
        return commands.of(() -> {
                    String account = caller.onResource(id, scope -> users.get(scope, id).accountId);
                    int revoked = revoking.revoke("credential.revoke", account, open, reason);
                    return commands.commit(id, scope -> userChanges.markRevoked(scope, id, revoked, reason));
                })
                .plan(() -> DryRun.action(Map.of("credentials", (long) open.size())))
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/accounts/{account}/credentials")
    @Consumes("application/json")
    @Endpoint(
            id = "createCredential",
            summary = "Create a user and issue to it in one step",
            dryRun = true,
            parameters = "IdemKeyRequired")
    @Returns(status = 201, headers = "Location")
    public RestResponse<CredentialResult> createCredential(
            @PathParam("account") String account, Body<CredentialCreate> body) {
        CredentialCreate form = body.read();
        Issuing.Options options = new Issuing.Options(form.publicKey(), Issuing.ttl(form.ttl()), null, form.format());
        Users.Settings settings =
                new Users.Settings(form.name(), form.signingKeyGroupId(), null, null, null, form.rateLimits());
        return commands.of(() -> {
                    // A user whose first issuance fails stays: it is shown with a failed issuance,
                    // and can be issued to again.
                    String user = commands.commit(
                            account, scope -> Outcome.of(userChanges.create(scope, account, settings).id));
                    Issuing.Result result = issuing.issue(user, options);
                    return new CredentialResult(
                            result.user(), result.issuance(), result.jwt(), result.creds(), result.password(), null);
                })
                .plan(() -> {
                    DryRun.requireKey(KeyType.USER, "public_key", options.publicKey());
                    return commands.rolledBack(
                            account, scope -> Outcome.of(views.user(userChanges.create(scope, account, settings))));
                })
                .onceRequired(body)
                .answer(result -> Answer.of(201, result)
                        .replayedAs(new CredentialResult(result.user(), result.issuance(), null, null, null, DELIVERED))
                        .at("/v1/users/" + result.user().id()));
    }
}
