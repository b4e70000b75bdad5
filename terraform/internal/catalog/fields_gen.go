// Code generated from openapi.json by web-console/scripts/fields.mjs. DO NOT EDIT.

package catalog

import "github.com/penstock/terraform-provider-penstock/internal/kind"

var placementFields = []kind.Attr{
	{Name: "cluster", Type: kind.String, Mode: kind.Follow, Doc: "The region. It must be open to the account, and cannot be changed. Default: the home region."},
	{Name: "tags", Type: kind.List, Mode: kind.Follow},
}

var subjectTransformFields = []kind.Attr{
	{Name: "src", Type: kind.String, Mode: kind.Required},
	{Name: "dest", Type: kind.String, Mode: kind.Required},
}

var externalStreamFields = []kind.Attr{
	{Name: "api", Type: kind.String, Mode: kind.Required},
	{Name: "deliver", Type: kind.String, Mode: kind.Optional},
}

var sourceConsumerFields = []kind.Attr{
	{Name: "name", Type: kind.String, Mode: kind.Optional},
	{Name: "deliver_subject", Type: kind.String, Mode: kind.Optional},
}

var streamSourceFields = []kind.Attr{
	{Name: "name", Type: kind.String, Mode: kind.Required},
	{Name: "opt_start_seq", Type: kind.Sequence, Mode: kind.Optional},
	{Name: "opt_start_time", Type: kind.Time, Mode: kind.Optional},
	{Name: "filter_subject", Type: kind.String, Mode: kind.Optional},
	{Name: "subject_transforms", Type: kind.Objects, Mode: kind.Optional, Attrs: subjectTransformFields},
	{Name: "external", Type: kind.Object, Mode: kind.Optional, Attrs: externalStreamFields},
	{Name: "consumer", Type: kind.Object, Mode: kind.Optional, Attrs: sourceConsumerFields},
}

var republishFields = []kind.Attr{
	{Name: "src", Type: kind.String, Mode: kind.Follow},
	{Name: "dest", Type: kind.String, Mode: kind.Required},
	{Name: "headers_only", Type: kind.Bool, Mode: kind.Follow},
}

var consumerLimitsFields = []kind.Attr{
	{Name: "inactive_threshold", Type: kind.Duration, Mode: kind.Follow},
	{Name: "max_ack_pending", Type: kind.Int, Mode: kind.Follow},
}

