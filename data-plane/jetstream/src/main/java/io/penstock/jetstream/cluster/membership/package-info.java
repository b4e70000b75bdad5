/** How nodes form and join a cluster, and the status that they exchange. */
package io.penstock.jetstream.cluster.membership;
