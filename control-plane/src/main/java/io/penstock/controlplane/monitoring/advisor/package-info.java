/** Finds risks in an account's samples with pure rules, keeps the findings, and applies their fixes through the REST operations. */
package io.penstock.controlplane.monitoring.advisor;
