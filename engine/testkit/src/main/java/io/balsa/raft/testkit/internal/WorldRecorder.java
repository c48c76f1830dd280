package io.balsa.raft.testkit.internal;

import static io.balsa.raft.testkit.internal.page.Recording.NONE;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.checks.Deciders;
import io.balsa.raft.testkit.internal.page.NodeState;
import io.balsa.raft.testkit.internal.page.Recording;
import io.balsa.raft.testkit.internal.page.Recording.Message;
import io.balsa.raft.testkit.internal.page.Recording.Note;
import io.balsa.raft.testkit.page.RunPage;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records a simulated world for its page. The run stays the same because the recorder only reads what the simulator
 * has observed already: it must never draw a number, schedule an action or call a running node.
 */
public final class WorldRecorder {
    private static final int EVENTS = Integer.getInteger("balsa.pages.events", 300_000);

    private final List<? extends SimNode<?>> nodes;
    private final SimNetwork network;
    private final Schedule schedule;
    private final Transcript transcript;
    private final Recording recording;
    private final FrameView frame = new FrameView();
    /** The message number of each frame, keyed by identity and kept while the network holds the frame. */
    @SuppressWarnings("UndefinedEquals")
    private final Map<byte[], Integer> messages = new WeakHashMap<>();
    private final Map<LogEntry, Integer> entries = new IdentityHashMap<>();
    /** By sender: the term and index that it last acknowledged. */
    private final Map<Integer, List<Long>> acknowledged = new HashMap<>();

    WorldRecorder(List<? extends SimNode<?>> nodes, SimNetwork network, Schedule schedule, Transcript transcript) {
        this.transcript = transcript;
        this.nodes = nodes;
        this.network = network;
        this.schedule = schedule;
        this.recording = new Recording(IntStream.range(0, nodes.size()).mapToObj(id -> "n" + id).toList(),
            Recording.Unit.NANOSECONDS, EVENTS);
        sample();
    }

    /** Records what has changed since the last call. */
    void sample() {
        sample(SimProcess::status);
    }

    private void sample(Function<SimProcess<?>, RaftStatus> statusOf) {
        recording.cuts(schedule.now(), network.cuts());
        for (final SimNode<?> node : nodes) {
            recording.state(schedule.now(), node.id(), node.process()
                .map(process -> running(process, statusOf.apply(process), node.disk()))
                .orElseGet(() -> down(node.disk())));
        }
    }

    /** Records the state of a process inside the duty cycle that ends it. */
    void onLastStatus(SimNode<?> node, RaftStatus status) {
        recording.state(schedule.now(), node.id(), running(node.process().orElseThrow(), status, node.disk()));
    }

    private NodeState running(SimProcess<?> process, RaftStatus status, SimDisk disk) {
        return new NodeState(status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'), process.isPaused(),
            status.voter(), status.term(), disk.currentTerm() == status.term() ? disk.votedFor() : NONE,
            numberOf(process.log().last()), process.log().firstIndex() - 1, status.durableIndex(),
            status.commitIndex());
    }

    private NodeState down(SimDisk disk) {
        final LogImage log = disk.image();
        return new NodeState("down", false, disk.isVoter(), disk.currentTerm(), disk.votedFor(), numberOf(log.last()),
            log.firstIndex() - 1, log.lastIndex(), 0);
    }

    private int numberOf(LogEntry last) {
        final Deque<LogEntry> unknown = new ArrayDeque<>();
        for (LogEntry entry = last; entry != null && !entries.containsKey(entry); entry = entry.previous()) {
            unknown.push(entry);
        }
        for (final LogEntry entry : unknown) {
            entries.put(entry, recording.entry(entries.getOrDefault(entry.previous(), NONE), entry.index(),
                entry.term(), label(entry)));
        }
        return entries.getOrDefault(last, NONE);
    }

    private static String label(LogEntry entry) {
        return switch (entry.kind()) {
            case RaftLog.CONFIGURATION -> "members " + Deciders.describe(entry);
            case RaftLog.TIME -> "time";
            case RaftLog.NO_OP -> "no-op";
            default -> "command " + Long.toHexString(entry.content()) + ", " + entry.command().length + " bytes";
        };
    }

    void onDepart(int from, int to, byte[] bytes) {
        frame.wrap(new UnsafeBuffer(bytes), 0);
        final String text = frame.describe();
        final Message kind = switch (frame.kind()) {
            case HELLO, CLOCK -> Message.ROUTINE;
            case REQUEST_VOTE -> Message.ASK_VOTE;
            case VOTE -> frame.isSuccess() ? Message.GRANT : Message.DENY;
            case APPEND_ENTRIES, APPEND_PART -> text.endsWith(" entries=0") ? Message.ROUTINE : Message.APPEND;
            case APPEND_RESULT -> frame.isSuccess() ? acknowledgement(from) : Message.REJECT;
            case INSTALL_SNAPSHOT, SNAPSHOT_RESULT -> Message.SNAPSHOT;
            default -> Message.OTHER;
        };
        messages.put(bytes, recording.send(schedule.now(), from, to, kind, frame.term(), text));
    }

    private Message acknowledgement(int from) {
        final List<Long> match = List.of(frame.term(), frame.matchIndex());
        return match.equals(acknowledged.put(from, match)) ? Message.ROUTINE : Message.ACCEPT;
    }

    void onEnd(int from, int to, byte[] bytes, boolean arrives) {
        frame.wrap(new UnsafeBuffer(bytes), 0);
        transcript.line(schedule.now(), to, (arrives ? "<- n" : "lost from n") + from + " " + frame.describe());
        recording.end(schedule.now(), to, messages.get(bytes), arrives);
    }

    void note(int node, Note kind, String text) {
        transcript.line(schedule.now(), Math.max(0, node), text);
        recording.note(schedule.now(), node, kind, text);
    }

    public RunPage page(String title, String about, Optional<Throwable> failure) {
        sample();
        failure.ifPresent(broken -> {
            try {
                sample(process -> process.agent().status()); // the run has ended inside a duty cycle
            } catch (RuntimeException | AssertionError e) {
                note(NONE, Note.DETAIL, "a node cannot tell its last state: " + e);
            }
            recording.note(schedule.now(), NONE, Note.VIOLATION,
                Objects.requireNonNullElse(broken.getMessage(), broken.toString()));
        });
        return recording.page(title, about);
    }
}
