package io.balsa.raft.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.Schedule;

/**
 * Runs blocking test scripts concurrently in virtual time. Exactly one runs at any moment: a script that sleeps or
 * waits yields to the main script, whose thread plays the schedule meanwhile. So a run is as deterministic as
 * the schedule, and scripts share state without locks.
 */
public final class Scripts implements AutoCloseable {
    /** Runs the next event that is due by a given time; see {@link Schedule#runNext}. */
    @FunctionalInterface
    interface Player {
        boolean runNext(long untilNs);
    }

    /** Thrown through a script that is still under way when its test ends. */
    private static final class Ended extends Error {
        private static final long serialVersionUID = 1L;

        Ended() {
            super("the test has ended", null, false, false);
        }
    }

    private final Schedule schedule;
    private final Player player;
    private final long limitNs;
    private final Semaphore baton = new Semaphore(0);
    private final List<Script> scripts = new ArrayList<>();
    private Script running;
    private boolean closed;

    /**
     * Makes the calling thread the main script.
     *
     * @param limitNs the virtual time by which the main script must have ended
     */
    Scripts(Schedule schedule, Player player, long limitNs) {
        this.schedule = schedule;
        this.player = player;
        this.limitNs = limitNs;
    }

    /** Starts a concurrent script. An exception from it fails the test. */
    public Script fork(String name, Runnable body) {
        final Script script = new Script(name, body);
        scripts.add(script);
        script.resumeAt(schedule.now());
        return script;
    }

    /** Suspends the calling script for {@code ns} of virtual time. */
    public void sleepNs(long ns) {
        new Gate().await(ns);
    }

    /** Returns a new, closed gate. */
    public Gate gate() {
        return new Gate();
    }

    /** Ends the scripts that are still under way. */
    @Override
    public void close() {
        closed = true;
        scripts.forEach(Script::end);
    }

    /** Lets scripts wait for an event. A gate opens once and stays open. */
    public final class Gate {
        private final List<Script> waiting = new ArrayList<>(1);
        private boolean open;

        private Gate() {
        }

        /** Releases the waiting scripts. They resume after this call has returned. */
        public void open() {
            open = true;
            waiting.forEach(script -> script.resumeAt(schedule.now()));
            waiting.clear();
        }

        public boolean isOpen() {
            return open;
        }

        /** Waits at most {@code ns} of virtual time for the gate to open, and returns whether it is open. */
        public boolean await(long ns) {
            final long deadline = schedule.now() + ns;
            if (running == null) {
                while (!open && player.runNext(Math.min(deadline, limitNs))) {
                    // time passes
                }
                if (!open && deadline > limitNs) {
                    throw new Violation("the test takes longer than the " + limitNs / 1_000_000 + " ms it has");
                }
            } else if (!open) {
                final Script self = running;
                waiting.add(self);
                self.resumeAt(deadline);
                self.pause();
                waiting.remove(self);
            }
            return open;
        }
    }

    /** One script and the thread that carries it. */
    public final class Script {
        private final Thread carrier;
        private final Semaphore turn = new Semaphore(0);
        private final Gate done = new Gate();
        private long pauses;
        private boolean started;
        private boolean ended;
        private Throwable failure;

        private Script(String name, Runnable body) {
            carrier = Thread.ofVirtual().name(name).unstarted(() -> carry(body));
        }

        /** Waits at most {@code ns} of virtual time for this script to end, and returns whether it has ended. */
        public boolean join(long ns) {
            return done.await(ns);
        }

        private void carry(Runnable body) {
            try {
                body.run();
            } catch (Ended end) {
                // close() has ended the script, which is no failure
            } catch (Throwable broken) {
                failure = broken;
            }
            ended = true;
            done.open();
            baton.release();
        }

        private void resumeAt(long time) {
            final long pause = pauses;
            schedule.at(time, () -> {
                // Ignores the timeout of a wait that has already ended.
                if (pause == pauses && !ended) {
                    run();
                }
            });
        }

        /** Lets this script run until it pauses or ends. Must be called on the main thread. */
        private void run() {
            pauses++;
            running = this;
            if (started) {
                turn.release();
            } else {
                started = true;
                carrier.start();
            }
            baton.acquireUninterruptibly();
            running = null;
            if (failure != null) {
                throw new Violation("script " + carrier.getName() + ": " + failure.getMessage(), failure);
            }
        }

        /** Yields to the main thread. Must be called on this script's thread. */
        private void pause() {
            if (!closed) {
                baton.release();
                turn.acquireUninterruptibly();
            }
            if (closed) {
                throw new Ended();
            }
        }

        private void end() {
            if (started && !ended) {
                running = this;
                turn.release();
                baton.acquireUninterruptibly();
                running = null;
            }
        }
    }
}
