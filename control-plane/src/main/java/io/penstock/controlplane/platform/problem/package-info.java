/** Error codes of the API, and the exception that carries one to the client. */
package io.penstock.controlplane.platform.problem;
