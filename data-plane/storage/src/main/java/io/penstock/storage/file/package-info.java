/** The store of one file stream: appends, reads, checkpoints and compaction. */
package io.penstock.storage.file;