var streamFields = []kind.Attr{
	{Name: "name", Type: kind.String, Mode: kind.Required, Change: kind.Refused},
	{Name: "description", Type: kind.String, Mode: kind.Follow},
	{Name: "subjects", Type: kind.List, Mode: kind.Follow, Unset: kind.ByServer, Doc: "Default: the stream's name."},
	{Name: "retention", Type: kind.String, Mode: kind.Follow, Unset: "limits", Removes: true, OneOf: []string{"limits", "interest", "workqueue"}},
	{Name: "storage", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "file", OneOf: []string{"file", "memory"}},
	{Name: "num_replicas", Type: kind.Int, Mode: kind.Follow, Unset: kind.ByServer, Min: 1, Max: 5, Doc: "1, 3 or 5; without it the project's `default_replicas`. An explicit 1 holds whatever the project's `min_replicas` is; any other number below that is refused."},
	{Name: "max_consumers", Type: kind.Int, Mode: kind.Follow, Unset: int64(-1), Doc: "-1 is unlimited."},
	{Name: "max_msgs", Type: kind.Int, Mode: kind.Follow, Unset: int64(-1), Removes: true, Doc: "-1 is unlimited."},
	{Name: "max_msgs_per_subject", Type: kind.Int, Mode: kind.Follow, Unset: int64(-1), Removes: true, Doc: "-1 is unlimited."},
	{Name: "max_bytes", Type: kind.Size, Mode: kind.Follow, Unset: "-1", Removes: true, Doc: "Bytes, -1 is unlimited."},
	{Name: "max_age", Type: kind.Duration, Mode: kind.Follow, Unset: "0s", Removes: true, Doc: "\"0s\" is unlimited."},
	{Name: "max_msg_size", Type: kind.Size, Mode: kind.Follow, Unset: "-1", Doc: "Bytes, -1 is the account's limit."},
	{Name: "discard", Type: kind.String, Mode: kind.Follow, Unset: "old", OneOf: []string{"old", "new"}},
	{Name: "discard_new_per_subject", Type: kind.Bool, Mode: kind.Follow},
	{Name: "duplicate_window", Type: kind.Duration, Mode: kind.Follow, Unset: kind.ByServer, Doc: "Default 2m, at most max_age."},
	{Name: "compression", Type: kind.String, Mode: kind.Follow, Unset: "none", OneOf: []string{"none", "s2"}},
	{Name: "archive_after", Type: kind.Duration, Mode: kind.Follow, Doc: "Messages older than this move to object storage, where clients can still read them. At least 1s."},
	{Name: "local_bytes", Type: kind.Size, Mode: kind.Follow, Doc: "How much of the newest messages stays on disk; older ones move to object storage. At least 1 KiB."},
	{Name: "no_ack", Type: kind.Bool, Mode: kind.Follow},
	{Name: "sealed", Type: kind.Bool, Mode: kind.Follow, Change: kind.OneWay, Doc: "Cannot be undone."},
	{Name: "deny_delete", Type: kind.Bool, Mode: kind.Follow, Change: kind.OneWay, Doc: "Cannot be undone."},
	{Name: "deny_purge", Type: kind.Bool, Mode: kind.Follow, Change: kind.OneWay, Doc: "Cannot be undone."},
	{Name: "allow_rollup_hdrs", Type: kind.Bool, Mode: kind.Follow},
	{Name: "allow_direct", Type: kind.Bool, Mode: kind.Follow},
	{Name: "mirror_direct", Type: kind.Bool, Mode: kind.Follow},
	{Name: "allow_msg_ttl", Type: kind.Bool, Mode: kind.Follow, Change: kind.OneWay},
	{Name: "subject_delete_marker_ttl", Type: kind.Duration, Mode: kind.Follow},
	{Name: "allow_atomic", Type: kind.Bool, Mode: kind.Follow},
	{Name: "allow_batched", Type: kind.Bool, Mode: kind.Follow},
	{Name: "allow_msg_counter", Type: kind.Bool, Mode: kind.Follow, Change: kind.Refused},
	{Name: "allow_msg_schedules", Type: kind.Bool, Mode: kind.Follow, Change: kind.OneWay},
	{Name: "persist_mode", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "default", OneOf: []string{"default", "async"}},
	{Name: "first_seq", Type: kind.Sequence, Mode: kind.Follow, Change: kind.Refused, Doc: "Sequence of the first message; fixed."},
	{Name: "placement", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Attrs: placementFields},
	{Name: "mirror", Type: kind.Object, Mode: kind.Follow, Change: kind.Refused, Attrs: streamSourceFields},
	{Name: "sources", Type: kind.Objects, Mode: kind.Follow, Attrs: streamSourceFields},
	{Name: "subject_transform", Type: kind.Object, Mode: kind.Follow, Attrs: subjectTransformFields},
	{Name: "republish", Type: kind.Object, Mode: kind.Follow, Attrs: republishFields},
	{Name: "consumer_limits", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Attrs: consumerLimitsFields},
	{Name: "metadata", Type: kind.Map, Mode: kind.Follow},
	{Name: "deletion_protection", Type: kind.Bool, Mode: kind.Follow, Unset: kind.ByServer, Doc: "While true a deletion is refused, here with 409 deletion_protected and for NATS clients with a JetStream error."},
	{Name: "managed_fields", Type: kind.List, Mode: kind.Follow, Doc: "Fields that keep their values when an application declares the stream again. A request without this list adds the fields that it sets. Send a shorter list to release fields."},
}

