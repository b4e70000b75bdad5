package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;

/** The broker has no dry run of a publish. These checks give the refusals that follow from the account's and the stream's settings. */
@ApplicationScoped
public class PublishChecks {
    private static final int JETSTREAM_OFF = 10039;

    private final AccountAccess access;
    private final AccountViews accounts;
    private final JetStream jetStream;

    PublishChecks(AccountAccess access, AccountViews accounts, JetStream jetStream) {
        this.access = access;
        this.accounts = accounts;
        this.jetStream = jetStream;
    }

    /** The dry run of writing one key or counter. */
    public static DryRun planEntry(StreamAccess.Found stream, long bytes) {
        requireAcceptedBy(stream.info(), bytes);
        return DryRun.action(Map.of("entries", 1L));
    }

    /** Checks a message against the account, and against the stream that would acknowledge it. */
    public void requireAccepted(String account, String subject, long bytes) {
        requireFits(
                bytes, access.require(account, (_, row) -> accounts.limits(row).payloadBytes()));
        try {
            jetStream.streamsAsKnown(account, subject).stream()
                    .filter(info -> !info.noAck())
                    .forEach(info -> requireAcceptedBy(info, bytes));
        } catch (ProblemException refused) {
            if (!Integer.valueOf(JETSTREAM_OFF).equals(refused.params().get("err_code"))) {
                throw refused;
            }
        }
    }

    /** {@code limit} is the account's; -1 for none. */
    public static void requireFits(long bytes, long limit) {
        if (limit >= 0 && bytes > limit) {
            throw refusal("the payload has " + bytes + " bytes, and the account's maximum message size is " + limit);
        }
    }

    public static void requireAcceptedBy(StreamInfo stream, long bytes) {
        if (stream.isSealed()) {
            throw refusal("the stream has sealed set");
        }
        long limit = stream.maxMsgSize();
        if (limit > 0 && bytes > limit) {
            throw refusal("the payload has " + bytes + " bytes, and the stream's max_msg_size is " + limit);
        }
    }

    public static ProblemException refusal(String reason) {
        return ProblemException.of(ErrorCode.BROKER_REJECTED, "The broker would refuse: " + reason + ".");
    }
}
