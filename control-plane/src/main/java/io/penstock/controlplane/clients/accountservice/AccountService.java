package io.penstock.controlplane.clients.accountservice;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.claims.RateLimits;
import io.penstock.connectorapi.Lease;
import io.penstock.connectorapi.SealRequest;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * account-service, the only holder of signing keys, as the control plane sees it. Each call says who wants it and why. Calls
 * block. Failures are `ProblemException`s, or what the circuit breaker throws.
 */
public interface AccountService {
    /** Parameter of the refusal of a signing-key group whose keys are deleted. */
    String GROUP_REMOVED = "group_removed";

    /** Who asks, for what action, in which request: goes into the signed statement and account-service's own log. */
    record Reason(String principal, String action, String requestId) {}

    /** Desired state of an account; `limits` as account-service names them. */
    record AccountSpec(
            long generation,
            String name,
            JsonNode limits,
            RateLimits rateLimits,
            JsonNode defaultPermissions,
            JsonNode exports,
            JsonNode imports,
            JsonNode mappings,
            List<String> tags,
            String state) {
        public AccountSpec {
            rateLimits = nullIfUnlimited(rateLimits);
        }
    }

    /** Where an account or a group stands. `syncState` is syncing, synced or failed. */
    record AccountStatus(
            String accountId, String publicKey, long observedGeneration, String syncState, String lastError) {}

    /** Desired state of a signing-key group. The last two are null unless the tenant holds the key. */
    record GroupSpec(String role, String description, JsonNode template, String publicKey, Boolean unscoped) {}

    /** Desired state of an auth callout; `xkey` may be null. */
    record CalloutSpec(String serviceUserId, String xkey, List<String> targetAccountIds) {}

    /** The deny-all user that clients send to start a callout. It is no secret. */
    record Sentinel(String sentinelJwt, String sentinelCreds) {}

    /** The group's current key. */
    record GroupStatus(String groupId, String publicKey, Long version, String syncState) {}

    /** A revocation in force: tokens of the key issued until `before` are void. */
    record Revocation(String userPublicKey, Instant before, String reason, Instant createdAt) {}

    /** Leave to import; `notBefore` is a unix second the token must not be older than, `expiresAt` may be null. */
    record ActivationCommand(
            String importerPublicKey, String subject, String type, long notBefore, Instant expiresAt) {}

    /** What to issue. Without `publicKey` a key is made there and its seed comes back once. */
    record IssueCommand(
            String userId,
            String issuanceId,
            String name,
            String publicKey,
            List<String> tags,
            RateLimits rateLimits,
            long ttlSeconds,
            String channel,
            String issuedBy,
            boolean password) {
        public IssueCommand {
            rateLimits = nullIfUnlimited(rateLimits);
        }
    }

    /** The JWT; `creds` holds a seed or is null. Only a device can get a `shortPassword`. */
    record Issued(
            String userPublicKey,
            String jti,
            String jwt,
            String creds,
            String shortPassword,
            String password,
            Instant issuedAt,
            Instant expiresAt) {
        @Override
        public String toString() {
            return "Issued[" + userPublicKey + ", " + jti + "]";
        }
    }

    /** A user of the tenant's account for our own JetStream calls; in memory only. */
    record ManagementCredential(String jwt, String seed, Instant expiresAt) {
        @Override
        public String toString() {
            return "ManagementCredential[until " + expiresAt + "]";
        }
    }

    /** What the ledger knows of an issuance. The client fields may be null. */
    record LedgerEntry(
            String issuanceId,
            Instant firstConnected,
            Instant lastConnected,
            String clientLang,
            String clientVersion,
            String clientIp) {
        public LedgerEntry {
            clientLang = nullIfEmpty(clientLang);
            clientVersion = nullIfEmpty(clientVersion);
            clientIp = nullIfEmpty(clientIp);
        }

        private static String nullIfEmpty(String text) {
            return "".equals(text) ? null : text;
        }
    }

    /**
     * A change of a stream or consumer that a NATS client asked for. Texts that do not apply are empty.
     *
     * @param action such as `stream.delete`; `dropped` stands for `dropped` changes above the account's bound
     * @param user public key of the client's credential
     * @param errorCode the JetStream error of a refused request, otherwise 0
     * @param login `tenant_key` or `callout` if the tenant chose the user's name and key, otherwise null
     */
    record ClientChange(
            String accountId,
            String id,
            Instant time,
            String action,
            String stream,
            String consumer,
            String user,
            String userName,
            String host,
            String clientName,
            int errorCode,
            String error,
            long dropped,
            String login) {
        ClientChange inAccount(String account) {
            return new ClientChange(
                    account,
                    id,
                    time,
                    action,
                    stream,
                    consumer,
                    user,
                    userName,
                    host,
                    clientName,
                    errorCode,
                    error,
                    dropped,
                    login);
        }
    }

