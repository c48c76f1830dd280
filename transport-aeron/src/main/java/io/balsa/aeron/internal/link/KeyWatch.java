package io.balsa.aeron.internal.link;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.ClientGrant;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.TransportThreads;

/** Rereads the file of a port's client keys, on a thread of its own: the link must not wait for a disk. */
public final class KeyWatch {
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private final Optional<Path> file;
    private final Function<Path, Map<ClientSecret, ClientGrant>> reader;
    private final Consumer<String> operator;
    private volatile Map<ClientSecret, ClientGrant> current;
    private volatile boolean isStopped;
    private Reading last;
    private Reading handled;

    private sealed interface Reading {}

    private record Found(Map<ClientSecret, ClientGrant> grants) implements Reading {
    }

    private record Failed(String why) implements Reading {
    }

    /** Begins with {@code grants}. The reader refuses a wrong file with an {@link IllegalArgumentException}. */
    public KeyWatch(Map<ClientSecret, ClientGrant> grants, Optional<Path> file,
                    Function<Path, Map<ClientSecret, ClientGrant>> reader, Consumer<String> operator) {
        this.file = file;
        this.reader = reader;
        this.operator = operator;
        current = grants;
        last = new Found(current);
        handled = last;
    }

    /** Returns the keys in force; the same object until they change. Any thread. */
    public Map<ClientSecret, ClientGrant> current() {
        return current;
    }

    public void start(TransportThreads threads) {
        if (file.isPresent()) {
            threads.start("client-keys", this::run);
        }
    }

    /** Lets the thread end, without waiting for it. */
    public void stop() {
        isStopped = true;
    }

    private void run() {
        try {
            while (!isStopped) {
                reread();
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException e) {
            operator.accept("the thread that follows " + file.orElseThrow() + " was interrupted, so the client keys "
                + "stay as they are; restart the port");
        }
    }

    /** Acts on what two readings in a row have found, since a single one may meet a half-written file. */
    public void reread() {
        final Reading reading = read();
        if (reading.equals(last) && !reading.equals(handled)) {
            handled = reading;
            switch (reading) {
                case Found found -> current = found.grants;
                case Failed failed -> operator.accept("the former client keys stay in force: " + failed.why);
            }
        }
        last = reading;
    }

    private Reading read() {
        try {
            return new Found(reader.apply(file.orElseThrow()));
        } catch (IllegalArgumentException e) {
            return new Failed(e.getMessage());
        }
    }
}
