package io.penstock.benchmarks.jobs;

import java.nio.ByteBuffer;

/**
 * The payload of a job.
 *
 * @param failures how many of its attempts fail
 * @param sentNanos the benchmark's clock when it was published
 */
record Job(int customer, int failures, long sentNanos) {
    static final int BYTES = 256;

    static Job read(ByteBuffer body) {
        return new Job(body.getInt(), body.getInt(), body.getLong());
    }

    String subject() {
        return JobQueue.STREAM + ".c" + customer;
    }

    byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putInt(customer)
                .putInt(failures)
                .putLong(sentNanos)
                .array();
    }
}