    /** With {@code groupsFollow}, a new account's first push waits for its first group. */
    AccountStatus putAccount(Reason why, String accountId, AccountSpec spec, boolean groupsFollow);

    AccountStatus getAccount(Reason why, String accountId);

    GroupStatus putGroup(Reason why, String accountId, String groupId, GroupSpec spec);

    /** Starts the deletion for good; nothing happens when it is deleted. */
    void deleteAccount(Reason why, String accountId);

    /** Makes a new key and keeps the previous one for a while. */
    GroupStatus rotateGroup(Reason why, String accountId, String groupId, long keepPreviousSeconds);

    /** Nothing happens for a group that account-service never accepted. */
    void deleteGroup(Reason why, String accountId, String groupId);

    Sentinel putCallout(Reason why, String accountId, CalloutSpec spec);

    Sentinel sentinel(Reason why, String accountId);

    /** Nothing happens when the account has no callout. */
    void deleteCallout(Reason why, String accountId);

    /** The account's current JWT. */
    String accountJwt(Reason why, String accountId);

    /** Whether account-service refused what was sent and stored none of it, as opposed to failing. */
    static boolean refused(ProblemException problem) {
        return problem.code() == ErrorCode.VALIDATION_FAILED || problem.code() == ErrorCode.STATE_CONFLICT;
    }

    Issued issue(Reason why, String accountId, String groupId, IssueCommand command);

    /** A device's tags at this version of its user. */
    record DeviceTopics(List<String> tags, long version) {}

    /** Applies the topics to everything issued to the device, unless a later version has been applied. */
    void putDeviceTopics(Reason why, String accountId, String userId, DeviceTopics topics);

    /** Voids what was issued to the key until `before`, or until now when it is null; returns until when in truth. */
    Instant revoke(Reason why, String accountId, String userPublicKey, String reason, Instant before);

    /** Takes a revocation back; nothing happens when there is none. */
    void liftRevocation(Reason why, String accountId, String userPublicKey);

    /** Those in force, in order of keys. */
    List<Revocation> revocations(Reason why, String accountId);

    /** An activation token. */
    String activate(Reason why, String accountId, ActivationCommand command);

    ManagementCredential managementCredential(Reason why, String accountId, int ttlSeconds);

    List<LedgerEntry> ledger(Reason why, String accountId);

    /** The oldest changes of all accounts; each comes again until it is acknowledged. */
    List<ClientChange> clientChanges(Reason why);

    void acknowledgeClientChanges(Reason why, List<String> ids);

    /** The ids of the accounts to which a client connected at or after this time. */
    ConnectedAccounts connectedAccounts(Reason why, Instant since);

    /** @param coversTraffic whether the list also has every account whose clients sent or received a message, or left */
    record ConnectedAccounts(List<String> accountIds, boolean coversTraffic) {}

    /** A region as account-service sees it, with the accounts whose latest claims it has not confirmed. */
    record RegionStatus(String name, boolean connected, int nodes, List<String> accountsBehind) {}

    List<RegionStatus> regions(Reason why);

    /** The capacity and use of each node that answers. */
    List<JsonNode> nodes(Reason why);

    /** The balancer's plan in each region. */
    JsonNode clusters(Reason why);

    /** What the nodes of each region keep aside. */
    JsonNode keptItems(Reason why);

    /** A request to a region's balancer; {@code node} is empty unless the action concerns a drain. */
    record ClusterCommand(String region, String action, String node) {}

    /** Returns the region with its plan. */
    JsonNode changeCluster(Reason why, ClusterCommand command);

    /** No rates are sent as no field, so an account from before rates existed keeps the content of its generation. */
    private static RateLimits nullIfUnlimited(RateLimits limits) {
        return limits == null || limits.unlimited() ? null : limits;
    }

    /** Returns the sealed values by name. The control plane cannot open them. */
    Map<String, String> sealConnectorSecrets(Reason why, String accountId, String connector, SealRequest request);

    /** Names the worker that may run or test the connector, and revokes the NATS user of the previous one. */
    void putConnectorLease(Reason why, String accountId, String connector, Lease lease);
}
