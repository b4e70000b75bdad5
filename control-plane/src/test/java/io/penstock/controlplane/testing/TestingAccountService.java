package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.claims.UserClaims;
import io.penstock.connectorapi.Lease;
import io.penstock.connectorapi.SealRequest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.AccountSpec;
import io.penstock.controlplane.clients.accountservice.AccountService.AccountStatus;
import io.penstock.controlplane.clients.accountservice.AccountService.GroupStatus;
import io.penstock.controlplane.clients.accountservice.AccountService.Issued;
import io.penstock.controlplane.clients.accountservice.AccountService.LedgerEntry;
import io.penstock.controlplane.clients.accountservice.AccountService.ManagementCredential;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Keys are counted, not made; everything else keeps account-service's contract. */
@Alternative
@Unremovable
@ApplicationScoped
public class TestingAccountService implements AccountService {
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();
    private volatile boolean refusingLeases;
    private final Map<String, AccountSpec> accounts = new ConcurrentHashMap<>();
    /** As the real one, an id that is gone is never used again: a reconciler that was under way must not bring it back. */
    private final Set<String> gone = ConcurrentHashMap.newKeySet();

    private final Map<String, GroupSpec> groups = new ConcurrentHashMap<>();
    private final Map<String, Integer> rotations = new ConcurrentHashMap<>();
    private final Map<String, Runnable> duringPut = new ConcurrentHashMap<>();
    private final Set<String> issuances = ConcurrentHashMap.newKeySet();
    private final Map<String, IssueCommand> issueCommands = new ConcurrentHashMap<>();
    private final Map<String, List<LedgerEntry>> ledger = new ConcurrentHashMap<>();
    private final Map<String, ConcurrentSkipListMap<String, Revocation>> revocations = new ConcurrentHashMap<>();
    private final List<String> revoked = new CopyOnWriteArrayList<>();
    private final List<ClientChange> changes = new CopyOnWriteArrayList<>();
    private final Map<String, DeviceTopics> deviceTopics = new ConcurrentHashMap<>();
    private final Map<String, CalloutSpec> callouts = new ConcurrentHashMap<>();
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();
    private volatile boolean down;

    /** From now on nothing answers, or everything does again. */
    public void down(boolean value) {
        down = value;
    }

    @Override
    public ConnectedAccounts connectedAccounts(Reason why, Instant since) {
        return new ConnectedAccounts(List.of(), false);
    }

    private volatile List<RegionStatus> regions = List.of(new RegionStatus("default", true, 1, List.of()));

    public void regions(List<RegionStatus> now) {
        regions = now;
    }

    @Override
    public List<RegionStatus> regions(Reason why) {
        return regions;
    }

    @Override
    public List<JsonNode> nodes(Reason why) {
        ObjectNode node = JsonNodeFactory.instance.objectNode().put("name", "node-a");
        node.putArray("tags").add("az:a");
        node.put("storage_bytes", 1000).put("storage_reserved_bytes", 400).put("storage_used_bytes", 100);
        node.put("memory_bytes", -1).put("memory_reserved_bytes", 0).put("memory_used_bytes", 0);
        ObjectNode byPlan = node.putObject("storage_by_plan").put("available_bytes", 860);
        byPlan.put("paying_reserved_bytes", 110).put("paying_used_bytes", 70);
        byPlan.put("free_limit_bytes", 500).put("free_reserved_bytes", 290).put("free_used_bytes", 30);
        return List.of(node.put("connections", 3));
    }

    private volatile ClusterCommand clusterCommand;

    /** The latest request to a balancer. */
    public ClusterCommand clusterCommand() {
        return clusterCommand;
    }

    @Override
    public JsonNode clusters(Reason why) {
        reachable();
        return BillingSamples.sample("StaffClusters");
    }

    @Override
    public JsonNode keptItems(Reason why) {
        reachable();
        return BillingSamples.sample("StaffKeptItems");
    }

    @Override
    public JsonNode changeCluster(Reason why, ClusterCommand command) {
        reachable();
        if (!command.region().equals("default")) {
            throw ProblemException.of(ErrorCode.VALIDATION_FAILED, "Name one of these regions: default.");
        }
        clusterCommand = command;
        return BillingSamples.sample("StaffCluster");
    }

    public List<String> revoked() {
        return revoked;
    }

    /** What the account should be, as it was asked for last. */
    public IssueCommand issueCommand(String issuanceId) {
        return issueCommands.get(issuanceId);
    }

    public AccountSpec account(String accountId) {
        return accounts.get(accountId);
    }

