package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Caller;
import io.balsa.raft.shared.ThreadGuard;
import jdk.net.ExtendedSocketOptions;

/**
 * Connects to a node as a client in direct mode, in which the node answers itself or names the leader. The class is not
 * thread-safe. Deadlines are values of {@code System.nanoTime()}.
 */
public final class RespConnection implements AutoCloseable {
    /** The bytes that the kernel's buffers take even if the peer does not read. */
    private static final int SENT_AT_ONCE_BYTES = 32 << 10;
    /** Nodes of every version answer this at once, for any user, before they look at the next request. */
    private static final byte[] RECEIPT_REQUEST = "*1\r\n$12\r\nBALSA.DIRECT\r\n".getBytes(UTF_8);
    /** The number of unanswered TCP keep-alive probes after which the kernel breaks the connection. */
    private static final int PROBES = 2;
    private static final long SENDER_IDLE_SECONDS = 10;
    private static final ThreadFactory PLATFORM = Thread.ofPlatform().daemon().name("resp-send").factory();

    /** The plain socket below TLS. It is closed directly, since closing TLS would wait for a blocked writer. */
    private final Socket socket;
    /** Runs the long writes of {@code flush()}. It drops those after {@code close}, which {@code receive} reports. */
    private final ExecutorService sender = new ThreadPoolExecutor(0, 1, SENDER_IDLE_SECONDS, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(), PLATFORM, new ThreadPoolExecutor.DiscardPolicy());
    /** The output that precedes {@code unsent}: long words that were not copied, each behind the bytes before it. */
    private final List<byte[]> pieces = new ArrayList<>();
    private ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private RespWriter writer = new RespWriter(unsent);
    private final ReplyReader replies;
    private final OutputStream out;
    private final byte[] serverKey;
    private boolean provedKey;
    private long provedLevel;
    private boolean awaitsReceipt;
    private long receiptByNs;
    private Caller caller = Caller.ANONYMOUS;

    /** Makes a client's TLS handshake on a connected socket. */
    @FunctionalInterface
    interface Handshake {
        SSLSocket secure(Socket connected, HostPort address) throws IOException;
    }

