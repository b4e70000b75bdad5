/** The schema registry of each account, and the bindings that bring its schemas to streams. */
package io.penstock.controlplane.streams.schema;
