package io.balsa.aeron.internal.driver;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.balsa.aeron.internal.Timeouts;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.buffer.BufferDirectory;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.LogAllocator;
import io.balsa.aeron.internal.buffer.LogFiles;
import io.balsa.aeron.internal.buffer.RemovedFolders;
import io.balsa.aeron.internal.buffer.Shortage;
import io.balsa.aeron.internal.buffer.Space;
import io.balsa.aeron.internal.flow.Flows;
import io.balsa.aeron.internal.seal.Gates;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.TransportException;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.YieldingIdleStrategy;

/** One media driver and one client of it, both run by whoever calls {@link #invoke}. */
public final class EmbeddedAeron implements AutoCloseable {
    /**
     * Stands for never, and leaves room for Aeron's sums. The client and the driver live and die together, so neither
     * needs to notice the other's death, and a stopped process or a suspended machine goes on after any time.
     */
    private static final long PAUSE_SURVIVED_NS = TimeUnit.DAYS.toNanos(50 * 365);
    /** At most one datagram for each publication leaves in one turn, so a burst needs several. */
    private static final int MAX_TURNS = 16;
    /** The same between hosts, where datagrams are short. */
    private static final int MAX_TURNS_BETWEEN_HOSTS = 64;

    /** Driver and client judge each other's life by an epoch clock. This one follows no step of the wall clock. */
    private static final EpochClock STEADY_CLOCK = steadyClock(System.currentTimeMillis(), System.nanoTime());

    private final BufferDirectory directory;
    private final LogFiles logs;
    private final MediaDriver driver;
    private final Aeron client;
    private final AgentInvoker driverInvoker;
    private final AgentInvoker clientInvoker;
    private final Errors errors;
    private final DriverSockets sockets;
    private final CachedNanoClock clock;

    private EmbeddedAeron(BufferDirectory directory, LogFiles logs, MediaDriver driver, Aeron client, Errors errors,
                          DriverSockets sockets) {
        this.directory = directory;
        this.logs = logs;
        this.driver = driver;
        this.client = client;
        this.errors = errors;
        this.sockets = sockets;
        clock = driver.context().senderCachedNanoClock();
        driverInvoker = driver.sharedAgentInvoker();
        clientInvoker = client.conductorAgentInvoker();
    }

    /**
     * Starts a driver in the first of the directory's places that has room.
     *
     * @param isClient whether it serves a remote client, which has few connections and so a {@link SparseDriver}
     * @param onDisk   takes one line when logs begin to go to the fallback
     * @throws TransportException when no place has room, or the driver fails for another reason
     */
    public static EmbeddedAeron launch(Optional<Predicate<InetSocketAddress>> faults, Gates gates,
                                       BufferDirectory first, Tuning tuning, boolean isClient,
                                       Consumer<String> onDisk) {
        final Space space = tuning.space();
        for (BufferDirectory directory = first;; directory = directory.next(space)) {
            final Optional<EmbeddedAeron> started =
                tryLaunch(faults, gates, directory, tuning, isClient, new LogFiles(directory, space, onDisk));
            if (started.isPresent()) {
                return started.get();
            }
        }
    }

    /** Returns empty if the directory lacks room. */
    private static Optional<EmbeddedAeron> tryLaunch(Optional<Predicate<InetSocketAddress>> faults, Gates gates,
                                                     BufferDirectory directory, Tuning tuning, boolean isClient,
                                                     LogFiles logs) {
        final TransportThreads threads = tuning.threads();
        final Errors errors = new Errors(new Shortage(directory.path(), threads::warn),
            new SendTrouble(threads::warn), new RemovedFolders(directory, threads::warn));
        final MediaDriver.Context driverContext = driverContext(directory, errors);
        final Aeron.Context clientContext = clientContext(directory, errors);
        SocketBell bell = null;
        MediaDriver driver = null;
        try {
            bell = new SocketBell();
            final Flows flows = new Flows(tuning::isOnThisHost, directory.growthLimit(),
                new LogAllocator(logs, directory.plan(), tuning::offLoop), threads);
            final DriverSockets sockets = new DriverSockets(bell, gates, flows, faults);
            sockets.installIn(driverContext);
            if (isClient) {
                // Answers arrive at the sending sockets, which Aeron otherwise skips in most turns that send.
                driverContext.sendToStatusMessagePollRatio(1);
            }
            tuning.apply(driverContext, clientContext);
            driver = DriverStart.launch(driverContext, directory, tuning.space(), isClient).orElse(null);
            if (driver == null) {
                CloseHelper.quietClose(bell);
                return Optional.empty();
            }
            gates.follow(driverContext.nanoClock());
            flows.onLaunched(driverContext);
            clientContext.driverAgentInvoker(driver.sharedAgentInvoker());
            return Optional.of(
                new EmbeddedAeron(directory, logs, driver, Aeron.connect(clientContext), errors, sockets));
        } catch (RuntimeException | InternalError e) {
            CloseHelper.quietCloseAll(driver, bell);
            directory.remove();
            if (e instanceof TransportException explained) {
                throw explained;
            }
            throw new TransportException("cannot start the media driver in " + directory.path() + ": "
                + Causes.of(e) + "; check free space and permissions there", e);
        }
    }

