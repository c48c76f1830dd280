package io.balsa.kv.script;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/** Keeps the most recently used scripts within a number of bytes. The newest script always stays. */
final class ScriptCache {
    private final Map<String, Script> bySha = new LinkedHashMap<>(16, 0.75f, true);
    private final long capacity;
    private long bytes;

    ScriptCache(long capacity) {
        this.capacity = capacity;
    }

    synchronized @Nullable Script find(String sha) {
        return bySha.get(sha);
    }

    synchronized void add(Script script) {
        if (bySha.put(script.sha(), script) == null) {
            bytes += script.bytes();
        }
        final Iterator<Script> oldestFirst = bySha.values().iterator();
        while (bytes > capacity && bySha.size() > 1) {
            bytes -= oldestFirst.next().bytes();
            oldestFirst.remove();
        }
    }

    synchronized void clear() {
        bySha.clear();
        bytes = 0;
    }
}
