/** Changes the wrapping key and the operator's signing key while the service runs. Each step may be repeated. */
package io.penstock.accountservice.rotation;
