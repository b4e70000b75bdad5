/** Binary encodings that the modules of the data plane share: numbers, strings and S2 frames. */
package io.penstock.protocol.binary;
