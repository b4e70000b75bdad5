/** The configured regions, their URLs and their health. */
package io.penstock.controlplane.clients.region;
