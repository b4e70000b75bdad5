package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;

/** What the broker's error codes mean to a user of the API. */
final class BrokerErrors {
    private BrokerErrors() {}

    static ProblemException problem(JsonNode error) {
        int code = error.path("err_code").asInt();
        int status = error.path("code").asInt();
        String said = error.path("description").asText("no description");
        ProblemException problem = explained(code, status, withApiAdvice(said))
                .param("err_code", code)
                .param("description", said);
        return isRestriction(code, said) ? problem.param(JetStream.RESTRICTED, true) : problem;
    }

    /** The broker has no code of its own for a restriction, because NATS clients know only those of nats-server. */
    private static boolean isRestriction(int code, String said) {
        return (code == 10002 || code == 10023) && said.contains("is in force");
    }

    /** The broker advises NATS clients to use metadata where this API has fields. */
    private static String withApiAdvice(String said) {
        return said.replace("their metadata has penstock.single_replica=true", "they ask for exactly 1")
                .replace("set the stream metadata penstock.single_replica to \"true\"", "ask for exactly 1 replica")
                .replace("; lower max_bytes", "; lower the maximum size")
                .replaceFirst("^(?:stream|consumer) metadata penstock\\.(?=\\w)", "");
    }

    private static ProblemException explained(int code, int status, String said) {
        if (code == 10002 && said.endsWith("is in force: payment_overdue")) {
            return of(
                    ErrorCode.PAYMENT_REQUIRED,
                    "Streams cannot grow because an invoice is overdue. Pay it under Billing, and the service resumes by itself.");
        }
        if (code == 10003 && status == 409) {
            return of(ErrorCode.STATE_CONFLICT, "The broker refused: " + said + ".");
        }
        if (code == 10194 && said.contains("region")) {
            return of(ErrorCode.UNAVAILABLE, "The broker says: " + said + ". Try again when it is back.");
        }
        if (said.contains("the archive is unavailable")
                || said.contains("uploads to the archive have stalled")
                || (code == 10194 && said.contains("unreachable"))) {
            return of(ErrorCode.UNAVAILABLE, "The broker says: " + said + ".");
        }
        return switch (code) {
            case 10058 -> of(ErrorCode.ALREADY_EXISTS, "A stream of this name exists with another configuration.");
            case 10105, 10148 -> of(ErrorCode.ALREADY_EXISTS, "A consumer of this name exists already.");
            case 10071, 10164 ->
                of(ErrorCode.VERSION_MISMATCH, "It was changed since you read it. Read it again and repeat.");
            case 10065 ->
                of(
                        ErrorCode.SUBJECT_OVERLAP,
                        "Another stream of this account already keeps these subjects. Remove the overlapping subject.");
            case 10055 ->
                of(ErrorCode.IMMUTABLE_FIELD, "A mirror cannot be added or changed. Set it to null to promote it.");
            case 10059, 10014, 10037, 10043 -> ProblemException.notFound();
            case 10057 ->
                said.contains("no message found") || said.contains("stream store EOF")
                        ? ProblemException.notFound()
                        : refused(said);
            case 10002, 10023 ->
                isRestriction(code, said)
                        ? of(
                                ErrorCode.BROKER_REJECTED,
                                "The organisation is restricted: " + said + ". Its Limits page says how to lift that.")
                        : noRoom(said, "Delete messages or streams that you do not need.");
            case 10047 ->
                overLimitOrNodesFull(said.contains("archive_bytes") ? "archive_bytes" : "storage_bytes", said);
            case 10028 -> overLimitOrNodesFull("memory_bytes", said);
            case 10027 -> overLimit("streams", said, "Delete a stream or bucket");
            case 10026 -> overLimit("consumers", said, "Delete a consumer, check the stream's maximum of consumers");
            case 10121 ->
                overLimit(
                        "max_ack_pending",
                        said,
                        "Lower the maximum of pending acks, check the stream's limits for consumers");
            case 10122 ->
                noRoom(
                        said,
                        "Lower the maximum size, or raise the account's storage_max_stream_bytes or memory_max_stream_bytes.");
            case 10113 -> noRoom(said, "Set a maximum size, or turn the account's max_bytes_required off.");
            case 10120 ->
                noRoom(said, "Choose a number of replicas for which the account has a tier, or add that tier.");
            case 19030 -> of(ErrorCode.STATE_CONFLICT, "The broker says: " + said + ".");
            case 19004, 19008, 19031 -> of(ErrorCode.UNAVAILABLE, "The broker says: " + said + ".");
            case 19050 -> of(ErrorCode.BROKER_TIMEOUT, "The broker says: " + said + ".");
            case 10039 -> of(ErrorCode.UNAVAILABLE, "JetStream is off for this account.");
            case 10008, 10076 -> of(ErrorCode.UNAVAILABLE, "The broker is not ready. Try again in a moment.");
            case 10118 -> of(ErrorCode.UNAVAILABLE, "The stream is offline. Try again when one of its nodes is back.");
            // The broker marks many refused configurations as 500; a code of its own means that it understood and said
            // no.
            default ->
                status >= 500 && code == 0
                        ? of(ErrorCode.BROKER_ERROR, "The broker failed: " + said + ".")
                        : refused(said);
        };
    }

    /** The broker uses one code for the account's limit and for full nodes. Only a pooled limit comes with figures. */
    private static ProblemException overLimitOrNodesFull(String limit, String said) {
        if (hasRemedy(said)) {
            return overLimit(limit, said, "Lower the maximum size");
        }
        return refused(said + ". Lower the maximum size. If the account's limit " + limit
                        + " has room for every replica, the nodes lack the space: ask the operator")
                .param("limit", limit);
    }

    private static ProblemException overLimit(String limit, String said, String remedy) {
        return noRoom(said, remedy + ", or raise the account's limit " + limit + ".")
                .param("limit", limit);
    }

    /** The broker may follow nats-server's text with ": figures; remedy". Then it needs no general remedy. */
    private static ProblemException noRoom(String said, String remedy) {
        int figures = said.indexOf(": ");
        String reason = figures >= 0 && hasRemedy(said) ? said.substring(figures + 2) + "." : said + ". " + remedy;
        return of(ErrorCode.BROKER_REJECTED, "The account's limits leave no room for this: " + reason);
    }

    private static boolean hasRemedy(String said) {
        return said.contains("; ");
    }

    private static ProblemException refused(String reason) {
        return of(ErrorCode.BROKER_REJECTED, "The broker refused: " + reason + ".");
    }

    private static ProblemException of(ErrorCode code, String detail) {
        return ProblemException.of(code, detail);
    }
}
