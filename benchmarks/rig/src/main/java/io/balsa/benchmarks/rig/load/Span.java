package io.balsa.benchmarks.rig.load;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Names a stretch of time on the monotonic clock. */
public record Span(long fromNs, long toNs) {
    /** Returns the same time as spans that lie apart, in order. */
    public static List<Span> union(List<Span> spans) {
        final List<Span> apart = new ArrayList<>();
        for (Span span : spans.stream().sorted(Comparator.comparingLong(Span::fromNs)).toList()) {
            if (!apart.isEmpty() && span.fromNs <= apart.getLast().toNs) {
                final Span last = apart.removeLast();
                apart.add(new Span(last.fromNs, Math.max(last.toNs, span.toNs)));
            } else {
                apart.add(span);
            }
        }
        return apart;
    }

    public long ns() {
        return toNs - fromNs;
    }

    public boolean meets(Span other) {
        return fromNs < other.toNs && other.fromNs < toNs;
    }

    public long commonNs(Span other) {
        return Math.max(0, Math.min(toNs, other.toNs) - Math.max(fromNs, other.fromNs));
    }
}
