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
import java.util.List;

/**
 * Sends a publish to the streams that import it, as a request in each importer's account, so that it waits for their leaders
 * and is resent. The message then goes on as usual and names those accounts, whose streams skip it. Owned by the lane's thread.
 */
final class ImportRouter {
    /** Each importer costs a copy on a route. A subject with more imports reaches their streams only by interest. */
    static final int MAX_IMPORTS = 8;

    /** A route carries the mark as the name of a queue group, which clients cannot join. */
    private static final String MARK_PREFIX = "_sys_penstock_imported=";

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
        List<Taker> all = takers(message, plan, importers);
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

    private static boolean isPublishOfThisNode(Envelope message) {
        return message.connection() != null
                && message.crossesRoutes()
                && !message.queues().isRelayed()
                && message.authority().isStored()
                && message.shownSlice().isEmpty()
                && message.trace() == null;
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
        if (imports.length == 0 || imports.length > MAX_IMPORTS) {
            return List.of();
        }
        List<Taker> found = new ArrayList<>(imports.length);
        for (Importers.Import each : imports) {
            // A mark names only the account, so it cannot tell two of its imports apart.
            boolean alone =
                    Arrays.stream(imports).noneMatch(other -> other != each && other.importer() == each.importer());
            String local = each.rewrite().rewrite(subject);
            Target stream =
                    alone && isOrdinary(local) ? leaders.find(each.importer().name(), local) : null;
            if (stream != null) {
                found.add(new Taker(each.importer(), each.rewrite(), stream));
            }
        }
        return found;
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
            copy.setReply(ManagementSubjects.isStreamReply(message.replySlice()) ? null : message.reply());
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
        for (int i = 0; served != null && i < served.size() && server.kind() == ConnectionKind.ROUTER; i++) {
            message.choices().add(place, served.get(i).importer.graph().importMark());
        }
    }

    /** Whether the streams of an importer have the message already. */
    static boolean isServed(Envelope message, RoutingAccount importer) {
        if (message.cameOverRoute()) {
            return message.queues().contains(importer.graph().importMark());
        }
        List<Taker> served = message.servedImports;
        for (int i = 0; served != null && i < served.size(); i++) {
            if (served.get(i).importer.name().equals(importer.name())) {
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
