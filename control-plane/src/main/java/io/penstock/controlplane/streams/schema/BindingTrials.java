package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.streams.message.Slots;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaBindingsTrial;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaViolation;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.schema.Binding;
import io.penstock.schema.Verdict;
import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.check.MessageCheck;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tries bindings on a stream's newest messages. */
@ApplicationScoped
class BindingTrials {
    private static final int MAX_MESSAGES = 100;
    private static final Duration MAX_TIME = Duration.ofSeconds(20);
    private static final long MAX_CHECK_BYTES = 32L << 20;

    private final AccountAccess access;
    private final Bindings bindings;
    private final SchemaWork work;
    private final Browser browser;
    private final Slots slots;
    private final Clock clock;

    BindingTrials(AccountAccess access, Bindings bindings, SchemaWork work, Browser browser, Slots slots, Clock clock) {
        this.access = access;
        this.bindings = bindings;
        this.work = work;
        this.browser = browser;
        this.slots = slots;
        this.clock = clock;
    }

    SchemaBindingsTrial run(String account, String stream, List<Binding> tried, String ifMatch) {
        Scope caller = access.require(account, Permission.MESSAGES_READ);
        SeenStream target = bindings.target(account, stream, tried);
        return slots.in(Slots.Kind.SEARCH, caller.orgId(), () -> {
            CompiledBundle bundle = work.inTurn(caller, () -> bindings.check(account, stream, tried, ifMatch))
                    .bundle();
            return read(caller, new Browser.Query(account, stream, ">", 0), target.info(), bundle);
        });
    }

    private SchemaBindingsTrial read(Scope caller, Browser.Query query, StreamInfo info, CompiledBundle bundle) {
        Browser.Range range = newest(query, info);
        Instant deadline = clock.instant().plus(MAX_TIME);
        Tally tally = new Tally(caller, bundle, StoredSubjects.of(info), deadline);
        Browser.Walk walk = browser.walk(query, range, () -> clock.instant().isAfter(deadline), tally::add);
        List<String> warnings = new ArrayList<>();
        if (walk.next() <= range.to() && tally.examined < MAX_MESSAGES) {
            warnings.add("The trial ran out of time before the newest message.");
        }
        if (tally.unfinished > 0) {
            warnings.add("Messages too large for a trial: " + tally.unfinished + ". The stream checks such messages.");
        }
        return new SchemaBindingsTrial(tally.examined, tally.checked, tally.violations.reversed(), warnings);
    }

    private Browser.Range newest(Browser.Query query, StreamInfo info) {
        long last = info.lastSeq();
        long first = info.firstSeq();
        long from = Math.max(first, last - MAX_MESSAGES + 1);
        boolean hasGaps = last > 0 && info.messages() <= last - first;
        if (hasGaps) {
            List<Messages.Message> page =
                    browser.backward(query, last + 1, MAX_MESSAGES).messages();
            from = page.isEmpty() ? from : Long.parseLong(page.getLast().seq());
        }
        return new Browser.Range(from, last, MAX_MESSAGES, Integer.MAX_VALUE);
    }

    private static String first(Map<String, List<String>> headers, String name) {
        return headers.containsKey(name) ? headers.get(name).getFirst() : null;
    }

    private final class Tally {
        private final Scope caller;
        private final CompiledBundle bundle;
        private final StoredSubjects subjects;
        private final List<SchemaViolation> violations = new ArrayList<>();
        private final Instant deadline;
        private int examined;
        private int unfinished;
        private int checked;

        Tally(Scope caller, CompiledBundle bundle, StoredSubjects subjects, Instant deadline) {
            this.subjects = subjects;
            this.caller = caller;
            this.bundle = bundle;
            this.deadline = deadline;
        }

        /** Lets other organisations in between the check's turns. Returns null if it runs out of time or memory. */
        private Verdict finish(MessageCheck check) {
            try (check) {
                Verdict verdict;
                do {
                    verdict = work.inTurn(caller, () -> work.compute("The trial failed", check::nextTurn));
                } while (verdict == null
                        && check.memoryBytes() <= MAX_CHECK_BYTES
                        && !clock.instant().isAfter(deadline));
                return verdict;
            }
        }

        /** Returns whether more messages are wanted. */
        boolean add(RawMessage message) {
            Map<String, List<String>> headers = Messages.headers(message.headers());
            byte[] payload = message.payload();
            boolean marker = payload.length == 0
                    && (headers.containsKey("KV-Operation") || headers.containsKey("Nats-Marker-Reason"));
            Binding binding = subjects.binding(bundle.bundle().bindings(), message.subject())
                    .orElse(null);
            String tombstone = payload.length == 0 ? first(headers, Binding.TOMBSTONE_HEADER) : null;
            if (binding != null && !marker && !binding.takesTombstone(tombstone)) {
                String id = first(headers, Binding.ID_HEADER);
                Verdict verdict = finish(bundle.check(binding, id, payload, 0, payload.length));
                if (verdict == null) {
                    unfinished++;
                } else {
                    checked++;
                }
                if (verdict instanceof Verdict.Invalid invalid) {
                    violations.add(new SchemaViolation(
                            Long.toString(message.seq()),
                            message.time(),
                            message.subject(),
                            invalid.schema(),
                            invalid.version(),
                            invalid.path(),
                            invalid.rule(),
                            binding.mode() == Binding.Mode.REJECT));
                }
            }
            return ++examined < MAX_MESSAGES;
        }
    }
}
