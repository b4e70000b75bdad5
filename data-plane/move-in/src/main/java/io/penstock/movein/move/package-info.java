/** Copies streams and cuts them over. Every step can be repeated. */
package io.penstock.movein.move;
