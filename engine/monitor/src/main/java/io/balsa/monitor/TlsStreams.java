package io.balsa.monitor;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Speaks the server's side of TLS over a blocking socket. The first read makes the handshake. For one thread. */
final class TlsStreams implements AutoCloseable {
    /** Holds the longest record that the JDK accepts. */
    private static final int RECORD_BYTES = 34 << 10;

    private final SSLEngine engine;
    private final Socket socket;
    private final ByteBuffer received = ByteBuffer.allocate(RECORD_BYTES).flip();
    private final ByteBuffer plain = ByteBuffer.allocate(RECORD_BYTES).flip();
    private final ByteBuffer sealed = ByteBuffer.allocate(RECORD_BYTES);

    TlsStreams(SSLEngine engine, Socket socket) {
        this.engine = engine;
        this.socket = socket;
        engine.setUseClientMode(false);
    }

    InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return fill() ? plain.get() & 0xFF : -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (length > 0 && !fill()) {
                    return -1;
                }
                final int count = Math.min(length, plain.remaining());
                plain.get(bytes, offset, count);
                return count;
            }
        };
    }

    OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                final ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
                while (rest.hasRemaining()) {
                    send(rest);
                }
            }
        };
    }

    /** Tells whether the client has shown a certificate that is trusted. */
    boolean hasCertificate() {
        try {
            return engine.getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    /** Returns false at the end of the stream. */
    private boolean fill() throws IOException {
        boolean isOpen = true;
        while (isOpen && !plain.hasRemaining()) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> send(ByteBuffer.allocate(0));
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN, FINISHED, NOT_HANDSHAKING -> isOpen = unwrap();
            }
        }
        return isOpen;
    }

    private boolean unwrap() throws IOException {
        final SSLEngineResult result = engine.unwrap(received, plain.clear());
        plain.flip();
        return switch (result.getStatus()) {
            case OK -> true;
            case BUFFER_UNDERFLOW -> receive();
            case BUFFER_OVERFLOW, CLOSED -> false;
        };
    }

    private boolean receive() throws IOException {
        received.compact();
        final int count = socket.getInputStream().read(received.array(), received.position(), received.remaining());
        received.position(received.position() + Math.max(0, count)).flip();
        return count > 0;
    }

    private void send(ByteBuffer bytes) throws IOException {
        if (engine.wrap(bytes, sealed.clear()).bytesProduced() == 0
            && (bytes.hasRemaining() || engine.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP)) {
            throw new SSLException("the connection is closed, or in another handshake");
        }
        socket.getOutputStream().write(sealed.array(), 0, sealed.position());
    }

    /** Sends the closing alert, which after a failed handshake tells the client why. */
    @Override
    public void close() throws IOException {
        engine.closeOutbound();
        send(ByteBuffer.allocate(0));
    }
}
