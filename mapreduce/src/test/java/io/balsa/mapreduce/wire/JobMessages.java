package io.balsa.mapreduce.wire;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.balsa.admin.LeaderHandler.Verdict;
import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.InputSize;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;

/** Holds every request to a coordinator and every answer, as values and as lines of text. */
final class JobMessages {
    private static final long JOB = 0x0102_0304_0506_0708L;
    private static final AttemptId MAP = new AttemptId(JOB, TaskKind.MAP, 11, 12);
    private static final AttemptId REDUCE = new AttemptId(JOB, TaskKind.REDUCE, 13, 14);
    private static final Claimant CLAIMANT = new Claimant(15, 16);
    private static final EncodedSpec SPEC = new EncodedSpec(new byte[] {1, 2, 3, -1});
    private static final List<Run> RUNS = List.of(new Run(21, 22, 23), new Run(24, 25, -26));
    private static final Counters COUNTERS = Counters.of(Map.of("lines", 31L, "Wörter", -32L));

    private JobMessages() {
    }

    static Map<String, Request> requests() {
        final Map<String, Request> requests = new LinkedHashMap<>();
        requests.put("submit", new Request.Submit(JOB, 41, 42, new JobFlags(true, false),
            List.of(new Split("/in/größe", 43, 44), new Split("", 45, 46)), SPEC));
        requests.put("claim", new Request.Claim(CLAIMANT, 51, Request.Claim.UNSAID));
        requests.put("claim-backup", new Request.ClaimBackup(CLAIMANT, 52, JOB, TaskKind.REDUCE, 53));
        requests.put("map-done", new Request.MapDone(MAP, List.of(new Run(12, 22, 23), new Run(12, 25, -26)),
            new Sums(61, 62, 63, List.of("line 1: bad", "line 2"), COUNTERS)));
        requests.put("reduce-done", new Request.ReduceDone(REDUCE, List.of(new OutputFile("out", ".out-tmp", 64)),
            new Sums(65, 66, 0, List.of(), COUNTERS)));
        requests.put("task-failed", new Request.TaskFailed(REDUCE, 71, "no room"));
        requests.put("run-lost", new Request.RunLost(REDUCE, 72, 73, "it is gone"));
        requests.put("cancel", new Request.Cancel(JOB));
        requests.put("expire", new Request.Expire(MAP));
        requests.put("published", new Request.Published(JOB, "no rights"));
        requests.put("renew", new Request.Renew(81, List.of(MAP, REDUCE)));
        requests.put("look", new Request.Look(JOB));
        requests.put("forget", new Request.Forget(JOB));
        requests.put("submit-planned", planned(commandJob()));
        requests.put("submit-hadoop", planned(commandJob().withHadoopRules("has key fields")));
        requests.put("submit-strict", planned(commandJob().withStrictRules()));
        requests.put("claim-with-level", new Request.Claim(new Claimant(11, 12), 13, Levels.HADOOP_RULES));
        requests.put("renew-with-name", new Request.Renew(11, List.of(), "12@host"));
        return requests;
    }

    /** Returns a job with a command, a side file and no reduces. */
    private static JobSpec commandJob() {
        return new JobSpec("größe", new JobSpec.JobClasses("", "", Optional.empty(), Optional.empty(), "K", "V"),
            List.of("/a.jar"), InputFormat.WHOLE_FILES, List.of("/in/*"), 0, "/out", "/work", 1 << 20, 11, false, false,
            0, 13, 14_000, true,
            new TreeMap<>(Map.of("mr.command.mapper", "cat words", "mr.file.words", "/side/words")));
    }

    private static Request planned(JobSpec spec) {
        final StoredPlan plan = new StoredPlan(21, 22, 23, true, new InputSize(24, 25));
        return new Request.Submit(JOB, 0, 13, new JobFlags(false, true), List.of(), EncodedSpec.of(spec, plan));
    }

