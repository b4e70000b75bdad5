package io.penstock.broker.client;

import io.penstock.broker.Account;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.Identity;
import io.penstock.broker.memory.MemoryHolder;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.permission.Permissions;
import java.util.concurrent.atomic.AtomicLong;

/** What one bound connection has charged to its account: itself, its subscriptions and its reply entries. On its loop. */
public final class SubscriptionMemory implements MemoryHolder {

    /** The heap bytes of a connection with its channel, parser and session. */
    private static final int CONNECTION_BYTES = 5 * 1024;

    /** The heap bytes of a tag without its text. */
    private static final int TAG_BYTES = 48;

    private final AccountConnection connection;

    /** Null while the connection is not bound. */
    private MemoryShare share;

    /** The control plane and the operator must get in when the memory is used up. */
    private boolean exempt;

    private long permissionBytes;

    /** Written by the loop. */
    private final AtomicLong charged = new AtomicLong();

    public SubscriptionMemory(AccountConnection connection) {
        this.connection = connection;
    }

    /** Charges the connection itself; false when the account is refused more memory. */
    public boolean bind(Account account, Identity identity, ConnectRequest request) {
        share = account.memory().subscriptions();
        exempt = identity.management() || account.isSystem();
        if (!exempt) {
            share.add(this);
        }
        long credentials = 2L * length(request.user()) + length(request.password()) + length(request.token());
        return tryCharge(CONNECTION_BYTES
                + credentials
                + (long) TAG_BYTES * identity.tags().size()
                + 2L
                        * (length(request.jwt())
                                + length(request.name())
                                + length(request.language())
                                + length(request.version())
                                + (identity.grant() == null
                                        ? 0
                                        : identity.grant().bytes())));
    }

    /** Charges the permissions of a tenant-signed user in place of its former ones; a template may multiply its tags. */
    public boolean chargePermissions(Identity identity, Permissions permissions) {
        if (!identity.tenantSigned()) {
            return true;
        }
        release(permissionBytes);
        long bytes = permissions.bytes();
        boolean granted = tryCharge(bytes);
        permissionBytes = granted ? bytes : 0;
        return granted;
    }

    private static int length(String text) {
        return text == null ? 0 : text.length();
    }

    public boolean tryCharge(long bytes) {
        if (share == null) {
            return false;
        }
        if (exempt) {
            share.charge(bytes);
        } else if (!share.tryCharge(bytes)) {
            return false;
        }
        charged.addAndGet(bytes);
        return true;
    }

    public void release(long bytes) {
        if (share != null) {
            charged.addAndGet(-bytes);
            share.release(bytes);
        }
    }

    /** Releases everything. */
    public void unbind() {
        if (share != null) {
            share.remove(this);
            release(charged.get());
            share = null;
            permissionBytes = 0;
        }
    }

    @Override
    public long charged() {
        return charged.get();
    }

    @Override
    public void evict(Runnable done) {
        connection.lane.loop.execute(() -> {
            connection.closeWithReason(ClosedReason.SUBSCRIPTION_MEMORY_EXCEEDED);
            // Its subscriptions leave the graph within the next turns, and nobody else must be cut off for them.
            unbind();
            done.run();
        });
    }
}
