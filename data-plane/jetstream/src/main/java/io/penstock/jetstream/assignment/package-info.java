/** Where the cluster's metadata places streams and groups. */
package io.penstock.jetstream.assignment;
