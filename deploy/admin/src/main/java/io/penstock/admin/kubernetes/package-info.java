/** What the Helm chart's init container asks of Kubernetes: the zone in which a broker node runs. */
package io.penstock.admin.kubernetes;
