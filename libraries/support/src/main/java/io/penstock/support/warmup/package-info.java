/** Loads the code of common requests before a service reports that it is ready. */
package io.penstock.support.warmup;
