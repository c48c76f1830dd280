package io.balsa.kv.server.connection;

import io.balsa.kv.resp.Request;

/** Keeps what a client has said about itself. Only its connection writes the fields, and any thread may read them. */
final class ClientProfile {
    /** Bounds the answer to {@code CLIENT LIST}. */
    private static final int MAX_SHOWN_LENGTH = 256;

    volatile String name = "";
    volatile String library = "";
    volatile String libraryVersion = "";
    /** The RESP version, which HELLO sets. */
    volatile int protocol = 2;

    /** Stores the library's name or version from {@code CLIENT SETINFO}, cut by {@code shown}. */
    void note(Request.OfConnection.Library said) {
        if (said.isVersion()) {
            libraryVersion = shown(said.text());
        } else {
            library = shown(said.text());
        }
    }

    /** Returns {@code text} cut to at most {@code MAX_SHOWN_LENGTH} characters. */
    static String shown(String text) {
        return text.substring(0, Math.min(text.length(), MAX_SHOWN_LENGTH));
    }
}
