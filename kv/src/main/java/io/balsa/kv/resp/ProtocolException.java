package io.balsa.kv.resp;

import java.io.IOException;

/** Reports input that breaks RESP2 or its limits, or an unexpected reply. The connection must then be closed. */
public class ProtocolException extends IOException {
    private static final long serialVersionUID = 1L;

    public ProtocolException(String message) {
        super(message);
    }
}