    /** Connects, with TLS if it is given. Logging in and choosing direct mode are left to the {@code Connector}. */
    RespConnection(HostPort address, InetSocketAddress resolved, Optional<Handshake> tls, long deadlineNs)
        throws IOException {
        socket = tls.isPresent() ? new RecordSocket() : new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(resolved, millisUntil(deadlineNs));
            socket.setSoTimeout(millisUntil(deadlineNs));
            final Socket outer = tls.isPresent() ? tls.get().secure(socket, address) : socket;
            serverKey = outer instanceof SSLSocket secured
                ? secured.getSession().getPeerCertificates()[0].getPublicKey().getEncoded() : new byte[0];
            out = outer.getOutputStream();
            replies = new ReplyReader(outer.getInputStream(), ReplyReader.Sender.MEMBER);
        } catch (IOException | RuntimeException | Error e) {
            socket.close();
            if (socket instanceof RecordSocket records && records.hasPlainError(ErrorWords.MAX_CLIENTS)) {
                throw new IOException(ErrorWords.MAX_CLIENTS + " reached", e); // a full node makes no handshake
            }
            throw e;
        }
    }

    /** Returns the encoded public key of the node; empty without TLS. */
    byte[] serverKey() {
        return serverKey;
    }

    /** Records that this connection has authenticated with the cluster key, and makes the key holder its caller. */
    void provedKey() {
        provedKey = true;
        caller = Caller.KEY_HOLDER;
    }

    /** Records the login as {@link #provedKey()} does, and that the node, which told {@code level}, holds it too. */
    void provedKeyMutually(long level) {
        provedKey();
        provedLevel = level;
    }

    /** Returns the committed level that the node has told under TLS, before its own proof of the key; or else 0. */
    public long provedLevel() {
        return provedLevel;
    }

    /**
     * Tells whether {@link #actFor} may name {@code client}: any client once this connection has proved the cluster
     * key, and otherwise only the anonymous one.
     */
    public boolean canActFor(Caller client) {
        return provedKey || client.isAnonymous();
    }

    /**
     * Makes {@code client} the caller of later commands. If that changes the caller, it queues {@code BALSA.AS} and
     * returns true; one more reply must then be received. It does not check {@code canActFor}.
     */
    public boolean actFor(Caller client) {
        if (caller.equals(client)) {
            return false;
        }
        caller = client;
        send(List.of("BALSA.AS".getBytes(UTF_8), Decimal.format(client.user()), Decimal.format(client.password())));
        return true;
    }

    /**
     * Sends one command behind any buffered ones, and returns the next reply. That is this command's reply only if no
     * other command was buffered or unanswered.
     */
    public KvReply ask(long deadlineNs, String... words) throws IOException {
        send(Stream.of(words).map(word -> word.getBytes(UTF_8)).toList());
        flush();
        return receive(deadlineNs);
    }

    /** Buffers a command. Nothing reaches the socket before {@code flush}. */
    public void send(List<byte[]> words) {
        try {
            writer.strings(words);
        } catch (IOException e) {
            throw new IllegalStateException("memory takes every write", e);
        }
    }

    /** Buffers a command as {@link #send} does, without copying its long words. They must never change. */
    public void sendImmutable(List<byte[]> words) {
        try {
            writer.array(words.size());
            for (final byte[] word : words) {
                if (word.length <= SENT_AT_ONCE_BYTES) {
                    writer.bulk(word);
                    continue;
                }
                writer.header('$', word.length);
                writer.flush();
                pieces.add(unsent.toByteArray());
                pieces.add(word);
                unsent.reset();
                writer.lineEnd();
            }
        } catch (IOException e) {
            throw new IllegalStateException("memory takes every write", e);
        }
    }

    /**
     * Tells whether more than {@code SENT_AT_ONCE_BYTES} await {@code flush}, which may take long on a slow link. Bytes
     * that are still in the buffer of {@code writer} are not counted.
     */
    public boolean hasMuchToSend() {
        return !pieces.isEmpty() || unsent.size() > SENT_AT_ONCE_BYTES;
    }

    /**
     * Has the node confirm that this connection works, ahead of the commands that the next {@link #flush} sends and
     * however long they take. That confirmation is the receipt. Call this only while no reply is outstanding.
     * {@link #receive} passes over the receipt, and times out when it is missing at {@code byNs}. The request is
     * written to the socket at once.
     */
    public void requestReceipt(long byNs) throws IOException {
        receiptByNs = byNs;
        awaitsReceipt = true;
        out.write(RECEIPT_REQUEST);
    }

    /**
     * Consumes the receipt if one is outstanding, and throws unless it is OK. The wait times out at the earlier of
     * {@code deadlineNs} and {@code receiptByNs}.
     */
    private void awaitReceipt(long deadlineNs) throws IOException {
        if (awaitsReceipt) {
            final KvReply receipt = next(Math.min(deadlineNs, receiptByNs));
            if (!receipt.equals(KvReply.Ok.OK)) {
                throw new ProtocolException("BALSA.DIRECT was answered with " + receipt);
            }
            awaitsReceipt = false;
        }
    }

    /** Sets the {@code source} that grants memory for a reply before each string is read. A refusal fails the read. */
    public void takeMemoryFrom(LongPredicate source) {
        replies.takeMemoryFrom(source);
    }

    /** Returns how many bytes have arrived, also of receipts and of a reply that is incomplete. */
    public long bytesReceived() {
        return replies.bytesRead();
    }

    /**
     * Has the kernel probe the connection while it is silent, and break it after three intervals without an answer. The
     * other kernel answers for a node that is merely slow. Where the platform cannot set the interval, the system's own
     * times apply.
     */
    public void startProbes(int intervalSeconds) throws IOException {
        socket.setKeepAlive(true); // first, so that Linux counts the silence up to now
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, intervalSeconds);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, intervalSeconds);
        }
    }

    /** Turns the TCP keep-alive probes off. */
    public void stopProbes() throws IOException {
        socket.setKeepAlive(false);
    }

    /**
     * Sends the buffered commands as {@code flush(ThreadFactory)} does, with one platform thread for all long writes. A
     * virtual thread might never run, since the caller may pin the last carrier thread while it waits.
     */
    public void flush() throws IOException {
        flushOn(sender);
    }

    /**
     * Sends the buffered commands. If together they exceed {@code SENT_AT_ONCE_BYTES}, a new thread from
     * {@code senders} writes them. In that case the call returns at once, and a failed write closes the connection,
     * which {@code receive} then reports.
     */
    public void flush(ThreadFactory senders) throws IOException {
        flushOn(write -> senders.newThread(write).start());
    }

    private void flushOn(Executor longWrites) throws IOException {
        writer.flush();
        final byte[] bytes = unsent.toByteArray(); // writeTo() would hold a lock, and with it a carrier thread
        if (!hasMuchToSend()) {
            unsent.reset();
            if (bytes.length > RecordSocket.RECORD_BYTES && socket instanceof RecordSocket records) {
                records.writeTogether(out, bytes);
            } else {
                out.write(bytes);
            }
        } else {
            // Not kept for the next round: one large command must not cost its connection that much memory for good.
            unsent = new ByteArrayOutputStream();
            writer = new RespWriter(unsent);
            pieces.add(bytes);
            final List<byte[]> output = List.copyOf(pieces);
            pieces.clear();
            // The other side may stop reading until we read its replies: who sends much must not wait to be done.
            longWrites.execute(ThreadGuard.ending(() -> sendOrClose(output), failure -> close()));
        }
    }

    /**
     * Waits for the next reply, after consuming an outstanding receipt. The time left until the deadline bounds each
     * read of the socket, so a reply that keeps arriving may take longer.
     *
     * @throws java.net.SocketTimeoutException when the deadline passed; waiting may go on later
     */
    public KvReply receive(long deadlineNs) throws IOException {
        awaitReceipt(deadlineNs);
        return next(deadlineNs);
    }

    /**
     * Waits for the next reply, and passes {@code items} each item of an array, of any type, or else the reply itself.
     * No receipt may be outstanding. Returns false once {@code items} refuses one. The connection is unusable after
     * that, and after any exception.
     */
    public boolean receiveItems(long deadlineNs, Predicate<KvReply> items) throws IOException {
        socket.setSoTimeout(millisUntil(deadlineNs));
        final int[] length = {0};
        boolean goesOn = replies.nextPart(count -> length[0] = count).map(items::test).orElse(true);
        for (int i = 0; goesOn && i < length[0]; i++) {
            goesOn = items.test(next(deadlineNs));
        }
        return goesOn;
    }

    /** Reads one reply, which may be a receipt, with the time until {@code deadlineNs} as the socket's timeout. */
    private KvReply next(long deadlineNs) throws IOException {
        socket.setSoTimeout(millisUntil(deadlineNs));
        return replies.next();
    }

    /** Writes {@code output} to the socket. A failure closes the connection instead of throwing. */
    private void sendOrClose(List<byte[]> output) {
        try {
            for (final byte[] piece : output) {
                out.write(piece);
            }
        } catch (IOException e) {
            close(); // wakes the reader, which reports it
        }
    }

    /** Closes the socket without sending the buffered commands, and ignores a failure. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // nothing depends on it any more
        }
        sender.shutdown();
    }

    /** Returns the time left as a socket timeout, which is at least 1 ms even after the deadline. */
    private static int millisUntil(long deadlineNs) {
        final long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        return (int) Math.max(1, Math.min(millis, Integer.MAX_VALUE)); // 0 would mean for ever
    }
}