var consumerFields = []kind.Attr{
	{Name: "name", Type: kind.String, Mode: kind.Required, Change: kind.Refused},
	{Name: "description", Type: kind.String, Mode: kind.Follow},
	{Name: "deliver_policy", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "all", OneOf: []string{"all", "last", "new", "by_start_sequence", "by_start_time", "last_per_subject"}},
	{Name: "opt_start_seq", Type: kind.Sequence, Mode: kind.Follow, Change: kind.Refused},
	{Name: "opt_start_time", Type: kind.Time, Mode: kind.Follow, Change: kind.Refused},
	{Name: "ack_policy", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "explicit", OneOf: []string{"explicit", "all", "none", "flow_control"}},
	{Name: "ack_wait", Type: kind.Duration, Mode: kind.Follow, Unset: kind.ByServer},
	{Name: "max_deliver", Type: kind.Int, Mode: kind.Follow, Unset: int64(-1), Doc: "-1 is unlimited."},
	{Name: "backoff", Type: kind.DurationList, Mode: kind.Follow},
	{Name: "filter_subject", Type: kind.String, Mode: kind.Follow},
	{Name: "filter_subjects", Type: kind.List, Mode: kind.Follow},
	{Name: "replay_policy", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "instant", OneOf: []string{"instant", "original"}},
	{Name: "sample_freq", Type: kind.String, Mode: kind.Follow},
	{Name: "max_ack_pending", Type: kind.Int, Mode: kind.Follow, Unset: kind.ByServer, Doc: "-1 is unlimited."},
	{Name: "max_waiting", Type: kind.Int, Mode: kind.Follow, Change: kind.Refused, Unset: int64(512)},
	{Name: "max_batch", Type: kind.Int, Mode: kind.Follow},
	{Name: "max_expires", Type: kind.Duration, Mode: kind.Follow},
	{Name: "max_bytes", Type: kind.Size, Mode: kind.Follow, Doc: "Bytes."},
	{Name: "inactive_threshold", Type: kind.Duration, Mode: kind.Follow, Unset: kind.ByServer},
	{Name: "num_replicas", Type: kind.Int, Mode: kind.Follow, Unset: int64(0), Doc: "0: as the stream."},
	{Name: "mem_storage", Type: kind.Bool, Mode: kind.Follow, Change: kind.Refused},
	{Name: "headers_only", Type: kind.Bool, Mode: kind.Follow},
	{Name: "deliver_subject", Type: kind.String, Mode: kind.Follow},
	{Name: "deliver_group", Type: kind.String, Mode: kind.Follow},
	{Name: "flow_control", Type: kind.Bool, Mode: kind.Follow, Change: kind.Refused},
	{Name: "idle_heartbeat", Type: kind.Duration, Mode: kind.Follow, Change: kind.Refused},
	{Name: "rate_limit_bps", Type: kind.Int, Mode: kind.Follow},
	{Name: "priority_groups", Type: kind.List, Mode: kind.Follow},
	{Name: "priority_policy", Type: kind.String, Mode: kind.Follow, OneOf: []string{"none", "overflow", "pinned_client", "prioritized"}},
	{Name: "priority_timeout", Type: kind.Duration, Mode: kind.Follow, Unset: kind.ByServer},
	{Name: "pause_until", Type: kind.Time, Mode: kind.Follow},
	{Name: "metadata", Type: kind.Map, Mode: kind.Follow},
	{Name: "dead_letter_subject", Type: kind.String, Mode: kind.Follow, Doc: "Messages that exhaust `max_deliver` or are terminated are stored by the stream that takes this subject. Kept as the metadata `penstock.dead_letter_subject`."},
	{Name: "key_token", Type: kind.Int, Mode: kind.Follow, Doc: "The values of this subject token (1 is the first) are keys, which take turns. Without `key_limit`, each key has one message in flight, in order. Kept as the metadata `penstock.key_token`."},
	{Name: "key_limit", Type: kind.Int, Mode: kind.Follow, Doc: "Each key has at most this many messages with workers, up to 1000, in any order. Needs `key_token`. Kept as the metadata `penstock.key_limit`."},
	{Name: "rate", Type: kind.String, Mode: kind.Follow, Doc: "The most deliveries in a time, including retries, such as `50/s`, `600/m` or `1000 per hour`. Kept as the metadata `penstock.rate`."},
	{Name: "hold", Type: kind.Duration, Mode: kind.Follow, Doc: "A message stays with its worker while the worker is connected, for at most this time. When the worker disconnects, the message is delivered again at once. Kept as the metadata `penstock.hold`."},
	{Name: "nak_delay", Type: kind.DurationList, Mode: kind.Follow, Doc: "Delays after a nak that names no delay, by delivery count; the last one repeats. Kept as the metadata `penstock.nak_delay`."},
	{Name: "managed_fields", Type: kind.List, Mode: kind.Follow, Doc: "Fields that keep their values when an application declares the consumer again. A request without this list adds the fields that it sets. Send a shorter list to release fields."},
}

