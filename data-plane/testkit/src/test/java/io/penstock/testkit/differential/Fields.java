package io.penstock.testkit.differential;

import static io.penstock.testkit.differential.Bodies.FLAG;
import static io.penstock.testkit.differential.Bodies.HOUR;
import static io.penstock.testkit.differential.Bodies.HOURS;
import static io.penstock.testkit.differential.Bodies.LONG;
import static io.penstock.testkit.differential.Bodies.NUMBER;
import static io.penstock.testkit.differential.Bodies.ODD_TIME;
import static io.penstock.testkit.differential.Bodies.SEQUENCE;
import static io.penstock.testkit.differential.Bodies.TIME;
import static io.penstock.testkit.differential.Bodies.WORD;

import io.penstock.testkit.differential.Bodies.Field;
import java.util.List;

/** The fields of each request, with usual and odd values. */
final class Fields {
    static final String POLICIES = "'overflow' 'pinned_client' 'prioritized'";

    private static final String FILTERS = "'s.a' 's.b' 's.*' 's.>' 's.c.*'";
    private static final String ODD_FILTERS = "'' '>' 'other' 's..a' 's.>.a' null 1";
    private static final String METADATA = "{'a':'1'} {'a':'2','B':''}";
    private static final String ODD_METADATA = "{} null [] {'a':null} {'a':1} {'_nats.ver':'1'} {'a':'\\ud800'}";

    static final List<Field> STREAM = List.of(
            new Field("subjects", 100, "['s.>'] ['s.*','s.c.*']", "[] null 's' [null] ['s.>','s.a'] ['s..a'] ['>']"),
            new Field("description", 10, "'text' '<&>'", "'' null 1"),
            new Field("storage", 50, "'memory' 'file'", WORD),
            new Field("retention", 35, "'limits' 'interest' 'workqueue'", WORD),
            new Field("discard", 25, "'old' 'new'", WORD),
            new Field("discard_new_per_subject", 3, "true", FLAG),
            new Field("max_consumers", 8, "1 2 -1", NUMBER),
            new Field("max_msgs", 20, "2 3 5 -1", LONG),
            new Field("max_bytes", 12, "150 400 -1", NUMBER + " 10 9000000000000"),
            new Field("max_age", 10, HOURS, LONG + " 1"),
            new Field("max_msgs_per_subject", 20, "1 2 -1", LONG),
            new Field("max_msg_size", 8, "40 100 -1", NUMBER + " 2147483647 2147483648"),
            new Field("num_replicas", 10, "1", NUMBER + " 3 6"),
            new Field("duplicate_window", 100, HOUR, LONG + " 1"),
            new Field("compression", 8, "'none' 's2'", WORD),
            new Field("first_seq", 6, "1 4", NUMBER),
            new Field(
                    "subject_transform",
                    5,
                    "{'src':'s.a','dest':'s.b'}",
                    "null {'dest':'s.*'} {'SRC':'s..','dest':'s.a'}"),
            new Field("republish", 8, "{'src':'s.>','dest':'again.>'}", "null {'dest':'s.a'} {'dest':'again.>'}"),
            new Field("allow_direct", 70, "true", FLAG),
            new Field("sealed", 0, "true", FLAG),
            new Field("deny_delete", 4, "true", FLAG),
            new Field("deny_purge", 3, "true", FLAG),
            new Field("allow_rollup_hdrs", 35, "true", FLAG),
            new Field("allow_msg_ttl", 35, "true", FLAG),
            new Field("subject_delete_marker_ttl", 6, HOUR, NUMBER + " 1"),
            new Field("allow_atomic", 30, "true", FLAG),
            new Field("allow_msg_counter", 0, "true", FLAG),
            new Field("allow_msg_schedules", 20, "true", FLAG),
            new Field("persist_mode", 4, "'default' 'async'", WORD),
            new Field(
                    "consumer_limits",
                    6,
                    "{'max_ack_pending':2} {'max_ack_pending':9} {'inactive_threshold':" + HOUR + "}",
                    "null {} [] {'max_ack_pending':-1}"),
            new Field("metadata", 10, METADATA, ODD_METADATA),
            new Field("pedantic", 5, "true", FLAG));

    /** A mirror or source. Its origin never exists, so nothing is copied while the sequence goes on. */
    static final List<Field> ORIGIN = List.of(
            new Field("name", 100, "'X' 'Y'", "'T' '' 'a.b' 'a/b' null 1"),
            new Field("opt_start_seq", 15, "1 5", NUMBER),
            new Field("opt_start_time", 10, TIME, ODD_TIME),
            new Field("filter_subject", 25, FILTERS, "'' '>' null 1"),
            new Field(
                    "subject_transforms",
                    25,
                    "[{'src':'s.a','dest':'x'}] [{'src':'s.*','dest':'x.{{wildcard(1)}}'},{'src':'t'}] [{'src':'s.>','dest':'x.>'}]",
                    "[] null {} [{}] [{'src':'s..a'}] [{'src':'s.*'},{'src':'s.a'}] [{'src':'s.*'},{'src':'*.a'}]"
                            + " [{'src':'s.>','dest':'x'}]"),
            new Field(
                    "external",
                    20,
                    "{'api':'far.API'} {'api':'far.API','deliver':'near'}",
                    "null {'api':'$JS.API'} {'api':'far.*'} {'api':'far.API','deliver':'near.>'}"),
            new Field(
                    "consumer",
                    12,
                    "{'name':'c','deliver_subject':'near.c'}",
                    "null {} {'name':'c'} {'name':'c.d','deliver_subject':'near'} {'name':'c','deliver_subject':'>'}"));

