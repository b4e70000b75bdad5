/** Runs a node's hot paths on scratch data, so that they are compiled before the first client comes. */
package io.penstock.server.warmup;
