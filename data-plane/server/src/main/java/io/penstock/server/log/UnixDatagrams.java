package io.penstock.server.log;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;

/** A Unix datagram socket, which the JDK lacks, through the C library. For one thread. */
final class UnixDatagrams implements WritableByteChannel {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int PATH_OFFSET = 2;
    private static final int MAX_PATH_BYTES = 103;

    private static final MethodHandle SOCKET =
            function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle CONNECT =
            function("connect", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle SEND =
            function("send", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private int descriptor;

    private UnixDatagrams(int descriptor) {
        this.descriptor = descriptor;
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor type) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }

    static UnixDatagrams connect(String path) throws IOException {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        if (name.length > MAX_PATH_BYTES) {
            throw new IOException("the path of the socket is too long");
        }
        UnixDatagrams socket = new UnixDatagrams((int) call("socket", SOCKET, AF_UNIX, SOCK_DGRAM, 0));
        try (Arena arena = Arena.ofConfined()) {
            int length = PATH_OFFSET + name.length + 1;
            MemorySegment address = arena.allocate(length, Short.BYTES);
            if (System.getProperty("os.name").equals("Linux")) {
                address.set(JAVA_SHORT, 0, (short) AF_UNIX);
            } else {
                // The BSDs have a length before a family of one byte.
                address.set(JAVA_BYTE, 1, (byte) AF_UNIX);
            }
            MemorySegment.copy(name, 0, address, JAVA_BYTE, PATH_OFFSET, name.length);
            call("connect", CONNECT, socket.descriptor, address, length);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static long call(String name, MethodHandle function, Object... arguments) throws IOException {
        long result;
        try {
            result = ((Number) function.invokeWithArguments(arguments)).longValue();
        } catch (Throwable e) {
            throw new IOException(name + " cannot be called", e);
        }
        if (result < 0) {
            throw new IOException(name + " failed");
        }
        return result;
    }

    @Override
    public int write(ByteBuffer datagram) throws IOException {
        int length = datagram.remaining();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment copy = arena.allocate(length);
            copy.asByteBuffer().put(datagram);
            call("send", SEND, descriptor, copy, (long) length, 0);
        }
        return length;
    }

    @Override
    public boolean isOpen() {
        return descriptor >= 0;
    }

    @Override
    public void close() throws IOException {
        int open = descriptor;
        descriptor = -1;
        if (open >= 0) {
            call("close", CLOSE, open);
        }
    }
}
