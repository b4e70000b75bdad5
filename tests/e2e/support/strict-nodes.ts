export const STRICT_FLAGS = ['-ea:io.penstock...', '-Dpenstock.jetstream.loops=3', '-Dpenstock.noWarmUp=true'];

/** Gives every node that this run starts or restarts assertions, three group loops and no warm-up. The benchmarks leave it out. */
export default function strictNodes(): void {
  process.env.PENSTOCK_JAVA_OPTS = [process.env.PENSTOCK_JAVA_OPTS ?? '', ...STRICT_FLAGS].join(' ').trim();
}
