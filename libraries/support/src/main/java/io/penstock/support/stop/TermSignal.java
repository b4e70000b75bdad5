package io.penstock.support.stop;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Replaces the JVM's answer to TERM, which is to exit with 143. Kubernetes shows that as an error. */
public final class TermSignal {
    private TermSignal() {}

    /** Uses reflection, because the compiler's warning about {@code sun.misc} cannot be suppressed. */
    public static void handle(Runnable stop) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(stop);
            Object receiver =
                    MethodHandleProxies.asInterfaceInstance(handler, MethodHandles.dropArguments(run, 0, signal));
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("TERM"), receiver);
        } catch (ReflectiveOperationException e) {
            // With -Xrs the JVM refuses handlers.
            System.getLogger(TermSignal.class.getName())
                    .log(System.Logger.Level.WARNING, "TERM keeps its default action", e);
        }
    }
}
