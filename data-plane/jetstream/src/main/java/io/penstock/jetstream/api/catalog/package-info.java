/** Creates, changes, deletes and lists streams on a node outside a cluster. */
package io.penstock.jetstream.api.catalog;