    /** What a stream with a mirror or sources sets besides. */
    static final List<Field> COPY = List.of(
            new Field("subjects", 15, "['t']", "[] null"),
            new Field("first_seq", 5, "4", NUMBER),
            new Field("duplicate_window", 20, HOUR, NUMBER),
            new Field("mirror_direct", 10, "true", FLAG),
            new Field("allow_atomic", 5, "true", FLAG),
            new Field("allow_batched", 5, "true", FLAG),
            new Field("allow_msg_counter", 5, "true", FLAG),
            new Field("allow_msg_schedules", 5, "true", FLAG),
            new Field("subject_delete_marker_ttl", 5, HOUR, NUMBER),
            new Field("pedantic", 5, "true", FLAG));

    static final List<Field> CONSUMER = List.of(
            new Field("ack_policy", 100, "'explicit' 'explicit' 'explicit' 'all' 'none'", WORD),
            new Field("ack_wait", 100, HOURS, "-1 '1h' 1.0 9223372036854775808"),
            new Field("deliver_policy", 25, "'all' 'last' 'new' 'last_per_subject'", WORD + " 'undefined'"),
            new Field("opt_start_seq", 1, "2", NUMBER),
            new Field("opt_start_time", 1, TIME, ODD_TIME),
            new Field("filter_subject", 30, FILTERS, ODD_FILTERS),
            new Field("filter_subjects", 8, "['s.a','s.b'] ['s.c.*']", "[] [''] [null] ['s.*','s.a'] ['s.a','s.a']"),
            new Field("description", 5, "'text'", "'' null 1"),
            new Field("max_deliver", 20, "1 2 3 -1", NUMBER),
            new Field("backoff", 5, "[" + HOUR + "] [" + HOUR + "," + HOUR + "]", "[] null [-1] ['1h'] 1"),
            new Field("replay_policy", 5, "'instant'", WORD),
            new Field("sample_freq", 4, "'50%' '100'", "'' '-1' '+1' '1.5' '%' '101' 50"),
            new Field("max_waiting", 8, "1 2", NUMBER),
            new Field("max_ack_pending", 20, "1 2 5 -1", NUMBER),
            new Field("headers_only", 8, "true", FLAG),
            new Field("max_batch", 6, "1 3", NUMBER),
            new Field("max_expires", 5, "5400000000000", LONG + " 1"),
            new Field("max_bytes", 5, "200", NUMBER),
            new Field("rate_limit_bps", 0, "0", NUMBER),
            new Field("flow_control", 0, "true", FLAG),
            new Field("idle_heartbeat", 1, HOUR, NUMBER + " 1"),
            new Field("num_replicas", 5, "1", NUMBER + " 3"),
            new Field("mem_storage", 10, "true", FLAG),
            new Field("priority_policy", 1, POLICIES + " 'none'", WORD),
            new Field("priority_groups", 1, "['g'] ['g','h']", "[] null [''] ['a.b'] ['a2345678901234567'] 'g'"),
            new Field("priority_timeout", 1, HOUR, "0 null '1h'"),
            new Field("pause_until", 3, TIME, ODD_TIME),
            new Field("metadata", 8, METADATA, ODD_METADATA));

    static final List<Field> PULL = List.of(
            new Field("batch", 90, "1 1 2 3 10", NUMBER),
            new Field("no_wait", 65, "true", FLAG),
            new Field("expires", 15, HOURS, LONG),
            new Field("max_bytes", 12, "10 120 1000", NUMBER),
            new Field("idle_heartbeat", 3, "1800000000000 " + HOUR, NUMBER),
            new Field("group", 1, "'g'", "null 1"),
            new Field("min_pending", 1, "1", NUMBER),
            new Field("priority", 1, "1", NUMBER + " 10"));

    static final List<Field> GET = List.of(
            new Field("seq", 55, "1 2 3 4 6", SEQUENCE),
            new Field("last_by_subj", 25, FILTERS, ODD_FILTERS),
            new Field("next_by_subj", 25, FILTERS, ODD_FILTERS),
            new Field("start_time", 8, TIME, ODD_TIME),
            new Field("no_hdr", 10, "true", FLAG),
            new Field("batch", 15, "1 2 10", NUMBER),
            new Field("max_bytes", 5, "1 100", NUMBER),
            new Field("multi_last", 15, "['s.>'] ['s.a','s.b']", "[] null 's.a' ['other']"),
            new Field("up_to_seq", 6, "1 3", NUMBER),
            new Field("up_to_time", 3, TIME, ODD_TIME));

    static final List<Field> DELETE =
            List.of(new Field("seq", 95, "1 2 3 4 6", SEQUENCE), new Field("no_erase", 70, "true", FLAG));

    static final List<Field> PURGE = List.of(
            new Field("filter", 50, FILTERS, ODD_FILTERS),
            new Field("seq", 35, "1 2 3 5", NUMBER),
            new Field("keep", 35, "1 2", SEQUENCE));

    static final List<Field> INFO = List.of(
            new Field("subjects_filter", 60, FILTERS, ODD_FILTERS),
            new Field("deleted_details", 40, "true", FLAG),
            new Field("offset", 30, "0 1 9", LONG));

    static final List<Field> STREAMS =
            List.of(new Field("subject", 50, FILTERS, "'' '>' 'other' null 1"), new Field("offset", 40, "0 1 9", LONG));

    static final List<Field> CONSUMERS = List.of(new Field("offset", 60, "0 1 9", LONG));
    static final List<Field> PAUSE = List.of(new Field("pause_until", 70, TIME, ODD_TIME));
    static final List<Field> UNPIN = List.of(new Field("group", 95, "'g' 'g' 'h'", "'' 'a.b' null 1"));
    static final List<Field> RESET = List.of(new Field("seq", 50, "1 2 3 9", NUMBER));

    private Fields() {}
}
