package io.balsa.benchmarks.rig.watch;

import io.balsa.benchmarks.rig.load.Span;

/** Notes something that happened beside an open loop, and may explain a stall. */
public record Incident(Cause cause, Span span) {
    /** Names what happened. The first four last for a time; the others are moments. */
    public enum Cause {
        /** A thread of another process woke late. */
        MACHINE("machine paused"),
        /** The kernel's count of stolen time rose. The span has that length, and ends when it was noticed. */
        STOLEN("stolen"),
        /** Another process waited long for a small force. */
        DISK("disk busy"),
        /** A measured JVM stopped its threads, mostly to collect garbage. */
        SAFEPOINT("safepoint"),
        SEGMENT("new segment"),
        DELETION("segment deleted"),
        SNAPSHOT("snapshot");

        private final String words;

        Cause(String words) {
            this.words = words;
        }

        public String words() {
            return words;
        }

        public boolean lasts() {
            return this == MACHINE || this == STOLEN || this == DISK || this == SAFEPOINT;
        }
    }

    /** Returns one that lasted so long and ended then. */
    static Incident ended(Cause cause, long toNs, long ns) {
        return new Incident(cause, new Span(toNs - ns, toNs));
    }
}
