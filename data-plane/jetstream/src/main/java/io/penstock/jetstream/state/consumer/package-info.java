/**
 * The replicated state of consumers: configuration, progress and the rules for changing them.
 *
 * <p>Applying progress never reads a consumer's metadata, so metadata that an older release stored cannot make replicas
 * differ. A bit of the encoded epoch marks a consumer with waiting messages or dead letters. All other consumers keep the
 * checkpoint bytes and digests of 0.1.0.
 */
package io.penstock.jetstream.state.consumer;
