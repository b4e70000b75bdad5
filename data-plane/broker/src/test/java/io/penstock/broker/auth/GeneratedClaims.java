package io.penstock.broker.auth;

import static io.penstock.broker.auth.RawTokens.NO_ACCOUNT_LIMITS;
import static io.penstock.broker.auth.RawTokens.NO_USER_LIMITS;
import static io.penstock.broker.testing.TestingOperator.pair;

import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** An account and one of its users from a seed: mostly valid claims, with nearly valid parts mixed in. */
final class GeneratedClaims {
    static final NKeyPair USER = pair(KeyType.USER);
    /** Exports every subject, as a stream and as a service. */
    static final NKeyPair EXPORTER = pair(KeyType.ACCOUNT);

    static final NKeyPair EXPORTER_KEY = pair(KeyType.ACCOUNT);
    static final NKeyPair SIGNING_KEY = pair(KeyType.ACCOUNT);
    static final NKeyPair SCOPED_KEY = pair(KeyType.ACCOUNT);

    private final Random random;
    private final NKeyPair account;

    GeneratedClaims(long seed, NKeyPair account) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.account = account;
    }

    String account(NKeyPair operator) {
        String scope = "{'kind':'user_scope','key':'%s','role':'r','template':{%s}}"
                .formatted(SCOPED_KEY.publicKey(), join(template()));
        String keys = join(
                "'" + SIGNING_KEY.publicKey() + "'",
                rarely("'" + SCOPED_KEY.publicKey() + "'", "'" + USER.publicKey() + "'", "7"),
                scope);
        String body = join(
                "'limits':{" + join(NO_ACCOUNT_LIMITS, sometimes(this::limits)) + "}",
                "'signing_keys':[" + keys + "]",
                rarely("'strict_signing_key_usage':true"),
                sometimes(() -> "'exports':[" + several(this::export) + "]"),
                sometimes(() -> "'imports':[" + several(this::importOf) + "]"),
                sometimes(() -> "'mappings':{" + mapping() + "}"),
                sometimes(() -> "'default_permissions':{" + permissions(false) + "}"),
                sometimes(this::otherAccountField));
        return RawTokens.current("account", account, operator, or(times(), rarely("'exp':-1")), body);
    }

    String user() {
        String issuer = "'issuer_account':'" + account.publicKey() + "'";
        String tags = "'tags':['team:x']";
        return switch (random.nextInt(6)) {
            case 0, 1 -> RawTokens.current("user", USER, SCOPED_KEY, times(), join(issuer, tags, rarely("'subs':5")));
            case 2 -> RawTokens.old("user", USER, SIGNING_KEY, issuer, sometimes(() -> permissions(false)));
            case 3 -> RawTokens.current("user", USER, SIGNING_KEY, times(), join(issuer, ownLimits()));
            default -> RawTokens.current("user", USER, account, times(), ownLimits());
        };
    }

    private String ownLimits() {
        return join(
                NO_USER_LIMITS,
                sometimes(() -> permissions(false)),
                sometimes(this::restriction),
                rarely(
                        "'times':[{'start':'00:00','end':'23:59'}]",
                        "'times_location':'+02:00'",
                        "'times_location':'Mars/Olympus'",
                        "'src':['127.0.0.01/8']"));
    }

    private String[] template() {
        return new String[] {
            sometimes(() -> NO_USER_LIMITS), sometimes(() -> permissions(true)), sometimes(this::restriction)
        };
    }

    private String restriction() {
        String always = "'times':[{'start':'0:00:00','end':'12:00:00'},{'start':'11:00:00.5','end':'1:00:00'}]";
        return any(
                "'src':['127.0.0.0/8']",
                "'src':'10.0.0.0/8, 127.0.0.1/32'",
                "'src':['10.0.0.0/8']",
                "'SRC':['10.0.0.0/8']",
                "'src':['127.0.0.1']",
                "'src':['::ffff:127.0.0.1/104']",
                "'src':['::ffff:127.0.0.1/8']",
                always,
                always + ",'times_location':" + any("'Local'", "'UTC'"),
                "'times':[{'start':'25:00:00','end':'26:00:00'}]",
                "'payload':" + any("0", "4", "100", "-2"),
                "'subs':" + any("10", "4294967296"),
                "'data':1",
                "'bearer_token':true",
                "'proxy_required':true",
                "'allowed_connection_types':" + any("['standard']", "['WEBSOCKET']", "['X']", "['X','STANDARD']"));
    }

    private String permissions(boolean template) {
        Supplier<String> entry = () -> template && random.nextBoolean()
                ? any("'{{name()}}'", "'{{ name() }}'", "'a.{{tag(team)}}'", "'a.{{tag(none)}}'", "'{{what()}}'")
                : or(rarely("'a..b'", "''", "'a b c'"), any("'a'", "'a.*'", "'a.>'", "'*.x'", "'>'", "'w1'"));
        Supplier<String> rules = () -> "'" + any("allow", "deny", "Deny") + "':[" + several(entry) + "]";
        return join(
                sometimes(() -> "'sub':{" + rules.get() + "}"),
                "'" + any("pub", "pub", "Pub") + "':{" + rules.get() + "}",
                rarely("'resp':{'max':1,'ttl':0}"));
    }

    private String limits() {
        return any(
                "'imports':" + any("0", "1", "5", "-2"),
                "'exports':" + any("0", "1", "5", "-2"),
                "'wildcards':false",
                "'wildcards':false,'exports':5",
                "'conn':" + any("0", "5", "-2"),
                "'payload':" + any("4", "100", "-2"),
                "'disallow_bearer':true",
                "'disk_storage':-1,'tiered_limits':{'R1':{'disk_storage':-1}}",
                "'tiered_limits':{'':{'disk_storage':-1}}");
    }

    private String export() {
        boolean service = random.nextBoolean();
        return "{"
                + join(
                        "'subject':" + shared("e"),
                        "'type':" + or(rarely("'other'"), service ? "'service'" : "'stream'"),
                        sometimes(() -> any(
                                "'token_req':true",
                                "'response_type':" + any("'Stream'", "'stream'"),
                                "'response_threshold':" + any("1000000", "-1"),
                                "'account_token_position':" + any("2", "9", "4294967296"),
                                "'allow_trace':true",
                                "'info_url':" + url(),
                                "'service_latency':{'sampling':%s,'results':%s}"
                                        .formatted(any("50", "'HEADERS'", "101"), any("'l'", "'l.*'")))))
                + "}";
    }

    private String importOf() {
        String kind = any("service", "stream");
        return "{"
                + join(
                        "'subject':" + shared("i"),
                        "'type':'" + kind + "'",
                        "'account':" + or(rarely("''", "'nobody'"), "'" + EXPORTER.publicKey() + "'"),
                        sometimes(() -> any(
                                "'local_subject':" + any("'l.x'", "'l.$1'", "'l.*'", "'l.>'", "'l.$0'", "'l..x'"),
                                "'to':" + any("'t'", "'i.x'"),
                                "'share':true",
                                "'allow_trace':true",
                                "'token':'" + activation(kind) + "'")))
                + "}";
    }

    private String activation(String kind) {
        String subject = "'subject':" + any("'i.>'", "'i.*'", "'other'");
        String issuer = "'issuer_account':'" + EXPORTER.publicKey() + "'";
        return random.nextBoolean()
                ? RawTokens.old("activation", account, EXPORTER_KEY, issuer, subject + ",'type':'" + kind + "'")
                : RawTokens.current(
                        "activation", account, EXPORTER_KEY, times(), join(subject, issuer, "'kind':'" + kind + "'"));
    }

    private String shared(String first) {
        return "'" + first + or(rarely("..x", " x", ".>.x"), any(".x", ".y", ".z", ".*", ".>", ".x.>", ".*.y")) + "'";
    }

    private String mapping() {
        String to = any("'b.x'", "'b.{{wildcard(1)}}'", "'b.$1'", "'b.$2'", "'b.{{wildcard(3)}}'", "'b.{{nothing()}}'");
        return any("'a.*'", "'a.x'") + ":[{"
                + join("'subject':" + or(rarely("'b. x'"), to), rarely("'weight':100", "'weight':101", "'weight':356"))
                + "}]";
    }

    private String otherAccountField() {
        String user = "'" + USER.publicKey() + "'";
        return any(
                "'revocations':{" + any(user, "'*'", "'nobody'") + ":" + any("5", "99999999999") + "}",
                "'authorization':{'auth_users':[" + any(user, "'nobody'") + "]}",
                "'authorization':{'allowed_accounts':['*']}",
                "'trace':{'dest':" + any("'t'", "'t.*'", "''") + ",'sampling':" + any("0", "101") + "}",
                "'cluster_traffic':" + any("'owner'", "'nobody'"),
                "'info_url':" + url(),
                "'description':'" + "\u00e4".repeat(5000) + "'",
                "'later_field':{'a':1}");
    }

    private String url() {
        return any("'https://example.test/a?b'", "'example.test'", "'mailto:a@example.test'", "'http://h:x'");
    }

    private String times() {
        long later = TestingOperator.now() + 86_400;
        return rarely("'exp':5", "'exp':" + later, "'nbf':" + later, "'nbf':5", "'aud':'other'");
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String sometimes(Supplier<String> part) {
        return random.nextInt(3) == 0 ? part.get() : "";
    }

    private String rarely(String... choices) {
        return random.nextInt(14) == 0 ? any(choices) : "";
    }

    private String several(Supplier<String> part) {
        List<String> parts = new ArrayList<>();
        for (int i = random.nextInt(2); i < 2; i++) {
            parts.add(part.get());
        }
        return String.join(",", parts);
    }

    private static String or(String first, String otherwise) {
        return first.isEmpty() ? otherwise : first;
    }

    private static String join(String... parts) {
        return String.join(
                ",", List.of(parts).stream().filter(part -> !part.isEmpty()).toList());
    }
}
