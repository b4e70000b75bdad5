package io.penstock.benchmarks.sizes;

import java.io.IOException;

/** One case of {@code bench sizes}. Only {@code work} is measured. */
record Trial<T>(String name, Preparation<T> preparation, Work<T> work) {
    interface Preparation<T> {
        void run(T on) throws IOException, InterruptedException;
    }

    interface Work<T> {
        /** Returns a line for the report, or throws if the case did not finish. */
        String run(T on) throws IOException, InterruptedException;
    }

    Trial(String name, Work<T> work) {
        this(name, _ -> {}, work);
    }
}