    /** A node has reported the change. */
    public void changed(ClientChange change) {
        changes.add(change);
    }

    @Override
    public List<ClientChange> clientChanges(Reason why) {
        reachable();
        return List.copyOf(changes);
    }

    @Override
    public void acknowledgeClientChanges(Reason why, List<String> ids) {
        reachable();
        changes.removeIf(change -> ids.contains(change.id()));
    }

    public GroupSpec group(String groupId) {
        return groups.get(groupId);
    }

    public void connected(String accountId, LedgerEntry entry) {
        ledger.computeIfAbsent(accountId, id -> new CopyOnWriteArrayList<>()).add(entry);
    }

    @Override
    public AccountStatus putAccount(Reason why, String accountId, AccountSpec spec, boolean groupsFollow) {
        reachable();
        accounts.compute(accountId, (id, old) -> {
            if (gone.contains(id)) {
                throw ProblemException.of(ErrorCode.STATE_CONFLICT, "the account is deleted");
            }
            if (old != null && spec.generation() < old.generation()) {
                throw ProblemException.of(ErrorCode.OPERATION_IN_PROGRESS, "older generation");
            }
            return spec;
        });
        return getAccount(why, accountId);
    }

    @Override
    public AccountStatus getAccount(Reason why, String accountId) {
        reachable();
        AccountSpec spec = accounts.get(accountId);
        return new AccountStatus(accountId, key("A", accountId), spec.generation(), "synced", null);
    }

