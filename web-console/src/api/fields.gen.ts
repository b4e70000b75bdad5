// Code generated from openapi.json by web-console/scripts/fields.mjs. DO NOT EDIT.
import type { ApiField } from './field';

// prettier-ignore
export const PLACEMENT_FIELDS: readonly ApiField[] = [
  { name: "cluster", type: "text" },
  { name: "tags", type: "list" },
];

// prettier-ignore
export const SUBJECT_TRANSFORM_FIELDS: readonly ApiField[] = [
  { name: "src", type: "text", required: true },
  { name: "dest", type: "text", required: true },
];

// prettier-ignore
export const EXTERNAL_STREAM_FIELDS: readonly ApiField[] = [
  { name: "api", type: "text", required: true },
  { name: "deliver", type: "text" },
];

// prettier-ignore
export const SOURCE_CONSUMER_FIELDS: readonly ApiField[] = [
  { name: "name", type: "text" },
  { name: "deliver_subject", type: "text" },
];

// prettier-ignore
export const STREAM_SOURCE_FIELDS: readonly ApiField[] = [
  { name: "name", type: "text", required: true },
  { name: "opt_start_seq", type: "sequence" },
  { name: "opt_start_time", type: "time" },
  { name: "filter_subject", type: "text" },
  { name: "subject_transforms", type: "objects", members: SUBJECT_TRANSFORM_FIELDS },
  { name: "external", type: "object", members: EXTERNAL_STREAM_FIELDS },
  { name: "consumer", type: "object", members: SOURCE_CONSUMER_FIELDS },
];

// prettier-ignore
export const REPUBLISH_FIELDS: readonly ApiField[] = [
  { name: "src", type: "text" },
  { name: "dest", type: "text", required: true },
  { name: "headers_only", type: "flag" },
];

// prettier-ignore
export const CONSUMER_LIMITS_FIELDS: readonly ApiField[] = [
  { name: "inactive_threshold", type: "duration" },
  { name: "max_ack_pending", type: "number" },
];

// prettier-ignore
export const STREAM_FIELDS: readonly ApiField[] = [
  { name: "name", type: "text", required: true, change: "never" },
  { name: "description", type: "text" },
  { name: "subjects", type: "list", serverDefault: true },
  { name: "retention", type: "text", values: ["limits","interest","workqueue"], default: "limits" },
  { name: "storage", type: "text", values: ["file","memory"], default: "file", change: "never" },
  { name: "num_replicas", type: "number", serverDefault: true },
  { name: "max_consumers", type: "number", default: -1 },
  { name: "max_msgs", type: "number", default: -1 },
  { name: "max_msgs_per_subject", type: "number", default: -1 },
  { name: "max_bytes", type: "size", default: -1 },
  { name: "max_age", type: "duration", default: "0s" },
  { name: "max_msg_size", type: "size", default: -1 },
  { name: "discard", type: "text", values: ["old","new"], default: "old" },
  { name: "discard_new_per_subject", type: "flag" },
  { name: "duplicate_window", type: "duration", serverDefault: true },
  { name: "compression", type: "text", values: ["none","s2"], default: "none" },
  { name: "archive_after", type: "duration" },
  { name: "local_bytes", type: "size" },
  { name: "no_ack", type: "flag" },
  { name: "sealed", type: "flag", change: "one-way" },
  { name: "deny_delete", type: "flag", change: "one-way" },
  { name: "deny_purge", type: "flag", change: "one-way" },
  { name: "allow_rollup_hdrs", type: "flag" },
  { name: "allow_direct", type: "flag" },
  { name: "mirror_direct", type: "flag" },
  { name: "allow_msg_ttl", type: "flag", change: "one-way" },
  { name: "subject_delete_marker_ttl", type: "duration" },
  { name: "allow_atomic", type: "flag" },
  { name: "allow_batched", type: "flag" },
  { name: "allow_msg_counter", type: "flag", change: "never" },
  { name: "allow_msg_schedules", type: "flag", change: "one-way" },
  { name: "persist_mode", type: "text", values: ["default","async"], default: "default", change: "never" },
  { name: "first_seq", type: "sequence", change: "never" },
  { name: "placement", type: "object", members: PLACEMENT_FIELDS },
  { name: "mirror", type: "object", change: "never", members: STREAM_SOURCE_FIELDS },
  { name: "sources", type: "objects", members: STREAM_SOURCE_FIELDS },
  { name: "subject_transform", type: "object", members: SUBJECT_TRANSFORM_FIELDS },
  { name: "republish", type: "object", members: REPUBLISH_FIELDS },
  { name: "consumer_limits", type: "object", members: CONSUMER_LIMITS_FIELDS },
  { name: "metadata", type: "map" },
  { name: "deletion_protection", type: "flag", serverDefault: true },
  { name: "managed_fields", type: "list" },
];

