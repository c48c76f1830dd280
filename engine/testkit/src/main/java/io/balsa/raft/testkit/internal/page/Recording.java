package io.balsa.raft.testkit.internal.page;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.gson.Gson;
import io.balsa.raft.testkit.page.RunPage;
import org.jspecify.annotations.NullMarked;

/**
 * Collects what happens in one run, in the order of time, for a {@link RunPage}. Of a run with more events than its
 * capacity it keeps the last ones, and the state that the earlier ones led to.
 */
@NullMarked
public final class Recording {
    /** Stands for no node or no entry. A note with this node concerns the whole group. */
    public static final int NONE = -1;

    /** Names the unit of a recording's times. */
    public enum Unit {
        NANOSECONDS, STEPS
    }

    /** Classifies messages. {@code ROUTINE} covers heartbeats, handshakes and repeated acknowledgements. */
    public enum Message {
        ASK_VOTE, GRANT, DENY, APPEND, ACCEPT, REJECT, SNAPSHOT, OTHER, ROUTINE
    }

    /** Classifies notes. The page hides {@code ROUTINE} at first, and {@code STORY} narrates a play. */
    public enum Note {
        ROUTINE, DETAIL, ACTION, FAULT, STORY, VIOLATION
    }

    private record Event(long time, int node, String type, Object what) {
    }

    private record Sent(int id, int to, Message kind, long term, String text) {
    }

    private record Entry(int previous, long index, long term, String label) {
    }

    private record Document(String title, String about, Unit unit, List<String> nodes, long dropped,
                            List<Entry> entries, List<List<Object>> events) {
    }

    private static final String STATE = "STATE";
    private static final String CUTS = "CUTS";

    private final List<String> nodes;
    private final Unit unit;
    private final int capacity;
    private final Deque<Event> events = new ArrayDeque<>();
    private final Map<Entry, Integer> entries = new LinkedHashMap<>();
    /** The newest state of each node, and under {@link #NONE} the cuts. */
    private final Map<Integer, Object> newest = new HashMap<>(Map.of(NONE, List.of()));
    /** The newest state and cuts among the dropped events, with which the page begins. */
    private final Map<Integer, Event> inherited = new TreeMap<>();
    private long dropped;
    private int messages;

    /**
     * Begins a recording.
     *
     * @param nodes    their names; the other methods take positions in this list
     * @param capacity how many events to keep
     */
    public Recording(List<String> nodes, Unit unit, int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("a page holds at least 1 event, not " + capacity);
        }
        this.nodes = List.copyOf(nodes);
        this.unit = unit;
        this.capacity = capacity;
    }

    /** Returns the number of a log entry. Equal entries with equal predecessors share their number. */
    public int entry(int previous, long index, long term, String label) {
        return entries.computeIfAbsent(new Entry(previous, index, term, label), entry -> entries.size());
    }

    /** Records the state of a node, if it has changed. */
    public void state(long time, int node, NodeState state) {
        addIfChanged(new Event(time, node, STATE, state));
    }

    /** Records the links that are cut, each as sender and receiver, if they have changed. */
    public void cuts(long time, List<List<Integer>> links) {
        addIfChanged(new Event(time, NONE, CUTS, links));
    }

    /** Records that a message leaves, and returns its number. */
    public int send(long time, int from, int to, Message kind, long term, String text) {
        add(new Event(time, from, "SEND", new Sent(messages, to, kind, term, text)));
        return messages++;
    }

    /** Records that a message arrives or is lost. A message that the network duplicates ends twice. */
    public void end(long time, int to, int message, boolean arrives) {
        add(new Event(time, to, arrives ? "ARRIVE" : "LOSE", message));
    }

    /** Records a line of text. */
    public void note(long time, int node, Note kind, String text) {
        add(new Event(time, node, kind.name(), text));
    }

    private void addIfChanged(Event event) {
        if (!event.what.equals(newest.put(event.node, event.what))) {
            add(event);
        }
    }

    private void add(Event event) {
        events.add(event);
        if (events.size() > capacity) {
            final Event oldest = events.remove();
            dropped++;
            if (oldest.type.equals(STATE) || oldest.type.equals(CUTS)) {
                inherited.put(oldest.node, oldest);
            }
        }
    }

    /**
     * Returns the page of what has been recorded so far.
     *
     * @param about the run's settings and how to repeat it
     */
    public RunPage page(String title, String about) {
        return new RunPage(title, toJson(title, about));
    }

    /** Returns what {@code run.js} reads. */
    private String toJson(String title, String about) {
        final List<List<Object>> rows = new ArrayList<>();
        inherited.values().forEach(old -> rows.add(List.of(events.getFirst().time, old.node, old.type, old.what)));
        events.forEach(event -> rows.add(List.of(event.time, event.node, event.type, event.what)));
        final StringBuilder json = new StringBuilder();
        new Gson().toJson(new Document(title, about, unit, nodes, dropped, List.copyOf(entries.keySet()), rows), json);
        return json.toString();
    }
}
