package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.SubjectRewrite;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamLeaders.Target;
import io.penstock.broker.route.WireName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends a publish to the streams that import it, as a request in each importer's account, so that it waits for their leaders
 * and is resent. The message then goes on as usual and names those accounts, whose streams skip it. Owned by the lane's thread.
 */
final class ImportRouter {
    /** Beyond so many importers, one mark stands for all of them. */
    private static final int MAX_MARKS = 8;

    /** A route carries the mark as the name of a queue group, which clients cannot join. */
    private static final String MARK_PREFIX = "_sys_penstock_imported=";

    private static final byte[] ALL_MARK = MARK_PREFIX.getBytes(StandardCharsets.ISO_8859_1);

    /** An importer's stream that takes a subject. */
    record Taker(RoutingAccount importer, SubjectRewrite rewrite, Target stream) {}

    /** The takers of a subject at one version of the imports and of the metadata. */
    record Takers(Object imports, Object streams, List<Taker> all) {}

    private final Router router;
    private final Routers routers;

    ImportRouter(Router router, Routers routers) {
        this.router = router;
        this.routers = routers;
    }

    /** Says on a route that the streams of this account have the message already. */
    static byte[] mark(String account) {
        return (MARK_PREFIX + WireName.encode(account)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the number of streams that got the message or will get it. */
    int route(Envelope message, DeliveryPlan plan, boolean republished) {
        Importers importers = message.account().graph().importers();
        if (importers == null || routers.resender() == null || !(republished || isPublishOfThisNode(message))) {
            return 0;
        }
        if (RepublishReply.audienceOf(message.replySlice()) == RepublishReply.Audience.STREAM) {
            return 0;
        }
        List<Taker> all = takers(message, plan, importers);
        if (message.trace() != null && !mayCopyTraced(all)) {
            return 0;
        }
        List<Taker> served = all;
        for (int i = 0; i < all.size(); i++) {
            if (!send(message, all.get(i))) {
                served = new ArrayList<>(served);
                served.remove(all.get(i));
            }
        }
        message.servedImports = served;
        return served.size();
    }

    /**
     * A trace cannot follow a copy, so a traced message is copied only if it could otherwise pass earlier ones. An older node
     * would store both the copy and the traced message.
     */
    private boolean mayCopyTraced(List<Taker> all) {
        return routers.resender().leaders().takesMarkForAllImporters()
                && all.stream().anyMatch(taker -> routers.resender().hasOpenRequests(router, taker.stream));
    }

    private static boolean isPublishOfThisNode(Envelope message) {
        return message.connection() != null
                && message.crossesRoutes()
                && !message.queues().isRelayed()
                && message.authority().isStored()
                && message.shownSlice().isEmpty()
                && (message.trace() == null || !message.trace().isOnly());
    }

    private List<Taker> takers(Envelope message, DeliveryPlan plan, Importers importers) {
        StreamLeaders leaders = routers.resender().leaders();
        Object imports = importers.version();
        Object streams = leaders.version();
        if (plan.takers == null || plan.takers.imports != imports || plan.takers.streams != streams) {
            boolean wanted = !message.account().isSystem() && isOrdinary(message.route());
            plan.takers = new Takers(imports, streams, wanted ? find(message.route(), importers, leaders) : List.of());
        }
        return plan.takers.all;
    }

    private List<Taker> find(String subject, Importers importers, StreamLeaders leaders) {
        Importers.Import[] imports = importers.of(subject);
        router.lane().spend(imports.length);
        // A mark names only the account, so it stands for all imports of that account.
        Set<RoutingAccount> unmarked = new HashSet<>();
        List<Taker> found = new ArrayList<>(imports.length);
        for (Importers.Import each : imports) {
            String local = each.rewrite().rewrite(subject);
            Target stream = isOrdinary(local) ? leaders.find(each.importer().name(), local) : null;
            if (!isOrdinary(local)) {
                unmarked.add(each.importer());
            } else if (stream != null) {
                found.add(new Taker(each.importer(), each.rewrite(), stream));
            }
        }
        found.removeIf(taker -> unmarked.contains(taker.importer));
        boolean fits = found.size() <= MAX_MARKS || (unmarked.isEmpty() && leaders.takesMarkForAllImporters());
        return fits ? found : List.of();
    }

    /** The rules for the servers' subjects and for inboxes are those of ordinary routing. */
    private static boolean isOrdinary(String subject) {
        return !subject.startsWith("$") && !subject.startsWith(Authority.INBOX_PREFIX) && !subject.startsWith("_R_.");
    }

    private boolean send(Envelope message, Taker taker) {
        // An edge site chooses the queue groups, and may have given this stream's turn to another link.
        boolean meant = !message.namesQueues()
                || !taker.stream.usesQueue()
                || message.queues().contains(taker.stream.queue());
        Envelope copy = meant && taker.importer.jetStream() != null ? router.begin() : null;
        if (copy == null) {
            return false;
        }
        try {
            copy.open(message.source(), taker.importer, message.authority());
            copy.setUntrustedReply(true);
            copy.setSubject(taker.rewrite.rewrite(message.route()));
            copy.content().set(message.content());
            copy.batch.set(message.batchMark());
            if (message.trace() != null) {
                copy.disableTraceHeader();
            }
            // The reply subject of a republished message has the number by which the stream drops a repeat.
            boolean hidden = ManagementSubjects.isStreamReply(message.replySlice())
                    && RepublishReply.audienceOf(message.replySlice()) == null;
            copy.setReply(hidden ? null : message.reply());
            return !ManagementSubjects.isInbox(copy.subjectSlice())
                    && AuthorityRules.mayImport(message, taker.importer, copy.subjectSlice(), null)
                    && routers.resender().takeImported(router, copy, taker.stream);
        } finally {
            router.end(copy);
        }
    }

    /** Names the importers that have the message in its copy for another node. */
    static void addMarks(Envelope message, RemoteServer server, int place) {
        List<Taker> served = message.servedImports;
        if (served == null || server.kind() != ConnectionKind.ROUTER) {
            return;
        }
        if (served.size() > MAX_MARKS) {
            message.choices().add(place, ALL_MARK);
            return;
        }
        for (int i = 0; i < served.size(); i++) {
            message.choices().add(place, served.get(i).importer.graph().importMark());
        }
    }

    /** Whether the streams of an importer have the message already. */
    static boolean isServed(Envelope message, RoutingAccount importer) {
        if (message.cameOverRoute()) {
            return message.queues().contains(ALL_MARK)
                    || message.queues().contains(importer.graph().importMark());
        }
        List<Taker> served = message.servedImports;
        for (int i = 0; served != null && i < served.size(); i++) {
            if (served.size() > MAX_MARKS || served.get(i).importer.name().equals(importer.name())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a queue group is that of an importer's stream which has the message already. */
    static boolean isServed(Envelope message, byte[] queue) {
        List<Taker> served = message.servedImports;
        for (int i = 0; served != null && i < served.size(); i++) {
            if (Arrays.equals(served.get(i).stream.queue(), queue)) {
                return true;
            }
        }
        return false;
    }
}
