package io.penstock.admin.trust;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.accountservice.AccountServiceClient;
import io.penstock.admin.accountservice.AccountServiceException;
import io.penstock.admin.accountservice.AccountServiceOptions;
import io.penstock.admin.accountservice.DurationConverter;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code penstock-admin trust fetch}. */
@Command(
        name = "fetch",
        description = "Writes operator.conf and metering.conf for a node. While account-service is unreachable,"
                + " existing files stay and the command succeeds.")
final class FetchCommand implements Callable<Integer> {
    /** A node that has files must not wait long for a service that may be waiting for the node's machine. */
    private static final Duration WAIT_WITH_FILES = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Spec
    private CommandSpec spec;

    @Mixin
    private AccountServiceOptions service;

    @Option(names = "--into", required = true, paramLabel = "DIR", description = "The folder of the two files.")
    private Path into;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "10m",
            converter = DurationConverter.class,
            description = "How long to wait for account-service while there are no files. Default: 10m.")
    private Duration wait;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Keeps running, and fetches again at this interval.")
    private Duration every;

    @Option(names = "--replace-operator", description = "Accepts another operator than that of the existing files.")
    private boolean replaceOperator;

    private String lastSaid = "";

    @Override
    public Integer call() throws IOException {
        AccountServiceClient client = service.anonymously();
        TrustFolder folder = new TrustFolder(into);
        fetch(client, folder, folder.isComplete() ? Collections.min(List.of(wait, WAIT_WITH_FILES)) : wait);
        while (every != null) {
            Pause.of(Collections.max(List.of(every, PAUSE)));
            try {
                fetch(client, folder, Duration.ZERO);
            } catch (IOException | AdminException e) {
                say(AdminException.reason(e));
            }
        }
        return 0;
    }

    private void fetch(AccountServiceClient client, TrustFolder folder, Duration patience) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                JsonNode trust = client.get("/trust");
                List<String> changed = folder.update(trust.path("files"), replaceOperator);
                if (!changed.isEmpty()) {
                    lastSaid = "";
                    say("Wrote " + String.join(" and ", changed) + ".");
                }
                say(into + " trusts the operator "
                        + trust.path("operator_public_key").asText() + ".");
                return;
            } catch (AccountServiceException e) {
                if (System.nanoTime() - deadline < 0) {
                    say("Waiting: " + e.getMessage());
                    Pause.of(PAUSE);
                } else if (folder.isComplete()) {
                    say("The files in " + into + " stay as they are: " + e.getMessage());
                    return;
                } else {
                    throw e;
                }
            }
        }
    }

    private void say(String line) {
        if (!line.equals(lastSaid)) {
            spec.commandLine().getOut().println(line);
            spec.commandLine().getOut().flush();
        }
        lastSaid = line;
    }
}
