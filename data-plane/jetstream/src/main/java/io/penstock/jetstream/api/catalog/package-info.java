/** Creates, changes, deletes and lists streams: the steps and checks that a cluster shares, and the catalog of a node alone. */
package io.penstock.jetstream.api.catalog;
