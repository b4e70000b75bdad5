package io.penstock.jetstream.host;

import io.penstock.broker.Management;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.state.header.Headers;
import java.util.function.Consumer;

/**
 * A request to the API.
 *
 * @param account the account on the loop that has the request now
 * @param subject the subject without a domain: begins with {@code $JS.API.}
 * @param reply where the answer goes; null when nobody wants one
 * @param heard when it reached this node, by its steady clock. A node that leads only since then skips it, because the
 *     former leader may have run it
 * @param answered runs, on any loop, when this node sends the answer; may be null
 * @param formerName the name that the client used for the promoted stream in the subject; empty for any other request
 */
public record ApiCall(
        HostedAccount account,
        String subject,
        String reply,
        byte[] headers,
        byte[] body,
        MessageOrigin origin,
        long heard,
        CallScope scope,
        Runnable answered,
        String formerName) {
    /** As a client sends it. */
    public ApiCall(
            HostedAccount account,
            String subject,
            String reply,
            byte[] headers,
            byte[] body,
            MessageOrigin origin,
            long heard) {
        this(account, subject, reply, headers, body, origin, heard, CallScope.ACCOUNT, null, "");
    }

    /** A request that the metadata has passed on, as if it were heard now. */
    public static ApiCall of(HostedAccount account, StreamAssignment.Request request) {
        long now = account.host().loop().steady();
        return new ApiCall(
                account, request.subject(), request.reply(), Headers.NONE, request.body(), request.origin(), now);
    }

    /** The same request on the subject of the stream that has taken over a name. */
    public ApiCall redirected(String newSubject, String usedName) {
        return new ApiCall(account, newSubject, reply, headers, body, origin, heard, scope, answered, usedName);
    }

    public ApiCall withBody(byte[] newBody) {
        return new ApiCall(account, subject, reply, headers, newBody, origin, heard, scope, answered, formerName);
    }

    /** The name that the request's body and its answer have for the stream in the subject. */
    public String askedName(String stream) {
        return formerName.isEmpty() ? stream : formerName;
    }

    /** The same request, for this region's catalog to answer without looking further. */
    public ApiCall checked(Runnable whenAnswered) {
        CallScope next = scope.isChecked() ? scope : CallScope.CHECKED;
        return new ApiCall(account, subject, reply, headers, body, origin, heard, next, whenAnswered, formerName);
    }

    /** The same update, with the right to change a superseded stream's role. */
    public ApiCall withNewRole() {
        return new ApiCall(
                account, subject, reply, headers, body, origin, heard, CallScope.NEW_ROLE, answered, formerName);
    }

    /** Whether a node asks it for its part of another request, which is the one that is counted and audited. */
    public boolean isPart() {
        return origin == null && scope != CallScope.ACCOUNT;
    }

    /** How new the answer is asked to be, by the header {@code Penstock-Consistency}; null when nothing is asked. */
    public String consistency() {
        return headers.length == 0 ? null : Headers.value(headers, "Penstock-Consistency");
    }

    /** Whether the control plane asks, and not a client of the tenant. */
    public boolean management() {
        return origin != null && origin.management();
    }

    /** Whether the control plane or a node asks. Nobody else can name a management inbox as the reply. */
    public boolean trusted() {
        return management() || Management.isInbox(reply());
    }

    /** The same request, to be answered from the loop of {@code other}. */
    public ApiCall on(HostedAccount other) {
        return other == account
                ? this
                : new ApiCall(other, subject, reply, headers, body, origin, heard, scope, answered, formerName);
    }

    /** Runs {@code action} with this request on the loop of another host, and ends the turn there. */
    public void continueOn(GroupHost host, Consumer<ApiCall> action) {
        host.execute(() -> action.accept(on(host.account(account.name()))));
    }

    /** The same request, as if it had reached this node at another time. */
    public ApiCall heardAt(long steady) {
        return new ApiCall(account, subject, reply, headers, body, origin, steady, scope, answered, formerName);
    }

    /** Leaves the request to the next leader. It must have had no effect and no answer on this node. */
    public void skip() {
        GroupHosts hosts = account.host().hosts();
        continueOn(hosts.control(), moved -> hosts.catalog().skipped(moved));
    }
}
