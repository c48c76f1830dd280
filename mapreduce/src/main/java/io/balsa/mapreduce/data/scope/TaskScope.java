package io.balsa.mapreduce.data.scope;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.CounterLimit;
import io.balsa.mapreduce.task.TaskAborted;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.mapreduce.task.Trace;
import io.balsa.raft.shared.ThreadGuard;

/** What the job's code may ask for while a task runs, and how the task learns that it is to stop. */
public final class TaskScope implements TaskContext {
    /** After so many records or pairs, a power of two, a task that is to stop finds out. */
    private static final int BEAT = 1 << 12;
    private static final VarHandle STEPS;

    static {
        try {
            STEPS = MethodHandles.lookup().findVarHandle(TaskScope.class, "steps", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final String name;
    private final JobSpec spec;
    private final TaskControl control;
    private final CounterLimit limit;
    private final Map<String, long[]> counts = new HashMap<>();
    private long nameBytes;
    private long steps;

    /** @param name of the task, for messages */
    public TaskScope(String name, JobSpec spec, TaskControl control) {
        this.name = name;
        this.spec = spec;
        this.control = control;
        limit = CounterLimit.of(spec);
        control.watch(() -> (long) STEPS.getOpaque(this));
    }

    /** Another record or pair was dealt with. */
    public void step() {
        final long next = steps + 1;
        STEPS.setOpaque(this, next); // costs what a plain one does, and is seen by who watches
        if ((next & (BEAT - 1)) == 0) {
            progress();
        }
    }

    @Override
    public void progress() {
        control.progress();
        if (control.cancelled()) {
            throw new Ending(new TaskAborted(name + " was told to stop"));
        }
    }

    @Override
    public String option(String option, String otherwise) {
        return spec.options().getOrDefault(option, otherwise);
    }

    @Override
    public boolean isLab() {
        return spec.lab();
    }

    @Override
    public void count(String counter, long amount) {
        final long[] count = counts.get(counter);
        if (count != null) {
            count[0] += amount;
            return;
        }
        requireWithinLimit();
        counts.put(counter, new long[] {amount}); // one too many stays, so the job fails even if its code catches this
        nameBytes += CounterLimit.lengthOf(counter);
        requireWithinLimit();
    }

    private void requireWithinLimit() {
        final Optional<String> excess = limit.excess(counts.size(), nameBytes);
        if (excess.isPresent()) {
            throw new Ending(failed(excess.get(), null));
        }
    }

    public Counters counters() {
        final Map<String, Long> values = new HashMap<>();
        counts.forEach((counter, count) -> values.put(counter, count[0]));
        return Counters.of(values);
    }

    @Override
    public <T> T blocking(Callable<T> call) throws Exception {
        return control.blocking(call);
    }

    /** A failure of this task, for a reason that is one line. */
    public TaskFailed failed(String reason, Throwable cause) {
        return new TaskFailed(name + ": " + reason, cause);
    }

    /** Says how the job's code ended that threw {@code thrown}. */
    public Ending ending(String where, Throwable thrown) {
        return ending(where, "", thrown);
    }

    /**
     * As {@link #ending(String, Throwable)}.
     *
     * @param place a line about where in the input that was; may be empty
     */
    public Ending ending(String where, String place, Throwable thrown) {
        final Throwable cause = ThreadGuard.unmask(thrown);
        return cause instanceof Ending ending ? ending : new Ending(new TaskFailed(
            name + ": " + where + ": " + Reason.of(cause), place + Trace.of(cause), cause));
    }

    /** A failure that the engine did not expect: where in the code it was is what helps. */
    public TaskFailed crashed(Throwable thrown) {
        return thrown instanceof IOException ? failed(Reason.of(thrown), thrown)
            : new TaskFailed(name + ": " + Reason.of(thrown), Trace.of(thrown), thrown);
    }
}
