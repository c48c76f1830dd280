package io.balsa.kv.resp;

/**
 * Reports that a client has sent HTTP. A web page may be behind it, so the node closes the connection without an error
 * reply, and executes none of the remaining input.
 */
public final class HttpException extends ProtocolException {
    private static final long serialVersionUID = 1L;

    HttpException(String line) {
        super("HTTP, not RESP: " + line);
    }
}
