package io.balsa.kv.server.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

import io.balsa.kv.resp.Connector;

/**
 * Encrypts and decrypts the bytes of one client. Only the handshake waits; renegotiation is refused. For the one thread
 * that has the connection.
 */
final class TlsLayer {
    /** Carries the bytes beneath TLS. */
    interface Wire {
        boolean isOpen();

        /** Takes what has come, without waiting: how much, or -1 at the end. */
        int receive(ByteBuffer into) throws IOException;

        /** Waits until there is something to read, the socket is closed, or the time is up. Off the loop's thread. */
        void awaitInput(long deadlineNs);

        void send(ByteBuffer data) throws IOException;

        /** Tells whether the client must take something before more is written. */
        boolean isCongested();
    }

    private static final byte HANDSHAKE_RECORD = 22;

    private final SSLEngine engine;
    private final Wire socket;
    private final ByteBuffer nothing = ByteBuffer.allocate(0);
    /** These two stand ready to be read from. */
    private final ByteBuffer received;
    private final ByteBuffer decrypted;
    private final ByteBuffer encrypted;

    TlsLayer(SSLEngine engine, Wire socket) {
        this.engine = engine;
        this.socket = socket;
        final int recordBytes = engine.getSession().getPacketBufferSize();
        received = ByteBuffer.allocate(recordBytes).flip();
        decrypted = ByteBuffer.allocate(recordBytes).flip();
        encrypted = ByteBuffer.allocate(recordBytes);
    }

    /** Makes the handshake; {@code computing} runs its costly steps. Off the loop's thread. */
    void handshake(SlowWork computing, long deadlineNs) throws IOException, TimeoutException {
        awaitBytes(deadlineNs);
        if (received.get(0) != HANDSHAKE_RECORD) {
            socket.send(ByteBuffer.wrap(("-ERR " + Connector.TLS_ONLY + "\r\n").getBytes(US_ASCII)));
            throw new SSLException("the client does not speak TLS");
        }
        try {
            engine.beginHandshake();
            while (step(computing, deadlineNs)) {
                if (engine.isInboundDone()) {
                    throw new EOFException();
                }
            }
        } catch (SSLException e) {
            close(); // the alert tells the client why
            throw e;
        }
    }

    /** Returns false when the handshake is complete. */
    private boolean step(SlowWork computing, long deadlineNs) throws IOException, TimeoutException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> {
                if (!computing.run(this::compute, deadlineNs)) {
                    throw new EOFException();
                }
                encrypt(nothing); // throws what the task has found
            }
            case NEED_WRAP -> encrypt(nothing);
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                if (!decrypt()) {
                    awaitBytes(deadlineNs);
                }
            }
            case FINISHED, NOT_HANDSHAKING -> {
                return false;
            }
        }
        return true;
    }

    private boolean compute() {
        if (!socket.isOpen()) {
            return false;
        }
        engine.getDelegatedTask().run();
        return true;
    }

    private void awaitBytes(long deadlineNs) throws IOException, TimeoutException {
        for (int length = receive(); length <= 0; length = receive()) {
            if (length < 0) {
                throw new EOFException();
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new TimeoutException();
            }
            socket.awaitInput(deadlineNs);
        }
    }

    /** Returns the encoded public key that the client was shown. */
    byte[] serverKey() {
        return engine.getSession().getLocalCertificates()[0].getPublicKey().getEncoded();
    }

    /**
     * Takes what has come: how much, or -1 at the end. Whole records stay behind only when {@code into} is filled. The
     * caller must then read again, since the selector knows nothing of them.
     */
    int read(byte[] into) throws IOException {
        int length = 0;
        boolean asked = false;
        boolean ended = false;
        while (length < into.length && !ended) {
            if (decrypted.hasRemaining()) {
                final int part = Math.min(decrypted.remaining(), into.length - length);
                decrypted.get(into, length, part);
                length += part;
            } else if (engine.isInboundDone()) {
                ended = true;
            } else if (decrypt()) {
                answerControlMessage();
            } else if (asked) {
                break;
            } else {
                asked = true;
                ended = receive() < 0;
            }
        }
        return length == 0 && ended ? -1 : length;
    }

    /** TLS 1.3 lets a client ask for new keys at any time. */
    private void answerControlMessage() throws IOException {
        final SSLEngineResult.HandshakeStatus status = engine.getHandshakeStatus();
        if (status == SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING || engine.isInboundDone()) {
            return;
        }
        if (status != SSLEngineResult.HandshakeStatus.NEED_WRAP || socket.isCongested()) {
            throw new SSLException("the client renegotiates, or asks for new keys without reading");
        }
        encrypt(nothing);
    }

    void write(ByteBuffer data) throws IOException {
        while (data.hasRemaining()) {
            if (!encrypt(data)) {
                throw new SSLException("the TLS session is closed");
            }
        }
    }

    /** Tells the client that nothing follows. */
    void close() {
        engine.closeOutbound();
        try {
            boolean more = true;
            while (more && !engine.isOutboundDone()) {
                more = encrypt(nothing);
            }
        } catch (IOException e) {
            // the client is gone
        }
    }

    private int receive() throws IOException {
        if (received.remaining() == received.capacity()) {
            throw new SSLException("a record is longer than TLS allows");
        }
        try {
            return socket.receive(received.compact());
        } finally {
            received.flip();
        }
    }

    /** Returns false when no whole record has come. */
    private boolean decrypt() throws SSLException {
        if (!received.hasRemaining()) {
            return false;
        }
        try {
            return engine.unwrap(received, decrypted.compact()).bytesConsumed() > 0;
        } finally {
            decrypted.flip();
        }
    }

    /** Sends one record; returns false when there was none to send. */
    private boolean encrypt(ByteBuffer data) throws IOException {
        final SSLEngineResult result = engine.wrap(data, encrypted.clear());
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
            throw new SSLException("a record is longer than TLS allows");
        }
        if (encrypted.flip().hasRemaining()) {
            socket.send(encrypted);
        }
        return result.bytesProduced() > 0;
    }
}
