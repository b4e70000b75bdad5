/** The two sides of a comparison, the options that choose its programs and cases, and its report. */
package io.penstock.benchmarks.comparison;
