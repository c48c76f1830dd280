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
 * Encrypts and decrypts the bytes of one client, and refuses renegotiation. Only the handshake waits for input; a write
 * blocks if {@link Wire#send} does. Only the thread that has the connection may call this class.
 */
final class TlsLayer {
    /** Carries the bytes beneath TLS. */
    interface Wire {
        boolean isOpen();

        /** Reads available bytes without blocking. Returns their count, or -1 at the end of input. */
        int receive(ByteBuffer into) throws IOException;

        /** Blocks until input arrives, the socket closes or the deadline passes. Not for the loop's thread. */
        void awaitInput(long deadlineNs);

        /** Sends all of {@code data}. It may block, or buffer what the kernel does not take. */
        void send(ByteBuffer data) throws IOException;

        /** Tells whether output is buffered because the kernel did not take it. */
        boolean isCongested();
    }

    static final byte HANDSHAKE_RECORD = 22;

    private final SSLEngine engine;
    private final Wire socket;
    private final ByteBuffer nothing = ByteBuffer.allocate(0);
    /** The input that is not yet decrypted. Between calls, it and {@code decrypted} are flipped for reading. */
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

    /**
     * Performs the handshake, whose costly steps {@code computing} runs. It blocks, so the loop's thread must not call
     * it. A client that does not speak TLS gets a plain RESP error before this method throws. If TLS itself fails, the
     * method tries to send the alert, and then throws.
     */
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

    /**
     * Performs the next step of the handshake. Returns false if the handshake was complete already. It may block for
     * input or for {@code computing}, and throws if the connection ends or the deadline passes meanwhile.
     */
    private boolean step(SlowWork computing, long deadlineNs) throws IOException, TimeoutException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> {
                if (!computing.run(this::compute, deadlineNs)) {
                    throw new EOFException();
                }
                encrypt(nothing); // throws if the delegated task has failed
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

    /** Runs one delegated task of {@code engine}. Returns false, without running it, if the socket is closed. */
    private boolean compute() {
        if (!socket.isOpen()) {
            return false;
        }
        engine.getDelegatedTask().run();
        return true;
    }

    /** Blocks until more bytes are in {@code received}. Throws at the end of input or at the deadline. */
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
     * Decrypts available input without waiting for more. Returns the byte count, which may be 0, or -1 at the end of
     * input. If {@code into} is filled, the caller must read again, since the selector does not report input that is
     * buffered here. It answers key updates, and throws if the client renegotiates. It reads the socket again only if
     * the last read has filled {@code received} and brought data: a batch is then not cut at the end of a record, and
     * endless empty records do not keep the loop.
     */
    int read(byte[] into) throws IOException {
        int length = 0;
        int lengthAtRead = -1;
        boolean isDrained = false;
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
            } else if (isDrained || length == lengthAtRead) {
                break;
            } else {
                lengthAtRead = length;
                ended = receive() < 0;
                isDrained = received.remaining() < received.capacity();
            }
        }
        return length == 0 && ended ? -1 : length;
    }

    /**
     * Answers a TLS 1.3 key update if one is pending. Throws if the client renegotiates, or if an answer is due while
     * the socket is congested.
     */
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

    /** Encrypts and sends all of {@code data}. Throws if the TLS session is closed. */
    void write(ByteBuffer data) throws IOException {
        while (data.hasRemaining()) {
            if (!encrypt(data)) {
                throw new SSLException("the TLS session is closed");
            }
        }
    }

    /** Sends {@code close_notify} or a pending alert, and ignores a failure to do so. The socket stays open. */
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

    /**
     * Appends available input to {@code received}. Returns the byte count, or -1 at the end of input. Throws if
     * {@code received} is full already, since its record is then longer than TLS allows.
     */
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

    /** Decrypts one record into {@code decrypted}. Returns false if none was consumed, as when it is incomplete. */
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

    /** Encrypts and sends the next part of {@code data}, or a control message. Returns false if nothing was sent. */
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
