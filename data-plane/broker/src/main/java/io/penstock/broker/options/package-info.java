/** How a broker listens and what it limits, as immutable values. */
package io.penstock.broker.options;