    /** Returns where the driver has started. */
    public BufferDirectory directory() {
        return directory;
    }

    /** Admits only so many senders from now on, and only while their logs have room within so many bytes. */
    public void capConnections(int maxSenders, long maxBytes) {
        sockets.capConnections(maxSenders, logs.roomForClients(maxBytes));
    }

    public Aeron client() {
        return client;
    }

    /**
     * Runs driver and client once.
     *
     * @param burst whether more was just offered than one turn sends: then the driver goes on until all of it has
     *              left, or for long enough
     * @return how much was done
     * @throws TransportException when either has died
     */
    public int invoke(boolean burst) {
        try {
            sockets.beginBatch();
            int done = driverInvoker.invoke();
            int work = done + clientInvoker.invoke();
            for (int turn = 1; needsAnotherTurn(turn, burst && done > 0); turn++) {
                done = driverInvoker.invoke();
                work += done;
            }
            work += sockets.handedOver() + sockets.flows.repair(clock.nanoTime());
            sockets.offload.flush();
            if (!driverInvoker.isRunning() || client.isClosed()) {
                throw dead(errors.last());
            }
            return work;
        } catch (InternalError e) {
            // A mapped page could not be had: the file system filled up under a file that was not allocated in full.
            throw dead(e);
        }
    }

    private boolean needsAnotherTurn(int turn, boolean isInBurst) {
        return sockets.takeMore() ? turn < MAX_TURNS_BETWEEN_HOSTS : isInBurst && turn < MAX_TURNS;
    }

    /** Sleeps until a datagram comes, a flow's timer is due, {@link #wake} is called, or the time runs out. */
    public void await(long timeoutNs) {
        final long restNs = Math.min(sockets.flows.restNs(clock.nanoTime()), sockets.offload.restNs());
        sockets.bell.await(Math.min(timeoutNs, restNs));
    }

    /** Ends the sleep, or the next one. Any thread. */
    public void wake() {
        sockets.bell.ring();
    }

    public DriverSockets sockets() {
        return sockets;
    }

    public Errors errors() {
        return errors;
    }

    /** The time of the driver's last turn, which costs nothing. */
    public long nowNs() {
        return clock.nanoTime();
    }

    /** A peer has connected; for each subscription to call. */
    public void onImage(Image image) {
        onMade();
    }

    /** Buffers for a peer were made. */
    public void onMade() {
        errors.shortage.onMade();
    }

    /** Tells the operator what has come up, or is over; called now and then. */
    public void logWarnings(long nowNs) {
        errors.shortage.look(nowNs);
        errors.sendTrouble.look(nowNs);
        errors.removedFolders.look();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(client, driver, sockets.bell);
        directory.remove();
    }

    private TransportException dead(Throwable cause) {
        return new TransportException("the media driver in " + directory.path() + " has stopped: "
            + (cause == null ? "its thread was interrupted" : cause) + "; restart this node", cause);
    }

