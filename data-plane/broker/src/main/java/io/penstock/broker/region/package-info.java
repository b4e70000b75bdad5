/** Options, wire format and views of the gateways between regions. A region is a cluster with a gateway name. */
package io.penstock.broker.region;
