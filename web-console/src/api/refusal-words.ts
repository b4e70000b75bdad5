/** The labels that the forms give to the settings which refusals name. */
export const FIELD_LABELS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    max_bytes: 'Maximum size',
    max_age: 'Maximum age',
    max_msgs: 'Maximum messages',
    max_msgs_per_subject: 'Maximum messages per subject',
    max_msg_size: 'Maximum message size',
    num_replicas: 'Replicas',
    duplicate_window: 'Duplicate window',
    archive_after: 'Archive after',
    local_bytes: 'Keep on disk',
    ack_wait: 'Ack wait',
    inactive_threshold: 'Inactive threshold',
    max_value_size: 'Maximum value size',
    max_consumers: 'Maximum consumers',
    max_deliver: 'Maximum deliveries',
    max_ack_pending: 'Maximum pending acks',
    dead_letter_subject: 'Dead-letter subject',
    key_token: 'Order by key: subject token',
    hold: 'Hold messages for',
    nak_delay: 'Delays after a nak',
  }),
);

/** Advice for users of a NATS client or the API, and the same for somebody who is in the console. */
const ADVICE: readonly [RegExp, string][] = [
  [/unless their metadata has penstock\.single_replica=true/, 'unless you set “Replicas” to 1'],
  [/set the stream metadata penstock\.single_replica to "true"/, 'set “Replicas” to 1'],
  [/(raise (?:it|the account's limit)) in the console/, '$1 under Settings'],
  [/ in the console, the REST API or Terraform/, ' on the stream’s page'],
  [/the console's Plan page/, 'the Plan page'],
  [/ \(see nats account info\)/, ''],
  [/archive_bytes limit/, 'archive limit'],
  [/account's (limit )?payload_bytes/, "account's maximum message size"],
  [/the project's min_replicas/, "the project's minimum"],
  [/Set deletion_protection to false/, 'Turn off deletion protection'],
  [/Read blocked_at from its status again/, 'Load the page again'],
  [/with on_error dead_letter/, 'for dead letters'],
  [/in secrets\.tls_key/, 'in the field for the key'],
  [/kafka_in (needs|is available)/, 'A connector from Kafka $1'],
];

/** Quoted text, a resource with its name, or one word. Only the last can be a setting; the others are the user's own. */
const PART =
  /"[^"]*"|(?<!\w)'[^']*'|(?:(?:stream|consumer) metadata )?penstock\.\w+(?!\.?[\w*>])|\b(?:[Ss]tream|[Cc]onsumer|[Bb]ucket|[Ss]ubject) \S+|[\w/$-]+(?:\.[\w*>-]+)*/g;

/** The server's refusal in the words of the console's forms. */
export function refusalWords(text: string): string {
  return ADVICE.reduce((words, [theirs, ours]) => words.replace(theirs, ours), text).replace(PART, (part) => {
    const label = /[_.]/.test(part) && FIELD_LABELS.get(part.replace(/^(\w+ metadata )?penstock\./, ''));
    return label ? `“${label}”` : part;
  });
}