    @Override
    public GroupStatus putGroup(Reason why, String accountId, String groupId, GroupSpec spec) {
        reachable();
        if (spec.publicKey() != null) {
            requireCurrentNodes(accountId);
        }
        GroupStatus status = status(groupId, spec);
        Runnable overtaking = duringPut.remove(groupId);
        if (overtaking != null) {
            overtaking.run();
        }
        if (gone.contains(groupId)) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "the group is removed")
                    .param(GROUP_REMOVED, true);
        }
        groups.put(groupId, spec);
        return status;
    }

    /** Runs once inside the group's next put, after its key is read and before its template is stored. */
    public void duringNextPut(String groupId, Runnable action) {
        duringPut.put(groupId, action);
    }

    private GroupStatus status(String groupId, GroupSpec spec) {
        int rotated = rotations.getOrDefault(groupId, 0);
        String key = spec.publicKey() != null ? spec.publicKey() : key("A", "B".repeat(rotated) + groupId);
        return new GroupStatus(groupId, key, rotated + 1L, "synced");
    }

    @Override
    public void deleteGroup(Reason why, String accountId, String groupId) {
        reachable();
        if (groups.remove(groupId) != null) {
            gone.add(groupId);
        }
    }

    @Override
    public Sentinel putCallout(Reason why, String accountId, CalloutSpec spec) {
        reachable();
        requireCurrentNodes(accountId);
        callouts.put(accountId, spec);
        return sentinel(why, accountId);
    }

    @Override
    public Sentinel sentinel(Reason why, String accountId) {
        reachable();
        if (!callouts.containsKey(accountId)) {
            throw ProblemException.of(ErrorCode.DEPENDENCY_FAILED, "no callout");
        }
        return new Sentinel("sentinel-of-" + accountId, "creds-of-" + accountId);
    }

    @Override
    public void deleteCallout(Reason why, String accountId) {
        reachable();
        callouts.remove(accountId);
    }

    @Override
    public String accountJwt(Reason why, String accountId) {
        reachable();
        return "jwt-of-" + accountId;
    }

    public CalloutSpec callout(String accountId) {
        return callouts.get(accountId);
    }

    /** Refuses the account's tenant-held keys and callout from now on. */
    public void outdateNodes(String accountId) {
        outdated.add(accountId);
    }

    private void requireCurrentNodes(String accountId) {
        if (outdated.contains(accountId)) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "nodes are outdated");
        }
    }

    @Override
    public Issued issue(Reason why, String accountId, String groupId, IssueCommand command) {
        reachable();
        if (!groups.containsKey(groupId)) {
            throw ProblemException.of(ErrorCode.DEPENDENCY_FAILED, "no such group");
        }
        if (!issuances.add(command.issuanceId())) {
            throw ProblemException.of(ErrorCode.SECRET_ALREADY_DELIVERED, "delivered");
        }
        issueCommands.put(command.issuanceId(), command);
        String key = command.publicKey() == null ? key("U", command.issuanceId()) : command.publicKey();
        boolean password = command.password();
        boolean device = command.tags().stream().anyMatch(tag -> tag.startsWith(UserClaims.MQTT_TAG_PREFIX));
        Instant now = Instant.now();
        return new Issued(
                key,
                UUID.randomUUID().toString(),
                "jwt-of-" + command.name(),
                command.publicKey() == null && !password
                        ? "-----BEGIN USER NKEY SEED-----\nSUTESTING" + command.issuanceId()
                        : null,
                command.publicKey() == null && device ? "short-" + command.issuanceId() : null,
                password ? "psw_" + command.issuanceId() : null,
                Instant.now(),
                now.plusSeconds(command.ttlSeconds()));
    }

    @Override
    public void putDeviceTopics(Reason why, String accountId, String userId, DeviceTopics topics) {
        reachable();
        requireKnown(accounts, accountId);
        deviceTopics.merge(userId, topics, (held, given) -> given.version() > held.version() ? given : held);
    }

    /** Null if the user's topics were never sent. */
    public List<String> deviceTags(String userId) {
        DeviceTopics topics = deviceTopics.get(userId);
        return topics == null ? null : topics.tags();
    }

    @Override
    public Instant revoke(Reason why, String accountId, String userPublicKey, String reason, Instant before) {
        reachable();
        requireKnown(accounts, accountId);
        revoked.add(userPublicKey);
        Instant until = before == null ? Instant.now() : before;
        revocations
                .computeIfAbsent(accountId, id -> new ConcurrentSkipListMap<>())
                .put(userPublicKey, new Revocation(userPublicKey, until, reason, Instant.now()));
        return until;
    }

    @Override
    public void liftRevocation(Reason why, String accountId, String userPublicKey) {
        reachable();
        revocations.getOrDefault(accountId, new ConcurrentSkipListMap<>()).remove(userPublicKey);
    }

    @Override
    public List<Revocation> revocations(Reason why, String accountId) {
        reachable();
        requireKnown(accounts, accountId);
        return List.copyOf(revocations
                .getOrDefault(accountId, new ConcurrentSkipListMap<>())
                .values());
    }

    @Override
    public String activate(Reason why, String accountId, ActivationCommand command) {
        reachable();
        return "activation-of-" + command.importerPublicKey() + "-for-" + command.subject();
    }

    @Override
    public void deleteAccount(Reason why, String accountId) {
        reachable();
        accounts.compute(accountId, (id, old) -> {
            gone.add(id);
            return null;
        });
    }

    @Override
    public GroupStatus rotateGroup(Reason why, String accountId, String groupId, long keepPreviousSeconds) {
        reachable();
        requireKnown(groups, groupId);
        rotations.merge(groupId, 1, Integer::sum);
        return status(groupId, groups.get(groupId));
    }

    @Override
    public ManagementCredential managementCredential(Reason why, String accountId, int ttlSeconds) {
        reachable();
        return new ManagementCredential("jwt", "seed", Instant.now().plusSeconds(ttlSeconds));
    }

    @Override
    public List<LedgerEntry> ledger(Reason why, String accountId) {
        reachable();
        return new ArrayList<>(ledger.getOrDefault(accountId, List.of()));
    }

    private static void requireKnown(Map<String, ?> known, String id) {
        if (!known.containsKey(id)) {
            throw ProblemException.of(ErrorCode.DEPENDENCY_FAILED, "account-service: not_found");
        }
    }

    private void reachable() {
        if (down) {
            throw new UncheckedIOException(new java.net.ConnectException("account-service is down"));
        }
    }

    static String key(String prefix, String from) {
        byte[] id = UUID.nameUUIDFromBytes(from.getBytes(StandardCharsets.UTF_8))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        return NKeys.encodePublicKey(
                prefix.equals("U") ? KeyType.USER : KeyType.ACCOUNT, Arrays.copyOf(id, NKeys.RAW_LENGTH));
    }

    @Override
    public Map<String, String> sealConnectorSecrets(
            Reason why, String accountId, String connector, SealRequest request) {
        return request.secrets().keySet().stream()
                .collect(Collectors.toMap(name -> name, _ -> UUID.randomUUID().toString()));
    }

    @Override
    public void putConnectorLease(Reason why, String accountId, String connector, Lease lease) {
        if (refusingLeases) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "account-service is away");
        }
        leases.put(connector, lease);
    }

    public Lease lease(String connector) {
        return leases.get(connector);
    }

    public void refuseLeases(boolean refusing) {
        refusingLeases = refusing;
    }
}
