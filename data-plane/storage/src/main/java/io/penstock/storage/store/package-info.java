/** The streams of a directory: creating, finding, scrubbing and copying them. Also the memory store. */
package io.penstock.storage.store;