    static Map<String, Answer> answers() {
        final Map<String, Answer> answers = new LinkedHashMap<>();
        answers.put("run-map", new Answer.RunMap(MAP, new JobFlags(false, true), SPEC, new Split("/in/a", 91, 92)));
        answers.put("run-reduce", new Answer.RunReduce(REDUCE, new JobFlags(true, true), SPEC, RUNS));
        answers.put("nothing", new Answer.Nothing(93, true));
        answers.put("accepted", Answer.Heard.ACCEPTED);
        answers.put("stale", Answer.Heard.STALE);
        answers.put("refused", new Answer.Refused("for a reason"));
        answers.put("not-leader", new Answer.NotLeader("127.0.0.1:9000"));
        answers.put("renewed", new Answer.Renewed(List.of(REDUCE)));
        answers.put("seen", new Answer.Seen(List.of(
            status(Ended.RUNNING, ""), status(Ended.DONE, ""), status(Ended.FAILED, "why"),
            status(Ended.CANCELLED, ""))));
        answers.put("seen-with-input", new Answer.Seen(List.of(new JobStatus(JOB, "name", Ended.FAILED, "why",
            phase(30), phase(30), 51, 52, 53, 54, List.of("a skipped line"), Counters.of(Map.of("lines", 55L)),
            List.of("a warning"), "at one\nat two", new InputSize(56, 57)))));
        answers.put("seen-with-workers",
            new Answer.Seen(List.of(), Optional.of(List.of(new WorkerStatus("12@host", 13, 14, 15)))));
        return answers;
    }

    private static JobStatus status(Ended ended, String message) {
        return new JobStatus(JOB, "name", ended, message, phase(100), phase(200), 301, 302, 303, -1,
            List.of("a skipped line"), COUNTERS, List.of(), "", InputSize.UNKNOWN);
    }

    private static JobStatus.Phase phase(int first) {
        return new JobStatus.Phase(first + 1, first + 2, first + 3, first + 4, first + 5, first + 6, first + 7,
            first + 8, first + 9, first + 10, first + 11);
    }

    /** Returns name and bytes of each message, and then those of the messages about the coordinators' group. */
    static List<String> written() {
        final List<String> lines = new ArrayList<>();
        requests().forEach((name, request) -> lines.add(line(name, RequestCodec.encode(request))));
        answers().forEach((name, answer) -> lines.add(line(name, AnswerCodec.encode(answer))));

        lines.add(line("cluster-question", ClusterEnvelope.QUESTION));
        lines.add(line("cluster-envelope", ClusterEnvelope.wrap(JOB, new byte[] {1, 2})));
        for (final String word : List.of(GroupMessages.STATUS, GroupMessages.LINKS, GroupMessages.HANDOVER)) {
            lines.add(line("group-question", GroupMessages.encode(List.of(GroupMessages.GROUP, word))));
        }
        for (final Change change : List.of(Change.add(1, "a:1"), Change.addLearner(2, "b:2"),
            Change.replace(3, 4, "c:3"), Change.remove(5), Change.move(6, "d:4"), Change.cancel(), Change.upgrade())) {
            lines.add(line("group-change", GroupMessages.encode(GroupMessages.CHANGES.write(change))));
        }
        final GroupMembers members = new GroupMembers(1, 2, "0xba15a", Durability.FORCED, 9, 3, false,
            List.of(new GroupMembers.Member(1, GroupMembers.Role.VOTER, "a:1", "0x4")), false);
        for (final Verdict verdict : List.of(new Verdict.Done(members), new Verdict.NotLeader(),
            new Verdict.Refused("why"), new Verdict.Pending())) {
            lines.add(line("group-outcome", new GroupMessages.Outcome(verdict, "a:1").encode()));
        }
        return lines;
    }

    private static String line(String name, byte[] message) {
        return name + " " + HexFormat.of().formatHex(message);
    }
}
