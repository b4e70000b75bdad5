/** Production mode: the rules that a service's configuration must meet, and the check that stops it otherwise. */
package io.penstock.support.production;
