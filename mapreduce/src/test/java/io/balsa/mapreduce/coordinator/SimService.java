package io.balsa.mapreduce.coordinator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.spi.Levels;

/**
 * Plays a real coordinator and scripted workers in virtual time, until the tasks of {@link Play#JOB} have ended. An
 * entry commits one step after its proposal, and every report arrives twice.
 */
final class SimService implements Replica {
    /** In steps. */
    static final int SECOND = 10;
    static final Script WORKS = (id, worker) -> Play.doneBy(id, 1);
    static final Script FAILS = (id, worker) -> new Request.TaskFailed(id, worker, "no program\ntrace");
    static final Script LACKS_THE_VOLUME =
        (id, worker) -> id.kind() == TaskKind.MAP ? FAILS.apply(id, worker) : new Request.RunLost(id, 0, 2, "no file");

    private final SingleReplica state = new SingleReplica();
    private final Queue<Runnable> uncommitted = new ArrayDeque<>();
    private final List<Member> members = new ArrayList<>();
    private long step;
    private long term = 1;
    private long ids;
    private Coordinator leader = elect();

    /** Returns the report of an attempt on a worker. */
    interface Script extends BiFunction<AttemptId, Long, Request.Command> {}

    final class Member {
        private final long id = ++ids;
        private final List<Slot> slots = new ArrayList<>();
        private final int taskSteps;
        private final Script script;
        private long awayUntil;
        String name = id + "@host";

        private Member(int taskSteps, Script script) {
            this.taskSteps = taskSteps;
            this.script = script;
        }

        private void act() {
            if (step >= awayUntil) {
                leader.ask(new Request.Renew(id,
                    slots.stream().map(slot -> slot.attempt).filter(Objects::nonNull).toList(), name)).join();
                slots.forEach(slot -> slot.act(this));
            }
        }
    }

    private final class Slot {
        private long number = 1;
        private CompletableFuture<Answer> asked;
        private AttemptId attempt;
        private long dueStep;

        void act(Member worker) {
            if (asked != null && asked.isDone()) {
                hear(asked.join(), worker);
                asked = null;
            }
            if (asked == null && attempt == null) {
                final Request.Claimant claimant = new Request.Claimant(worker.id, worker.slots.indexOf(this));
                asked = leader.ask(new Request.Claim(claimant, number));
            } else if (asked == null && step >= dueStep) {
                final Request report = worker.script.apply(attempt, worker.id);
                leader.handle(report, lost -> {});
                asked = leader.ask(report);
            }
        }

        private void hear(Answer answer, Member worker) {
            if (attempt != null) {
                attempt = null;
            } else if (!(answer instanceof Answer.Nothing)) {
                number++;
                attempt = answer == Answer.Heard.STALE ? null : Play.attemptOf(answer);
                dueStep = step + worker.taskSteps;
            }
        }
    }

    private Coordinator elect() {
        final Coordinator elected = new Coordinator(this, false, Coordinator.LEASE, () -> {},
            () -> TimeUnit.SECONDS.toNanos(step) / SECOND);
        elected.tick();
        return elected;
    }

    Member join(int slots, int taskSteps, Script script) {
        final Member worker = new Member(taskSteps, script);
        for (int slot = 0; slot < slots; slot++) {
            worker.slots.add(new Slot());
        }
        members.add(worker);
        return worker;
    }

    Member firstThat(Script script) {
        return members.stream().filter(worker -> worker.script.equals(script)).findFirst().orElseThrow();
    }

    void kill(Member worker) {
        members.remove(worker);
    }

    /** Loses the uncommitted entries and all that the leader knew. Each worker finds the next one after some steps. */
    void changeLeader(IntSupplier steps) {
        if (hasEnded()) {
            return;
        }
        uncommitted.clear();
        term++;
        leader = elect();
        for (final Member worker : members) {
            worker.awayUntil = step + steps.getAsInt();
            worker.slots.forEach(slot -> slot.asked = null);
        }
    }

    void submit(long job, int maps, int reduces, int attempts) {
        submit(job, maps, Play.spec(reduces, false), attempts);
    }

    void submit(long job, int maps, JobSpec spec, int attempts) {
        state.propose(new Request.Submit(job, spec.reduces(), attempts, Play.RENEWED, List.of(),
            Play.planned(job, maps, spec).spec()), accepted -> {});
    }

    /** Stops before the tick that would touch the files of a finished job. */
    void pass(int seconds) {
        for (int left = seconds * SECOND; left > 0; left--) {
            step++;
            for (int entries = uncommitted.size(); entries > 0; entries--) {
                uncommitted.remove().run();
            }
            if (hasEnded()) {
                return;
            }
            leader.tick();
            members.forEach(Member::act);
        }
    }

    boolean hasEnded() {
        return jobs().find(Play.JOB).filter(job -> !job.isRunning() || job.isPublishing()).isPresent();
    }

    JobState job() {
        return jobs().find(Play.JOB).orElseThrow();
    }

    Answer.Seen look() {
        return (Answer.Seen) leader.ask(new Request.Look(0)).join();
    }

    @Override
    public void propose(Request.Command command, Consumer<Answer> then) {
        uncommitted.add(() -> state.propose(command, then));
    }

    @Override
    public Jobs jobs() {
        return state.jobs();
    }

    @Override
    public Leadership leadership() {
        return new Leadership(true, term, "");
    }

    @Override
    public int level() {
        return Levels.newest();
    }

    @Override
    public boolean isAlone() {
        return false;
    }

    @Override
    public void close() {
        // no thread was started
    }
}
