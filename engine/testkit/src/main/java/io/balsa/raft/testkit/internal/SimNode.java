package io.balsa.raft.testkit.internal;

import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.page.Recording.Note;

/** Models one server: its disk, its clocks, and its current process if it is up. */
public final class SimNode<R> {
    /** The greatest skew between two correct wall clocks. */
    static final long MAX_APART_MS = 40;

    private final SimWorld<R> world;
    private final int id;
    private final SimDisk disk;
    private final long clockOrigin;
    private double clockRate;
    private SimProcess<R> process;
    private Outsider<R> outsider;
    private int lives;
    private long aheadNs;
    private long wrongByMs;
    private long mostAheadMs;
    private boolean wasWrong;
    private RaftConfig config;

    SimNode(SimWorld<R> world, int id, SimDisk disk, RandomGenerator random) {
        this.world = world;
        this.id = id;
        this.disk = disk;
        // monotonic clocks have any origin, and drift
        this.clockOrigin = random.nextLong(1L << 50);
        this.clockRate = 1 + (random.nextDouble() - 0.5) * 2 * TrueTime.DRIFT;
    }

    public int id() {
        return id;
    }

    public SimDisk disk() {
        return disk;
    }

    /** Returns this server's monotonic clock, in nanoseconds. */
    long clock() {
        return clockOrigin + aheadNs + (long) (world.schedule().now() * clockRate);
    }

    /** Sets the rate of its monotonic clock, before the first event. */
    void runClockAt(double rate) {
        clockRate = rate;
    }

    /** Moves the monotonic clock forward, as the migration of a virtual machine may. */
    void jumpAhead(long ns) {
        world.note(id, Note.FAULT, "its clock jumps by ns ", ns);
        aheadNs += ns;
        world.trueTime().onJump(ns);
    }

    /** Returns this server's wall clock, with its skew, in milliseconds since 1970. */
    long wallClock() {
        return world.wallClock() + clockOrigin % MAX_APART_MS + wrongByMs;
    }

    /** Sets the error of the wall clock; 0 corrects the clock. */
    public void turnClock(long ms) {
        world.note(id, "its clock is wrong by ms ", ms);
        wrongByMs = ms;
        wasWrong |= ms != 0;
        mostAheadMs = Math.max(mostAheadMs, ms);
        process().ifPresent(SimProcess::rouse); // the node has planned its sleep by the old clock
    }

    /** Returns the furthest that {@link #turnClock} has ever set the wall clock ahead. */
    long mostAheadMs() {
        return mostAheadMs;
    }

    /** Tells whether {@link #turnClock} has ever set the wall clock wrong. */
    boolean wasWrong() {
        return wasWrong;
    }

    RaftConfig config() {
        if (config == null) {
            config = world.setup().configOf().apply(id);
        }
        return config;
    }

    public boolean isUp() {
        return process != null;
    }

    public Optional<SimProcess<R>> process() {
        return Optional.ofNullable(process);
    }

    boolean leads() {
        return process != null && process.status().role() == Role.LEADER;
    }

    /** Lends this server's id and address to an outsider, or takes them back with null. Meanwhile it cannot start. */
    void lendTo(Outsider<R> other) {
        outsider = other;
    }

    Optional<Outsider<R>> outsider() {
        return Optional.ofNullable(outsider);
    }

    public void start() {
        if (process == null && outsider == null
            && world.story().hosting().map(hosts -> hosts.mayStart(id)).orElse(true)) {
            lives++;
            world.note(id, "starts, life ", lives);
            try {
                process = new SimProcess<>(world, this, lives, world.newRandom());
            } catch (LogCorruptException damaged) {
                world.note(id, "refuses to start: ", damaged.getMessage());
                if (disk.openLog() != null) { // the disk opened, and the node refused what it holds
                    giveUpStart();
                    if (!disk.isDamaged()) {
                        throw new Violation("n" + id + " refuses a sound disk: " + damaged.getMessage(), damaged);
                    }
                }
                world.story().onCorrupt(this);
                return;
            } catch (KillSwitch.Killed killed) {
                world.disconnect(id);
                disk.crash();
                world.story().onDown(this);
                return;
            } catch (StorageException failed) { // after a failed start, the caller closes storage and transport
                world.note(id, "does not start: ", failed.getMessage());
                giveUpStart();
                world.story().onDown(this);
                return;
            } catch (RaftException refused) {
                final Releases<R> releases = world.story().releases().orElseThrow(() -> refused);
                world.mark(id, Note.FAULT, "refuses to start: " + refused.getMessage());
                giveUpStart();
                releases.onRefusal(this, refused);
                world.story().onDown(this);
                return;
            }
            world.story().releases().ifPresent(releases -> releases.onStarted(this));
            process.tick();
        }
    }

    private void giveUpStart() {
        world.disconnect(id);
        disk.openLog().close();
        disk.closed();
    }

    /** Cuts the power, so unforced writes may be lost. */
    public void crash(String how) {
        if (process != null) {
            process.vanish();
            process = null;
            disk.crash();
            world.mark(id, Note.FAULT, how);
            world.note(id, "its disk is left with up to ", disk.image().last());
            world.story().onDown(this);
        }
    }

    /** Shuts the process down cleanly. */
    public void stop(String how) {
        if (process != null) {
            world.mark(id, Note.FAULT, how);
            final SimProcess<R> closing = process;
            closing.close();
            if (process == closing) {
                process = null;
                disk.closed();
                world.story().onDown(this);
            }
        }
    }

    int lives() {
        return lives;
    }
}
