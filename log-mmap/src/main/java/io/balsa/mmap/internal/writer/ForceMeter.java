package io.balsa.mmap.internal.writer;

import io.balsa.raft.spi.DurationRecorder;
import io.balsa.raft.spi.Durations;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/** Times the forces of the log thread, and reports them to JDK Flight Recorder once a recording was started. */
final class ForceMeter {
    private static final boolean HAS_JFR = ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private final DurationRecorder forces = new DurationRecorder();
    private long beganNs;
    /** Used for every force, so that a recording causes no garbage; null before the first recording. */
    private Force event;

    @Name("io.balsa.Force")
    @Label("Log Force")
    @Description("A batch of log records was written and forced to disk")
    @Category("Balsa")
    @StackTrace(false)
    @Threshold("10 ms")
    static final class Force extends Event {
        @Label("Last Index")
        long index;
        @Label("Records")
        long records;
    }

    void begin(long nowNs) {
        beganNs = nowNs;
        if (event == null && HAS_JFR && FlightRecorder.isInitialized()) {
            event = new Force();
        }
        if (event != null) {
            event.begin();
        }
    }

    /** Ends the timing of a force of {@code records} records. {@code lastIndex} is the log's last written index. */
    void end(long lastIndex, long records, long nowNs) {
        forces.record(nowNs - beganNs);
        if (event != null) {
            event.end();
            event.index = lastIndex;
            event.records = records;
            event.commit();
        }
    }

    /** Returns the durations of all forces so far. Any thread. */
    Durations read() {
        return forces.read();
    }
}
