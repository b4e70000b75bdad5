/** Messages in object storage: the store's port, the object format and the node's read cache. */
package io.penstock.storage.archive;
