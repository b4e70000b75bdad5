package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.JwtEncoder;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.GroupScopes;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.function.Predicate;

/** Whether a user may publish or subscribe. The broker decides, by the claims that are in force. */
@Path("/v1")
@Tag("connections")
@Produces("application/json")
@RunOnVirtualThread
public class AccessResource {
    /** Stands for `{{subject()}}` of a user that has no valid JWT. */
    private static final String NO_KEY = "U" + "A".repeat(55);

    private final Caller caller;
    private final UserKeys keys;
    private final GroupRepository groups;
    private final AccountRepository accounts;
    private final Accounts templates;
    private final AccountViews views;
    private final GroupScopes scopes;
    private final NodeQuestions nodes;

    AccessResource(
            Caller caller,
            UserKeys keys,
            GroupRepository groups,
            AccountRepository accounts,
            Accounts templates,
            AccountViews views,
            GroupScopes scopes,
            NodeQuestions nodes) {
        this.caller = caller;
        this.keys = keys;
        this.groups = groups;
        this.accounts = accounts;
        this.templates = templates;
        this.views = views;
        this.scopes = scopes;
        this.nodes = nodes;
    }

    /** The entry that decides: as it is in force, as it was written, and where. */
    @Schema
    public record AccessRule(
            @Doc("The entry as it is in force.") String subject,

            @Doc("The entry before its functions were filled in.")
            String template,

            @Doc(values = {"signing_key_group", "preset", "default_permissions", "service"})
            String source) {}

    /** The verdict and its reason. */
    @Schema
    public record AccessCheck(
            boolean allowed,

            @Doc(
                    values = {
                        "allow_rule",
                        "no_allow_list",
                        "deny_rule",
                        "not_in_allow_list",
                        "other_queue",
                        "other_inboxes",
                        "reserved",
                        "restricted",
                        "login_refused"
                    })
            String reason,

            @Nullable AccessRule rule,

            @Nullable @Doc("The cause of `restricted` and `login_refused`.")
            String detail,

            @Nullable @Doc("The subject that was judged, if a mapping changes it.")
            String mappedTo,

            @Doc("Deny entries whose messages an allowed wildcard subscription does not get.")
            List<String> withheld,

            @Doc("A refused subject is still allowed as the reply to a received request.")
            boolean repliesAllowed,

            @Doc(id = "skg") String signingKeyGroupId,
            String signingKeyGroupName,

            @Doc(
                    value = "Whether the user can log in now. Without a valid JWT the answer is for its next one.",
                    values = {"valid", "none", "disabled"})
            String credential,

            @Doc("A change of the group has not reached the broker yet.")
            boolean syncing) {}

    private record Facts(UserKeys.Login login, GroupEntity group, ScopeTemplate template, PermissionSet defaults) {}

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/users/{user}/access")
    @Endpoint(id = "checkAccess", summary = "Ask whether a user may publish or subscribe")
    public AccessCheck check(
            @PathParam("user") String user,
            @QueryParam("action")
                    @Doc(
                            value = "What the user would do.",
                            values = {"publish", "subscribe"},
                            required = true)
                    String action,
            @QueryParam("subject")
                    @Doc(value = "With wildcards only for `subscribe`.", maxLength = 255, required = true)
                    String subject,
            @QueryParam("queue") @Doc(value = "The queue group of a subscription.", maxLength = 255) String queue) {
        Facts facts = caller.onResource(user, scope -> facts(scope, user));
        ObjectNode question =
                question(action, subject == null ? "" : subject.strip(), queue == null ? "" : queue.strip());
        UserKeys.Login login = facts.login();
        if (facts.group().publicKey == null) {
            throw notInForce();
        }
        question.put("signing_key", facts.group().publicKey)
                .put("user_key", login.key() == null ? NO_KEY : login.key())
                .put("user_name", login.name());
        ArrayNode tags = question.putArray("tags");
        login.tags().forEach(tag -> tags.add(JwtEncoder.signedTag(tag)));
        JsonNode verdict = nodes.ask(login.user().accountId, NodeQuestions.Operation.ACCESS, question).parts().stream()
                .findFirst()
                .orElseThrow(AccessResource::notInForce)
                .data();
        return new AccessCheck(
                verdict.path("allowed").asBoolean(),
                verdict.path("reason").asText(),
                verdict.has("rule") ? rule(facts, action, verdict) : null,
                verdict.path("detail").textValue(),
                verdict.path("mapped_to").textValue(),
                verdict.path("withheld").valueStream().map(JsonNode::asText).toList(),
                verdict.path("replies_allowed").asBoolean(),
                facts.group().id,
                facts.group().name,
                login.user().disabled ? "disabled" : login.key() == null ? "none" : "valid",
                facts.group().observedGeneration < facts.group().desiredGeneration);
    }

    private Facts facts(Scope scope, String user) {
        UserKeys.Login login = keys.login(scope, user);
        GroupEntity group = groups.get(scope, login.user().groupId);
        PermissionSet defaults = views.defaultPermissions(accounts.get(scope, group.accountId));
        return new Facts(login, group, templates.template(group), defaults);
    }

    private static ObjectNode question(String action, String subject, String queue) {
        boolean publish = "publish".equals(action);
        if (!publish && !"subscribe".equals(action)) {
            throw ProblemException.invalidQuery("action", "must be publish or subscribe");
        }
        if (!SubjectPatterns.isPattern(subject)) {
            throw ProblemException.invalidQuery("subject", "must be a subject, such as orders.new");
        }
        if (publish && Subjects.hasWildcard(subject)) {
            throw ProblemException.invalidQuery("subject", "a message is published to a subject without * or >");
        }
        if (!queue.isEmpty() && (publish || !SubjectPatterns.isPattern(queue))) {
            throw ProblemException.invalidQuery("queue", "must be the name of a subscription's queue group");
        }
        return JsonNodeFactory.instance
                .objectNode()
                .put("action", action)
                .put("subject", subject)
                .put("queue", queue.isEmpty() ? null : queue);
    }

    private AccessRule rule(Facts facts, String action, JsonNode verdict) {
        String written = verdict.path("template").asText();
        boolean denies = "deny_rule".equals(verdict.path("reason").asText());
        Predicate<ScopeTemplate> holds = template -> {
            ScopeTemplate.SubjectPermission lists =
                    "publish".equals(action) ? template.publish() : template.subscribe();
            return (denies ? lists.deny() : lists.allow()).contains(written);
        };
        ScopeTemplate template =
                facts.template().orPermissions(facts.defaults()).withDefaults();
        String source;
        if (!holds.test(template) && written.startsWith("$SYS.")) {
            source = "service";
        } else if (!holds.test(template) && holds.test(scopes.compiled(template))) {
            source = "preset";
        } else {
            source = facts.template().hasPermissions() ? "signing_key_group" : "default_permissions";
        }
        return new AccessRule(verdict.path("rule").asText(), written, source);
    }

    private static ProblemException notInForce() {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE, "The user's signing-key group has not reached the broker yet.")
                .header("Retry-After", "1");
    }
}
