package io.balsa.raft.testkit.fuzz;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs inputs through one parser on a watched thread. An input that is refused at a new place is changed further. */
final class Campaign {
    private final Oracle oracle;
    private final Mutator mutator;
    private final List<byte[]> pool = new ArrayList<>();
    private final Set<String> refusals = new HashSet<>();
    private final Map<String, byte[]> discoveries = new TreeMap<>();
    private final Map<String, AssertionError> findings = new TreeMap<>();
    private volatile byte[] current = {};
    private long inputs;
    private long accepted;

    Campaign(Oracle oracle, Mutator mutator) {
        this.oracle = oracle;
        this.mutator = mutator;
    }

    /** Runs the samples, the corpus, the inputs that Jazzer has chosen, and {@code count} changed copies. */
    void run(List<byte[]> samples, Map<String, byte[]> corpus, List<byte[]> guided, long count, Duration patience) {
        final FutureTask<Void> task = new FutureTask<>(() -> {
            feed(samples, corpus, guided, count);
            return null;
        });
        final Thread thread = Thread.ofPlatform().name("fuzzer").daemon().start(task);
        try {
            for (byte[] before = current; !ends(task, patience); before = current) {
                if (before == current) {
                    final AssertionError hang = new AssertionError("no return within " + patience);
                    hang.setStackTrace(thread.getStackTrace());
                    note("an input", before, new Oracle.Finding("hang", hang));
                    return;
                }
            }
        } finally {
            task.cancel(true);
        }
    }

    private static boolean ends(FutureTask<Void> task, Duration patience) {
        try {
            task.get(patience.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException stillRuns) {
            return false;
        } catch (ExecutionException e) {
            throw new AssertionError("the fuzzer cannot run: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("the fuzzer was interrupted", e);
        }
    }

    private void feed(List<byte[]> samples, Map<String, byte[]> corpus, List<byte[]> guided, long count)
        throws Exception {
        for (int i = 0; i < samples.size(); i++) {
            if (judge("sample " + i, samples.get(i)) instanceof Oracle.Refused refused) {
                throw new IllegalArgumentException("sample " + i + " is refused (" + refused.place() + ")");
            }
        }
        pool.addAll(samples);
        for (final Map.Entry<String, byte[]> kept : corpus.entrySet()) {
            if (judge(kept.getKey(), kept.getValue()) instanceof Oracle.Refused refused) {
                refusals.add(refused.place());
            }
            pool.add(kept.getValue());
        }
        for (final byte[] input : guided) {
            explore("an input of Jazzer", input);
        }
        for (long i = 0; i < count; i++) {
            explore("a new input", mutator.next(i % 4 == 0 ? pool : samples)); // valid inputs lead deepest
        }
    }

    private void explore(String origin, byte[] input) throws Exception {
        if (judge(origin, input) instanceof Oracle.Refused refused && refusals.add(refused.place())) {
            pool.add(input);
            discoveries.put("refused-" + refused.place(), input);
        }
    }

    private Oracle.Verdict judge(String origin, byte[] input) throws Exception {
        inputs++;
        current = input;
        final Oracle.Verdict verdict = oracle.judge(input);
        if (Thread.interrupted()) {
            throw new InterruptedException("the thread of the parser was interrupted");
        }
        if (verdict instanceof Oracle.Finding finding) {
            note(origin, input, finding);
        }
        accepted += verdict instanceof Oracle.Accepted ? 1 : 0;
        return verdict;
    }

    private synchronized void note(String origin, byte[] input, Oracle.Finding finding) {
        final byte[] known = discoveries.get(finding.place());
        if (known == null || input.length < known.length) {
            discoveries.put(finding.place(), input);
            findings.put(finding.place(), new AssertionError(finding.place() + ", by " + origin, finding.cause()));
        }
    }

    /** The findings and the inputs that were refused at a place which the corpus does not reach, by name. */
    synchronized Map<String, byte[]> discoveries() {
        return new TreeMap<>(discoveries);
    }

    synchronized List<AssertionError> findings() {
        return List.copyOf(findings.values());
    }

    String summary() {
        return inputs + " inputs, " + accepted + " accepted, " + findings.size() + " findings";
    }
}
