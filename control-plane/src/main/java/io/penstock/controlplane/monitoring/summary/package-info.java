/** Lists of an account's streams and consumers with their health, filtered, sorted and paged on the server. */
package io.penstock.controlplane.monitoring.summary;
