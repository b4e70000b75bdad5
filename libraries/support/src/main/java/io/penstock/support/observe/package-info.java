/** Metrics, traces and request logs of a service. */
package io.penstock.support.observe;