    private static EpochClock steadyClock(long startMs, long startNs) {
        return () -> startMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    private static MediaDriver.Context driverContext(BufferDirectory directory, ErrorHandler errors) {
        final BufferPlan plan = directory.plan();
        return AeronDefaults.driver()
            .aeronDirectoryName(directory.ofDriver().toString())
            .threadingMode(ThreadingMode.INVOKER)
            .epochClock(STEADY_CLOCK)
            .asyncExecutorEnabled(false)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(false) // it would follow links
            .warnIfDirectoryExists(false)
            .errorHandler(errors)
            .performStorageChecks(false) // LogFiles reserves the room
            .lowStorageWarningThreshold(0)
            .publicationTermBufferLength(plan.appendTerm())
            .ipcTermBufferLength(LogBufferDescriptor.TERM_MIN_LENGTH)
            .counterValuesBufferLength(BufferPlan.COUNTER_VALUES)
            .publicationTermWindowLength(plan.receiverWindow())
            .initialWindowLength(plan.receiverWindow())
            .socketRcvbufLength(plan.sockets().receive())
            .socketSndbufLength(plan.sockets().send())
            .mtuLength(plan.appendMtu())
            .spiesSimulateConnection(false)
            // Detecting failures is Raft's part. These only clean up after a peer, and bound how old a frame can be
            // that was buffered for a dead one; shorter, and a busy machine loses connections for nothing.
            .publicationConnectionTimeoutNs(Timeouts.CONNECTION_NS)
            .imageLivenessTimeoutNs(Timeouts.IMAGE_NS)
            .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(100))
            .untetheredWindowLimitTimeoutNs(TimeUnit.SECONDS.toNanos(1))
            .untetheredRestingTimeoutNs(TimeUnit.SECONDS.toNanos(1))
            .counterFreeToReuseTimeoutNs(TimeUnit.MILLISECONDS.toNanos(500))
            // The timer interval rounds up every other timeout; by default it is a second.
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
            .statusMessageTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50))
            // A lost retransmission is not asked for again before this has passed.
            .retransmitUnicastLingerNs(TimeUnit.MILLISECONDS.toNanos(2))
            .clientLivenessTimeoutNs(PAUSE_SURVIVED_NS)
            .publicationUnblockTimeoutNs(2 * PAUSE_SURVIVED_NS)
            .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(PAUSE_SURVIVED_NS));
    }

    private static Aeron.Context clientContext(BufferDirectory directory, ErrorHandler errors) {
        return AeronDefaults.client()
            .aeronDirectoryName(directory.ofDriver().toString())
            .useConductorAgentInvoker(true)
            .epochClock(STEADY_CLOCK)
            .clientLock(NoOpLock.INSTANCE)
            .awaitingIdleStrategy(YieldingIdleStrategy.INSTANCE)
            .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(PAUSE_SURVIVED_NS))
            .keepAliveIntervalNs(TimeUnit.SECONDS.toNanos(1))
            .idleSleepDurationNs(TimeUnit.MILLISECONDS.toNanos(1))
            .resourceLingerDurationNs(TimeUnit.MILLISECONDS.toNanos(500))
            .errorHandler(errors)
            // What the engine throws while it handles a frame must reach the engine's loop, not a counter here.
            .subscriberErrorHandler(LangUtil::rethrowUnchecked);
    }

    /** Names the threads and, for tests, changes the contexts before they are used. */
    @FunctionalInterface
    public interface Tuning {
        Tuning NONE = (driver, client) -> {};

        static Tuning named(String name) {
            return new Tuning() {
                @Override
                public void apply(MediaDriver.Context driver, Aeron.Context client) {
                    // the contexts stay as they are
                }

                @Override
                public TransportThreads threads() {
                    return new TransportThreads(name);
                }
            };
        }

        void apply(MediaDriver.Context driver, Aeron.Context client);

        default TransportThreads threads() {
            return TransportThreads.UNNAMED;
        }

        /** Whether one long datagram gets there, without a network that needs congestion control. */
        default boolean isOnThisHost(InetAddress address) {
            return address.isLoopbackAddress();
        }

        /** How long a link keeps messages that their receiver does not take. */
        default long giveUpNs() {
            return Timeouts.GIVE_UP_NS;
        }

        /** How often a link closes the connections that it has not used since the last time. */
        default long restNs() {
            return Timeouts.REST_NS;
        }

        /** False makes a link ask and answer as older versions do, by a connection for each direction. */
        default boolean hasReturnPaths() {
            return true;
        }

        default Space space() {
            return new Space();
        }

        /** Returns what stands in the place of a socket that sends runs of datagrams. */
        default SegmentingSocket intercept(SegmentingSocket socket) {
            return socket;
        }

        /** Runs the allocation of a long log. */
        default void offLoop(Runnable task) {
            threads().start("buffers", task);
        }
    }

    /** Counts what Aeron reports and keeps the last of it; a network that misbehaves must not flood a console. */
    public static final class Errors implements ErrorHandler {
        private final Shortage shortage;
        private final SendTrouble sendTrouble;
        private final RemovedFolders removedFolders;
        private long count;
        private Throwable last;

        Errors(Shortage shortage, SendTrouble sendTrouble, RemovedFolders removedFolders) {
            this.shortage = shortage;
            this.sendTrouble = sendTrouble;
            this.removedFolders = removedFolders;
        }

        /** The client reports why buffers to send to this peer could not be made. */
        public void onRefused(String peer, Throwable error) {
            shortage.onErrorFor(peer, error);
            onError(error);
        }

        @Override
        public void onError(Throwable error) {
            count++;
            shortage.onError(error);
            sendTrouble.onError(error);
            removedFolders.onError();
            // The reason of a death is worth more than the complaints that follow it.
            if (!isFatal(last)) {
                last = error;
            }
        }

        public long count() {
            return count;
        }

        /** The last error, or the one that was the end; null when there was none. */
        public Throwable last() {
            return last;
        }

        private static boolean isFatal(Throwable error) {
            return error instanceof Error || error instanceof AgentTerminationException
                || AeronException.isFatal(error);
        }
    }
}
