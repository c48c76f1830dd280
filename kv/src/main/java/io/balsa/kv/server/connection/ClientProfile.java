package io.balsa.kv.server.connection;

import io.balsa.kv.resp.Request;

/** Keeps what a client has said about itself. Its connection writes; any thread reads. */
final class ClientProfile {
    /** Bounds the answer to {@code CLIENT LIST}. */
    private static final int MAX_SHOWN_LENGTH = 256;

    volatile String name = "";
    volatile String library = "";
    volatile String libraryVersion = "";
    volatile int protocol = 2;

    void note(Request.OfConnection.Library said) {
        if (said.isVersion()) {
            libraryVersion = shown(said.text());
        } else {
            library = shown(said.text());
        }
    }

    /** Cuts a text that the client chose. */
    static String shown(String text) {
        return text.substring(0, Math.min(text.length(), MAX_SHOWN_LENGTH));
    }
}