var kvBucketFields = []kind.Attr{
	{Name: "name", Type: kind.String, Mode: kind.Required, Change: kind.Refused},
	{Name: "description", Type: kind.String, Mode: kind.Follow},
	{Name: "storage", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "file", OneOf: []string{"file", "memory"}},
	{Name: "num_replicas", Type: kind.Int, Mode: kind.Follow, Unset: kind.ByServer, Min: 1, Max: 5, Doc: "1, 3 or 5; without it the project's `default_replicas`. An explicit 1 holds whatever the project's `min_replicas` is; any other number below that is refused."},
	{Name: "max_bytes", Type: kind.Size, Mode: kind.Follow, Unset: "-1", Removes: true, Doc: "Bytes, -1 is unlimited."},
	{Name: "ttl", Type: kind.Duration, Mode: kind.Follow, Unset: "0s", Removes: true, Doc: "\"0s\" keeps for ever."},
	{Name: "compression", Type: kind.Bool, Mode: kind.Follow},
	{Name: "placement", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Attrs: placementFields},
	{Name: "metadata", Type: kind.Map, Mode: kind.Follow},
	{Name: "deletion_protection", Type: kind.Bool, Mode: kind.Follow, Unset: kind.ByServer, Doc: "While true a deletion is refused, here with 409 deletion_protected and for NATS clients with a JetStream error."},
	{Name: "history", Type: kind.Int, Mode: kind.Follow, Unset: int64(1), Removes: true, Min: 1, Max: 64, Doc: "Values kept of each key."},
	{Name: "max_value_size", Type: kind.Size, Mode: kind.Follow, Unset: "-1", Doc: "Bytes, -1 is the account's limit."},
	{Name: "limit_marker_ttl", Type: kind.Duration, Mode: kind.Follow, Unset: "0s", Doc: "Life of the markers that expiry leaves; \"0s\" for none."},
	{Name: "mirror", Type: kind.Object, Mode: kind.Follow, Change: kind.Refused, Attrs: streamSourceFields},
	{Name: "sources", Type: kind.Objects, Mode: kind.Follow, Attrs: streamSourceFields},
	{Name: "republish", Type: kind.Object, Mode: kind.Follow, Attrs: republishFields},
	{Name: "managed_fields", Type: kind.List, Mode: kind.Follow, Doc: "Fields that keep their values when an application declares the bucket again. A request without this list adds the fields that it sets. Send a shorter list to release fields."},
}

var objectBucketFields = []kind.Attr{
	{Name: "name", Type: kind.String, Mode: kind.Required, Change: kind.Refused},
	{Name: "description", Type: kind.String, Mode: kind.Follow},
	{Name: "storage", Type: kind.String, Mode: kind.Follow, Change: kind.Refused, Unset: "file", OneOf: []string{"file", "memory"}},
	{Name: "num_replicas", Type: kind.Int, Mode: kind.Follow, Unset: kind.ByServer, Min: 1, Max: 5, Doc: "1, 3 or 5; without it the project's `default_replicas`. An explicit 1 holds whatever the project's `min_replicas` is; any other number below that is refused."},
	{Name: "max_bytes", Type: kind.Size, Mode: kind.Follow, Unset: "-1", Removes: true, Doc: "Bytes, -1 is unlimited."},
	{Name: "ttl", Type: kind.Duration, Mode: kind.Follow, Unset: "0s", Removes: true, Doc: "\"0s\" keeps for ever."},
	{Name: "compression", Type: kind.Bool, Mode: kind.Follow},
	{Name: "placement", Type: kind.Object, Mode: kind.Follow, Unset: kind.ByMember, Attrs: placementFields},
	{Name: "metadata", Type: kind.Map, Mode: kind.Follow},
	{Name: "deletion_protection", Type: kind.Bool, Mode: kind.Follow, Unset: kind.ByServer, Doc: "While true a deletion is refused, here with 409 deletion_protected and for NATS clients with a JetStream error."},
	{Name: "managed_fields", Type: kind.List, Mode: kind.Follow, Doc: "Fields that keep their values when an application declares the bucket again. A request without this list adds the fields that it sets. Send a shorter list to release fields."},
}
