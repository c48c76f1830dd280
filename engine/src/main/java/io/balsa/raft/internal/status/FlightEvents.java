package io.balsa.raft.internal.status;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** Defines the engine's events for JDK Flight Recorder. The name of an event's thread identifies the node. */
public final class FlightEvents {
    /** The name of the thread that runs the warm-up's throw-away group, whose election must not be recorded. */
    public static final String WARM_UP_THREAD = "balsa-warm-up";
    private static final boolean AVAILABLE = ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private FlightEvents() {
    }

    /**
     * Returns whether a recording was ever started, and the caller is not the warm-up. Without a recording the event
     * classes stay unloaded and cost nothing.
     */
    public static boolean areWanted() {
        return AVAILABLE && FlightRecorder.isInitialized() && !Thread.currentThread().getName().equals(WARM_UP_THREAD);
    }

    @Name("io.balsa.Election")
    @Label("Election")
    @Description("From the loss of the leader until this node knows the next one")
    @Category("Balsa")
    @StackTrace(false)
    static final class Election extends Event {
        @Label("Term")
        long term;
        @Label("Leader")
        int leader;

        void report(long newTerm, int leaderId) {
            term = newTerm;
            leader = leaderId;
            commit();
        }
    }

    @Name("io.balsa.Snapshot")
    @Label("Snapshot")
    @Description("A snapshot was written, or restored into the state machine")
    @Category("Balsa")
    @StackTrace(false)
    static final class Snapshot extends Event {
        @Label("Action")
        String action;
        @Label("Last Index")
        long index;
        @Label("Length")
        @DataAmount
        long length;
        @Label("Time Taken")
        @Timespan
        long took;

        static void report(String action, long index, long length, long tookNs) {
            final Snapshot event = new Snapshot();
            event.action = action;
            event.index = index;
            event.length = length;
            event.took = tookNs;
            event.commit();
        }
    }

    /** Records a call of the state machine that kept the loop waiting. */
    @Name("io.balsa.SlowApply")
    @Label("Slow Apply")
    @Description("A call of the state machine took more than half a heartbeat interval")
    @Category("Balsa")
    @StackTrace(false)
    public static final class SlowApply extends Event {
        @Label("Call")
        String call;
        @Label("Index")
        long index;
        @Label("Time Taken")
        @Timespan
        long took;

        public static void report(String call, long index, long tookNs) {
            final SlowApply event = new SlowApply();
            event.call = call;
            event.index = index;
            event.took = tookNs;
            event.commit();
        }
    }
}
