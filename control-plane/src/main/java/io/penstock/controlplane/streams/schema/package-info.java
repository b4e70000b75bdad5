/**
 * The schema registry of each account, and the bindings that bring its schemas to streams.
 *
 * <p>Each change of an account's versions, settings or bindings raises its revision under one advisory lock. Parsing,
 * comparing and compiling run outside transactions, on the four threads of {@code SchemaWork}, and a change starts over
 * if the revision has moved.
 *
 * <p>A bundle's new generation is stored before it is sent; a higher one in the broker therefore means that the
 * database was restored. A mirror gets a row that follows its origin's, and a stream with a bundle but no row gets a
 * row from the bundle. A change of versions is first compiled for its bound streams, up to 64 MiB of compiled schemas.
 * Beyond that, a refusal comes from the broker and shows as the state {@code failed}.
 */
package io.penstock.controlplane.streams.schema;
