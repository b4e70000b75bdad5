/** The process that holds leases from the control plane and supervises the runners. */
package io.penstock.connectors.worker;
