package io.penstock.jetstream.host;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.PendingRequests;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.storage.StoreFactory;
import java.util.Collection;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/** The groups of one loop, and the accounts whose streams lie in them. Owned by the loop, but for what says otherwise. */
public final class GroupHost {
    private final GroupHosts hosts;
    private final LoopContext context;
    private final ApiHandler api;
    private final TreeMap<String, HostedGroup> groups = new TreeMap<>();

    /** Written on the loop only. */
    private final ConcurrentSkipListMap<String, HostedAccount> accounts = new ConcurrentSkipListMap<>();

    private final PendingRequests pendingRequests = new PendingRequests();

    /** What the cluster's metadata says, null on a node alone. */
    private Assignments assignments;

    private boolean serving;
    private boolean stopped;

    /** @param hosts how this loop addresses the others */
    GroupHost(GroupHosts hosts, LoopContext context, ApiHandler api) {
        this.hosts = hosts;
        this.context = context;
        this.api = api;
        context.atEndOfTurn(() -> groups.values().forEach(HostedGroup::endTurn));
    }

    /** Gives this loop its view of the metadata; before any group is opened. */
    public void join(Assignments view) {
        assignments = view;
    }

    /** Runs a task on the loop and ends the turn after it. Any thread. */
    public void execute(Runnable task) {
        loop().execute(() -> {
            task.run();
            soon();
        });
    }

    /** Runs a task on the loop for its result. Any thread. */
    public <T> CompletableFuture<T> ask(Function<GroupHost, T> question) {
        return CompletableFuture.supplyAsync(() -> question.apply(this), loop());
    }

    /** Begins or ends to answer accounts. */
    void serving(boolean wanted) {
        assert OnLoop.check(loop());
        if (serving != wanted) {
            serving = wanted;
            accounts.values().forEach(wanted ? HostedAccount::serve : HostedAccount::unsubscribe);
        }
    }

    boolean serving() {
        return serving && !stopped;
    }

    /** Stops serving: waiting requests are told, what is gathered goes into the logs. */
    public void stop() {
        assert OnLoop.check(loop());
        if (stopped) {
            return;
        }
        stopped = true;
        // Consumers forget their progress when they stop.
        groups.values().forEach(group -> group.leaders().flush());
        accounts.values().forEach(HostedAccount::stop);
        groups.values().forEach(HostedGroup::stop);
        context.flush();
    }

    // --- groups ---------------------------------------------------------------------------------------------------

    /** Takes in a group; {@link HostedGroup#start} starts it. All solo logs of a node are opened before one is started. */
    public HostedGroup open(String name, ReplicatedLog log, StoreFactory stores, CheckpointParts parts) {
        assert OnLoop.check(loop());
        GroupServices services = new GroupServices(
                context,
                () -> assignments,
                account -> account(account).streams(),
                pendingRequests,
                (assignment, stream, refused) ->
                        api.assigned(account(assignment.account()), assignment, stream, refused),
                hosts.accounts(),
                hosts.groups(),
                hosts.repairCounts(),
                hosts.archiveJobs());
        HostedGroup group = new HostedGroup(GroupName.of(name, options().serverName()), services, log, stores, parts);
        groups.put(name, group);
        hosts.groups().add(group);
        return group;
    }

    /** Lets a group go: its streams are not led here any more. The caller closes the log and then the stores. */
    public void close(String name) {
        assert OnLoop.check(loop());
        HostedGroup group = groups.remove(name);
        if (group != null) {
            hosts.groups().remove(group);
            group.dismiss();
            context.flush();
        }
    }

    /** The group of this local name, or null when it is not on this loop. */
    public HostedGroup group(String name) {
        return groups.get(name);
    }

    public Collection<HostedGroup> groups() {
        assert OnLoop.check(loop());
        return groups.values();
    }

    /**
     * Before leadership is handed over: groups led here deliver nothing until {@link #resume}, and once the progress of
     * their consumers is applied, this runs.
     */
    public void settle(Runnable then) {
        Countdown settled = new Countdown(then);
        for (HostedGroup group : groups()) {
            if (group.replicated() && group.leading()) {
                group.leaders().settle(settled.part());
            }
        }
        settled.start();
    }

    /** What is still led here goes on, after {@link #settle}. */
    public void resume() {
        groups().forEach(group -> group.leaders().resume());
    }

    /** A stream was assigned to a group, or its assignment changed. May be told again. */
    public void streamAssigned(StreamAssignment assignment) {
        if (groups().stream().anyMatch(group -> group.context().assignedName().equals(assignment.group()))) {
            pendingRequests.add(assignment, loop().steady());
        }
        groups().forEach(group -> group.assigned(assignment));
    }

    /** A stream was taken off the cluster. May be told again. */
    public void streamRemoved(long generation) {
        hosts.groups().solo().release(generation);
        groups().forEach(group -> group.unassigned(generation));
    }

    /** What health reports about damaged streams on this loop, or null. */
    public String damage() {
        return groups().stream()
                .map(HostedGroup::damage)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether nothing waits for a log or for a turn. */
    public boolean idle() {
        return context.scheduler().idle() && groups().stream().allMatch(HostedGroup::idle);
    }

    // --- accounts -------------------------------------------------------------------------------------------------

    /** The account of this name, made when it is not on this loop yet. */
    public HostedAccount account(String name) {
        assert OnLoop.check(loop());
        HostedAccount account = accounts.get(name);
        if (account == null) {
            account = new HostedAccount(this, hosts, name, api::handle);
            accounts.put(name, account);
            account.access(account.context().shared().access());
        }
        return account;
    }

    /** The account of this name, or null when it has never been on this loop. Any thread. */
    HostedAccount existing(String name) {
        return accounts.get(name);
    }

    /** The account of this name, or null when it may not use JetStream or has never been on this loop. */
    public HostedAccount enabled(String name) {
        HostedAccount account = accounts.get(name);
        return account == null || account.client() == null ? null : account;
    }

    /** The accounts that have been on this loop, by name. */
    public Collection<HostedAccount> accounts() {
        return accounts.values();
    }

    // --- any thread -----------------------------------------------------------------------------------------------

    /** All loops of the node. */
    public GroupHosts hosts() {
        return hosts;
    }

    public boolean isControl() {
        return context.index() == 0;
    }

    public LoopContext context() {
        return context;
    }

    public GroupLoop loop() {
        return context.loop();
    }

    public JetStreamOptions options() {
        return context.options();
    }

    public boolean clustered() {
        return context.clustered();
    }

    // --- on the loop ----------------------------------------------------------------------------------------------

    /** Null on a node alone. */
    public Assignments assignments() {
        return assignments;
    }

    /** For names and samples; nothing that is in a log depends on it. */
    public Random random() {
        return context.random();
    }

    /** Ends the turn after the tasks that are queued now. */
    public void soon() {
        context.soon();
    }
}
