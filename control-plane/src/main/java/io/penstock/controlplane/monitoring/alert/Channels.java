package io.penstock.controlplane.monitoring.alert;

import static io.penstock.support.problem.ProblemException.invalid;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.mail.MailLimits;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.mail.Outbound;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.tenants.access.Senders;
import io.penstock.egress.WebhookUrl;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Changes of notification channels. Every method but {@link #mail} runs in its caller's transaction. */
@ApplicationScoped
class Channels {
    private final ChannelRepository rows;
    private final RuleRepository rules;
    private final ChannelSecrets secrets;
    private final Quotas quotas;
    private final Mails mails;
    private final MailLimits mailLimits;
    private final Outbound outbound;
    private final Background background;
    private final AlertLimits limits;
    private final Audit audit;
    private final Ids ids;
    private final Clock clock;
    private final Senders senders;

    Channels(
            ChannelRepository rows,
            RuleRepository rules,
            ChannelSecrets secrets,
            Quotas quotas,
            Mails mails,
            MailLimits mailLimits,
            Outbound outbound,
            Background background,
            AlertLimits limits,
            Audit audit,
            Ids ids,
            Clock clock,
            Senders senders) {
        this.rows = rows;
        this.rules = rules;
        this.secrets = secrets;
        this.quotas = quotas;
        this.mails = mails;
        this.mailLimits = mailLimits;
        this.outbound = outbound;
        this.background = background;
        this.limits = limits;
        this.audit = audit;
        this.ids = ids;
        this.clock = clock;
        this.senders = senders;
    }

    record Code(String text, Recipient to) {
        @Override
        public String toString() {
            return "Code";
        }
    }

    /** A changed channel, with its new signing secret or the code to mail; both may be null. */
    record Changed(ChannelEntity row, String secret, Code code) {
        @Override
        public String toString() {
            return "Changed[" + row.id + "]";
        }
    }

    Changed create(Scope scope, String name, ChannelEntity.Type type, Destinations.Destination to, boolean enabled) {
        rows.lock(scope.orgId());
        if (rows.count("orgId", scope.orgId()) >= limits.channels()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "An organisation has at most " + limits.channels() + " channels. Delete one first.");
        }
        ChannelEntity row = new ChannelEntity();
        row.id = ids.next("chan");
        row.orgId = scope.orgId();
        row.name = Names.display(name);
        row.type = type;
        row.target = to.target();
        if (to.secret() != null) {
            secrets.keep(row, to.secret());
        }
        row.enabled = enabled;
        row.createdAt = clock.instant();
        row.updatedAt = row.createdAt;
        Changed made = new Changed(
                row, type == ChannelEntity.Type.WEBHOOK ? secrets.newKey(row) : null, codeIfNeeded(scope, row));
        rows.persistAndFlush(row);
        record(scope, "created", row);
        return made;
    }

    /** Null leaves a value as it is. A new e-mail address needs a new confirmation. */
    Changed update(Scope scope, ChannelEntity row, String name, Destinations.Destination to, Boolean enabled) {
        List<Object> before = List.of(row.name, row.target, row.enabled);
        Code code = null;
        boolean newSecret = to != null && to.secret() != null;
        if (newSecret) {
            secrets.keep(row, to.secret());
        }
        if (to != null && !to.target().equals(row.target)) {
            row.target = to.target();
            row.confirmed = false;
            code = codeIfNeeded(scope, row);
        }
        row.name = name == null ? row.name : Names.display(name);
        row.enabled = Objects.requireNonNullElse(enabled, row.enabled);
        if (newSecret || !before.equals(List.of(row.name, row.target, row.enabled))) {
            save(scope, "updated", row);
        }
        return new Changed(row, null, code);
    }

    void delete(Scope scope, ChannelEntity row) {
        List<String> users = rules.namesUsing(row);
        if (!users.isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.HAS_DEPENDENTS,
                    "Alert rules send to this channel: " + String.join(", ", users) + ". Change or delete them first.");
        }
        rows.delete(row);
        record(scope, "deleted", row);
    }

    Changed rotateSecret(Scope scope, ChannelEntity row) {
        if (row.type != ChannelEntity.Type.WEBHOOK) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "Only a webhook has a signing secret.");
        }
        String secret = secrets.newKey(row);
        save(scope, "secret_rotated", row);
        return new Changed(row, secret, null);
    }

    Changed sendCode(Scope scope, ChannelEntity row) {
        Code code = codeIfNeeded(scope, row);
        if (code == null) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "This channel needs no confirmation.");
        }
        save(scope, "code_sent", row);
        return new Changed(row, null, code);
    }

    void confirm(Scope scope, ChannelEntity row, String code) {
        if (row.confirmed) {
            return;
        }
        if (!secrets.accepts(row, code)) {
            throw invalid("code", "this is not the code of the last mail, or it has expired");
        }
        row.confirmed = true;
        row.codeMac = null;
        save(scope, "confirmed", row);
    }

    /** After the commit. The mail has no text that the tenant chose, since its receiver has agreed to nothing yet. */
    void mail(Changed changed, Principal who) {
        if (changed.code() == null) {
            return;
        }
        String asker = Objects.requireNonNullElse(who.email(), "A Penstock customer");
        String words =
                asker + " wants to send Penstock alerts to this address. If you agree, give them this code within "
                        + ChannelSecrets.CODE_LIFE.toHours() + " hours:";
        String otherwise = "If you do nothing, you get no alerts.";
        background.run(
                "a confirmation mail",
                () -> mails.send(
                        changed.code().to(),
                        "Confirm this address for Penstock alerts",
                        words + "\n\n" + changed.code().text() + "\n\n" + otherwise + "\n",
                        "Confirm this address",
                        "<p>" + Mails.escaped(words) + "</p><p><b>"
                                + changed.code().text() + "</b></p>" + Mails.note(otherwise)));
    }

    /** The log gets no URL's path, which may hold a receiver's secret. */
    void record(Scope scope, String verb, ChannelEntity row) {
        String to = row.type == ChannelEntity.Type.EMAIL
                ? row.target
                : WebhookUrl.parse(row.target).origin();
        audit.success(
                scope,
                "notification_channel." + verb,
                path(scope.orgId()) + row.id,
                Map.of("name", row.name, "to", to, "enabled", row.enabled));
    }

    static String path(String orgId) {
        return "/v1/orgs/" + orgId + "/notification-channels/";
    }

    private Code codeIfNeeded(Scope scope, ChannelEntity row) {
        if (rows.mayReceive(row)) {
            return null;
        }
        quotas.require(row.orgId, Quotas.Kind.CONFIRMATIONS);
        senders.require(scope);
        Recipient to = mailLimits.admit(MailLimits.Kind.CHANNEL_CODE, scope, row.target);
        outbound.add(row.orgId, Outbound.Kind.CHANNEL_CODE, 1);
        return new Code(secrets.newCode(row), to);
    }

    private void save(Scope scope, String verb, ChannelEntity row) {
        row.updatedAt = clock.instant();
        rows.flush();
        // A pause that the former receiver asked for must not hold up a new one.
        rows.resume(row.id);
        record(scope, verb, row);
    }
}
