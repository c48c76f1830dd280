package io.balsa.kv.resp;

/** Tells the handler of uncaught exceptions that a thread has died which all clients of the node depend on. */
public final class ServerFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ServerFailure(Throwable cause) {
        super("the node cannot serve without this thread; start the node again", cause);
    }

    /** Wraps what {@code work} throws. A lack of memory passes as it is, since that ends a node's process anyway. */
    public static Runnable ifThrownBy(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (OutOfMemoryError e) {
                throw e;
            } catch (RuntimeException | Error e) {
                throw new ServerFailure(e);
            }
        };
    }
}
