package io.balsa.aeron.internal.link;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.ThreadGuard;

/** Rereads the file of a port's client keys, on a thread of its own: the link must not wait for a disk. */
public final class KeyWatch {
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private final Optional<Path> file;
    private final Function<Path, Map<ClientSecret, ClientGrant>> reader;
    private final Consumer<String> operator;
    private volatile Map<ClientSecret, ClientGrant> current;
    private volatile boolean isStopped;
    /** The result of the previous {@code read}. */
    private Reading last;
    /** The last result that {@code reread} has applied or warned of. */
    private Reading handled;

    private sealed interface Reading {}

    private record Found(Map<ClientSecret, ClientGrant> grants) implements Reading {
    }

    private record Failed(String why) implements Reading {
    }

    /**
     * Creates a watch with {@code grants} in force. The {@code reader} parses {@code file}, and must refuse an invalid
     * one with an {@link IllegalArgumentException}. Warnings go to {@code operator}.
     */
    public KeyWatch(Map<ClientSecret, ClientGrant> grants, Optional<Path> file,
                    Function<Path, Map<ClientSecret, ClientGrant>> reader, Consumer<String> operator) {
        this.file = file;
        this.reader = reader;
        this.operator = operator;
        current = grants;
        last = new Found(current);
        handled = last;
    }

    /** Returns the keys in force, as the same object until a reading is applied. Any thread may call this. */
    public Map<ClientSecret, ClientGrant> current() {
        return current;
    }

    /** Starts the thread that rereads the file. Without a file it does nothing. */
    public void start(TransportThreads threads) {
        if (file.isPresent()) {
            threads.start("client-keys",
                ThreadGuard.resuming(this::run, e -> warnOfEnd("failed (" + Causes.of(e) + ")")));
        }
    }

    /** Lets the thread end, without waiting for it. */
    public void stop() {
        isStopped = true;
    }

    /** Calls {@code reread} every {@code INTERVAL} until {@code stop}. An interrupt ends it with a warning. */
    private void run() {
        try {
            while (!isStopped) {
                reread();
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException e) {
            warnOfEnd("was interrupted");
        }
    }

    private void warnOfEnd(String event) {
        operator.accept("the thread that follows " + file.orElseThrow() + " " + event + ", so the client keys stay as "
            + "they are; restart the port");
    }

    /**
     * Reads the file once, and acts if the result equals the previous one and is not yet handled, since a single
     * reading may meet a half-written file. Valid keys become {@code current}. A failure gives one warning, and leaves
     * the former keys in force.
     */
    public void reread() {
        final Reading reading = read();
        if (reading.equals(last) && !reading.equals(handled)) {
            switch (reading) {
                case Found found -> current = found.grants;
                case Failed failed -> operator.accept("the former client keys stay in force: " + failed.why);
            }
            handled = reading; // last, so that a full heap loses no change
        }
        last = reading;
    }

    /** Returns the keys in the file, or the reason why {@code reader} refused it. */
    private Reading read() {
        try {
            return new Found(reader.apply(file.orElseThrow()));
        } catch (IllegalArgumentException e) {
            return new Failed(e.getMessage());
        }
    }
}