// prettier-ignore
export const CONSUMER_FIELDS: readonly ApiField[] = [
  { name: "name", type: "text", required: true, change: "never" },
  { name: "description", type: "text" },
  { name: "deliver_policy", type: "text", values: ["all","last","new","by_start_sequence","by_start_time","last_per_subject"], default: "all", change: "never" },
  { name: "opt_start_seq", type: "sequence", change: "never" },
  { name: "opt_start_time", type: "time", change: "never" },
  { name: "ack_policy", type: "text", values: ["explicit","all","none","flow_control"], default: "explicit", change: "never" },
  { name: "ack_wait", type: "duration", serverDefault: true },
  { name: "max_deliver", type: "number", default: -1 },
  { name: "backoff", type: "durations" },
  { name: "filter_subject", type: "text" },
  { name: "filter_subjects", type: "list" },
  { name: "replay_policy", type: "text", values: ["instant","original"], default: "instant", change: "never" },
  { name: "sample_freq", type: "text" },
  { name: "max_ack_pending", type: "number", serverDefault: true },
  { name: "max_waiting", type: "number", default: 512, change: "never" },
  { name: "max_batch", type: "number" },
  { name: "max_expires", type: "duration" },
  { name: "max_bytes", type: "size" },
  { name: "inactive_threshold", type: "duration", serverDefault: true },
  { name: "num_replicas", type: "number", default: 0 },
  { name: "mem_storage", type: "flag", change: "never" },
  { name: "headers_only", type: "flag" },
  { name: "deliver_subject", type: "text" },
  { name: "deliver_group", type: "text" },
  { name: "flow_control", type: "flag", change: "never" },
  { name: "idle_heartbeat", type: "duration", change: "never" },
  { name: "rate_limit_bps", type: "number" },
  { name: "priority_groups", type: "list" },
  { name: "priority_policy", type: "text", values: ["none","overflow","pinned_client","prioritized"] },
  { name: "priority_timeout", type: "duration", serverDefault: true },
  { name: "pause_until", type: "time" },
  { name: "metadata", type: "map" },
  { name: "dead_letter_subject", type: "text" },
  { name: "key_token", type: "number" },
  { name: "key_limit", type: "number" },
  { name: "rate", type: "text" },
  { name: "hold", type: "duration" },
  { name: "nak_delay", type: "durations" },
  { name: "managed_fields", type: "list" },
];

// prettier-ignore
export const KV_BUCKET_FIELDS: readonly ApiField[] = [
  { name: "name", type: "text", required: true, change: "never" },
  { name: "description", type: "text" },
  { name: "storage", type: "text", values: ["file","memory"], default: "file", change: "never" },
  { name: "num_replicas", type: "number", serverDefault: true },
  { name: "max_bytes", type: "size", default: -1 },
  { name: "ttl", type: "duration", default: "0s" },
  { name: "compression", type: "flag" },
  { name: "placement", type: "object", members: PLACEMENT_FIELDS },
  { name: "metadata", type: "map" },
  { name: "deletion_protection", type: "flag", serverDefault: true },
  { name: "history", type: "number", default: 1 },
  { name: "max_value_size", type: "size", default: -1 },
  { name: "limit_marker_ttl", type: "duration", default: "0s" },
  { name: "mirror", type: "object", change: "never", members: STREAM_SOURCE_FIELDS },
  { name: "sources", type: "objects", members: STREAM_SOURCE_FIELDS },
  { name: "republish", type: "object", members: REPUBLISH_FIELDS },
  { name: "managed_fields", type: "list" },
];

// prettier-ignore
export const OBJECT_BUCKET_FIELDS: readonly ApiField[] = [
  { name: "name", type: "text", required: true, change: "never" },
  { name: "description", type: "text" },
  { name: "storage", type: "text", values: ["file","memory"], default: "file", change: "never" },
  { name: "num_replicas", type: "number", serverDefault: true },
  { name: "max_bytes", type: "size", default: -1 },
  { name: "ttl", type: "duration", default: "0s" },
  { name: "compression", type: "flag" },
  { name: "placement", type: "object", members: PLACEMENT_FIELDS },
  { name: "metadata", type: "map" },
  { name: "deletion_protection", type: "flag", serverDefault: true },
  { name: "managed_fields", type: "list" },
];
