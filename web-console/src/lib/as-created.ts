/** A stream without the `mirror_direct` that it has inherited. A backup that is created with it would follow its origin's deletions. */
export function asCreated<T extends { metadata?: unknown; mirror_direct?: unknown }>(stream: T): T {
  const keys = Object.keys(stream.metadata ?? {});
  const inherited = keys.includes('_nats.req.level') && !keys.includes('_nats.mirror.follows');
  return inherited ? { ...stream, mirror_direct: false } : stream;
}
