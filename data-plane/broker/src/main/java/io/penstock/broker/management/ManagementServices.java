package io.penstock.broker.management;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Management;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.callout.AccountQueues;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.LoadedAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries a management connection's question {@code $SYS.REQ.MANAGE.<operation>} to all nodes and their answers back.
 * Both travel in the system account, so a node answers even if it has never loaded the account, and the account's name
 * comes from the asker's connection. Accounts take turns on a thread that their own requests do not use.
 */
public final class ManagementServices {
    private static final Logger LOG = LoggerFactory.getLogger(ManagementServices.class);

    private static final String ASK = "$SYS.REQ.MANAGE.";
    private static final String QUESTION = "$SYS.MANAGE.QUESTION.";
    private static final String ANSWER = "$SYS.MANAGE.ANSWER.";
    private static final int MAX_WAITING = 256;
    private static final int TRIM_SECONDS = 10;
    private static final byte[] NO_HEADERS = {};

    private final Broker broker;
    private final Account system;
    private final InstantSource clock;
    private final String answerPrefix;
    private final RecentEvents events;
    private final Answers answers;
    private final AccountQueues turns;

    /** The number of tasks that wait, by account. */
    private final Map<String, Integer> waiting = new ConcurrentHashMap<>();

    /** The accounts that have a management key, by name. */
    private final Map<String, Served> managed = new ConcurrentHashMap<>();

    /** @param since when this node began to count the account's traffic */
    private record Served(Account account, Instant since) {}

    /** Made when first needed, because a mapper costs start-up time. */
    private static final class Reader {
        private static final ObjectMapper MAPPER = new ObjectMapper();
    }

    private ManagementServices(Broker broker, AccountDirectory directory, UserRules rules, InstantSource clock) {
        this.broker = broker;
        this.system = broker.accounts().system();
        this.answerPrefix = ANSWER + broker.identity().id() + ".";
        this.events = new RecentEvents(
                OpenConnections.prefix(broker),
                account -> managed.containsKey(account.name()),
                account -> targets(directory.find(account.name())),
                clock);
        this.answers = new Answers(broker, directory, events, rules, this::since);
        this.clock = clock;
        ThreadPoolExecutor thread = new ThreadPoolExecutor(
                1,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("penstock-management").factory());
        thread.allowCoreThreadTimeOut(true);
        this.turns = new AccountQueues(thread);
    }

    /** Serves every account that has a management key; the broker must have a system account. */
    public static void start(
            Broker broker,
            AccountDirectory directory,
            UserRules rules,
            InstantSource clock,
            ScheduledExecutorService timer) {
        ManagementServices services = new ManagementServices(broker, directory, rules, clock);
        var _ = services.system.subscribe(QUESTION + "*.*", null, services::asked);
        var _ = services.system.subscribe(services.answerPrefix + "*.>", null, services::answered);
        directory.all().forEach(services::serve);
        directory.addListener((account, _) -> services.serve(account));
        broker.addEvents(services.events);
        var _ = timer.scheduleWithFixedDelay(services::trim, TRIM_SECONDS, TRIM_SECONDS, TimeUnit.SECONDS);
    }

    private static List<String> targets(LoadedAccount home) {
        return home == null
                ? List.of()
                : home.claims().authorization().allowedAccounts().stream()
                        .filter(target -> !target.equals("*") && !target.equals(home.key()))
                        .toList();
    }

    private void serve(LoadedAccount loaded) {
        Account account = loaded.account();
        boolean hasKey = loaded.claims().signingKeys().stream()
                .anyMatch(key -> key.scope() != null
                        && Management.ROLE.equals(key.scope().role()));
        Served known = managed.get(account.name());
        if (hasKey && (known == null || !known.account().equals(account))) {
            managed.put(account.name(), new Served(account, clock.instant()));
            var _ = account.subscribeLocal(ASK + "*", null, message -> ask(account, message));
        }
    }

    private Instant since(String account) {
        Served served = managed.get(account);
        return served == null ? clock.instant() : served.since();
    }

    private void trim() {
        managed.values()
                .removeIf(served -> !served.account()
                        .equals(broker.accounts().find(served.account().name())));
        events.trim();
    }

    private int ask(Account account, RoutedMessage message) {
        Connection asker = message.connection();
        String inbox = message.reply();
        if (asker == null || !asker.identity().management() || !account.equals(asker.account()) || inbox == null) {
            return 0;
        }
        String operation = message.subject().substring(ASK.length());
        byte[] body = message.payload();
        if (operation.equals(Answers.ACCESS)) {
            return later(account.name(), () -> answer(account.name(), operation, body, account, inbox));
        }
        String reply = answerPrefix + account.name() + "." + inbox;
        return later(
                account.name(),
                () -> publish(system, Authority.COMMAND, QUESTION + account.name() + "." + operation, reply, body));
    }

    private int asked(RoutedMessage message) {
        String[] names = message.subject().substring(QUESTION.length()).split("\\.", 2);
        String reply = message.reply();
        byte[] body = message.payload();
        return reply == null ? 0 : later(names[0], () -> answer(names[0], names[1], body, system, reply));
    }

    private void answer(String about, String operation, byte[] body, Account in, String reply) {
        try {
            String answer =
                    answers.to(about, operation, Reader.MAPPER.readTree(body)).toString();
            publish(in, Authority.REPLY, reply, null, answer.getBytes(StandardCharsets.UTF_8));
        } catch (IOException | RuntimeException e) {
            LOG.warn("the control plane's request {} for account {} failed", operation, about, e);
        }
    }

    private int answered(RoutedMessage message) {
        String[] target = message.subject().substring(answerPrefix.length()).split("\\.", 2);
        Served served = managed.get(target[0]);
        if (served == null || !Management.isInbox(target[1])) {
            return 0;
        }
        byte[] body = message.payload();
        return later(target[0], () -> publish(served.account(), Authority.REPLY, target[1], null, body));
    }

    /** Runs the task in the account's turn. Returns the number of receivers: none when too much of the account waits. */
    private int later(String account, Runnable task) {
        Runnable done = () -> waiting.compute(account, (_, tasks) -> tasks == 1 ? null : tasks - 1);
        if (waiting.merge(account, 1, Integer::sum) > MAX_WAITING) {
            done.run();
            return 0;
        }
        turns.execute(account, () -> {
            done.run();
            task.run();
        });
        return 1;
    }

    private static void publish(Account account, Authority authority, String subject, String reply, byte[] body) {
        InternalClient client = account.internalClient(ConnectionKind.SYSTEM);
        client.publish(authority, subject, reply, NO_HEADERS, body);
        client.flush();
    }
}
