package io.penstock.broker.system;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;

/**
 * Describes the services that the server offers in every account as exports of the system account and imports of the
 * others, which is how tools expect to see them. The server answers them inside each account.
 */
final class BuiltInShares {
    private static final String JETSTREAM = "$JS.API.>";

    private BuiltInShares() {}

    /** Adds to the {@code exports} and {@code imports} of an account's description. */
    static void describe(ObjectNode detail, Account account, String system, boolean jetStream) {
        String own = "$SYS.REQ.ACCOUNT." + account.name();
        if (account.isSystem()) {
            addExport(detail, "$SYS.REQ.ACCOUNT.*.CONNZ", "Streamed");
            addExport(detail, "$SYS.REQ.ACCOUNT.*.STATZ", "Streamed");
            addExport(detail, "$SYS.REQ.USER.*.INFO", "Singleton");
            addExport(detail, "$SYS.DEBUG.SUBSCRIBERS", "Singleton");
            if (jetStream) {
                addExport(detail, JETSTREAM, "Singleton");
            }
        } else {
            addImport(detail, system, own + ".CONNZ", "$SYS.REQ.ACCOUNT.PING.CONNZ", false);
            addImport(detail, system, own + ".CONNZ", "$SYS.REQ.SERVER.PING.CONNZ", false);
            addImport(detail, system, own + ".STATZ", "$SYS.REQ.ACCOUNT.PING.STATZ", false);
            if (jetStream) {
                addImport(detail, system, JETSTREAM, JETSTREAM, true);
            }
        }
        addImport(detail, system, "$SYS.REQ.USER." + account.name() + ".INFO", "$SYS.REQ.USER.INFO", true);
    }

    private static void addExport(ObjectNode detail, String subject, String responses) {
        // An operator's system account usually declares some of these itself.
        if (!detail.withArray("exports").findValuesAsText("subject").contains(subject)) {
            detail.withArray("exports")
                    .addObject()
                    .put("subject", subject)
                    .put("type", "service")
                    .put("response_type", responses);
        }
    }

    private static void addImport(ObjectNode detail, String system, String subject, String local, boolean share) {
        detail.withArray("imports")
                .addObject()
                .put("subject", subject)
                .put("account", system)
                .put("to", local)
                .put("local_subject", local)
                .put("type", "service")
                .put("invalid", false)
                .put("share", share)
                .put("tracking", false);
    }
}
