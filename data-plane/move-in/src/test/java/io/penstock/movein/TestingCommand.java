package io.penstock.movein;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;

/** One run of the command in this process. */
record TestingCommand(int exit, String output) {
    /** Thrown by a listener to end a run on the spot. Like a kill, it gives the command no chance to undo anything. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    static final int KILLED = 137;

    static TestingCommand run(List<String> arguments) {
        return run(arguments, _ -> {});
    }

    /** @param listener hears each line before the command goes on */
    static TestingCommand run(List<String> arguments, Consumer<String> listener) {
        StringWriter all = new StringWriter();
        PrintWriter out = new PrintWriter(all) {
            @Override
            public void println(String line) {
                super.println(line);
                listener.accept(line);
            }
        };
        try {
            int exit = Main.commandLine().setOut(out).setErr(out).execute(arguments.toArray(String[]::new));
            return new TestingCommand(exit, all.toString());
        } catch (Killed _) {
            return new TestingCommand(KILLED, all.toString());
        }
    }
}
