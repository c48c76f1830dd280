package io.balsa.benchmarks.rig.scenarios.overload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

import io.balsa.client.BalsaClient;
import io.balsa.harness.report.Table;
import io.balsa.raft.CommandStream;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;

/** Opens many remote streams at once, gives each its share of the commands, and counts timeouts and elections. */
public final class ManyStreams {
    private static final Table<Row> TABLE = new Table<Row>()
        .text("streams", Row::streams)
        .text("clients", Row::clients)
        .text("keys", row -> row.hasKeys() ? "yes" : "no")
        .spread("applied a second", "%,.0f", row -> row.all(Figures::perSecond))
        .spread("refused", "%,.0f", row -> row.all(Figures::refused))
        .spread("unknown", "%,.0f", row -> row.all(Figures::unknown))
        .spread("entries each", "%.2f", row -> row.all(Figures::entriesEach))
        .spread("elections", "%.0f", row -> row.all(Figures::elections));

    private record Row(int streams, int clients, boolean hasKeys, List<Figures> rounds) {
        double[] all(ToDoubleFunction<Figures> figure) {
            return rounds.stream().mapToDouble(figure).toArray();
        }
    }

    private record Figures(double perSecond, long refused, long unknown, double entriesEach, long elections) {
    }

    private ManyStreams() {
    }

    /** Prints each round on standard error, and the table on standard output. */
    public static void run(OverloadPlan.Streams plan) {
        System.out.println(TABLE.header());
        try {
            for (int streams : plan.streams) {
                for (boolean hasKeys : plan.keys()) {
                    System.out.println(TABLE.line(measure(plan, streams, hasKeys)));
                }
            }
        } catch (RaftException e) {
            System.err.println("rig: " + e.getMessage());
            System.exit(1);
        }
    }

    private static Row measure(OverloadPlan.Streams plan, int streams, boolean hasKeys) {
        try (SlowGroup group = new SlowGroup(hasKeys, Long.BYTES)) {
            Overload.warmUp(group.entrance(Way.STREAM, 1), plan, OverloadPlan.OUTSTANDING);
            final List<BalsaClient> clients = group.callers().open(Math.min(plan.clients, streams));
            final List<Figures> rounds = new ArrayList<>();
            while (rounds.size() < plan.rounds) {
                rounds.add(round(plan, group, clients, streams));
                System.err.println("round " + rounds.size() + " of " + plan.rounds + ": " + rounds.getLast());
            }
            return new Row(streams, clients.size(), hasKeys, rounds);
        }
    }

    private static Figures round(OverloadPlan.Streams plan, SlowGroup group, List<BalsaClient> clients, int streams) {
        final SlowGroup.Counts before = group.counts();
        final long startNs = System.nanoTime();
        final List<CompletableFuture<List<Entrance.Ending>>> callers = IntStream.range(0, streams)
            .mapToObj(number -> CompletableFuture.supplyAsync(
                () -> send(plan, SlowGroup.pick(clients, number), share(plan.commands, streams, number)),
                Thread::startVirtualThread))
            .toList();
        final List<Entrance.Ending> endings = callers.stream().flatMap(caller -> caller.join().stream()).toList();
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        final SlowGroup.Counts done = group.counts().since(before);
        final int applied = Collections.frequency(endings, Entrance.Ending.ANSWERED);
        return new Figures(applied / seconds, Collections.frequency(endings, Entrance.Ending.REFUSED),
            Collections.frequency(endings, Entrance.Ending.UNKNOWN), Overload.each(done.entries(), applied),
            done.term());
    }

    /** Returns how many of the commands one stream gets. */
    static int share(int commands, int streams, int number) {
        return commands / streams + (number < commands % streams ? 1 : 0);
    }

    /** After a refusal the stream's further commands count as refused, since each might wait a whole timeout. */
    private static List<Entrance.Ending> send(OverloadPlan plan, BalsaClient client, int commands) {
        final List<Entrance.Ending> endings = new ArrayList<>();
        try (CommandStream<Long, Long> stream = client.stream(Codec.LONG, Codec.LONG, plan.timeout())) {
            final List<CompletableFuture<Entrance.Ending>> sent = new ArrayList<>();
            while (sent.size() < commands
                && (sent.isEmpty() || sent.getLast().getNow(Entrance.Ending.UNKNOWN) != Entrance.Ending.REFUSED)) {
                sent.add(stream.submitAsync(plan.callNs(), plan.timeout()).thenApply(Entrance.Ending::of));
            }
            sent.forEach(ending -> endings.add(ending.join()));
        } catch (RaftException noSession) {
            return Collections.nCopies(commands, Entrance.Ending.REFUSED);
        }
        endings.addAll(Collections.nCopies(commands - endings.size(), Entrance.Ending.REFUSED));
        return endings;
    }
}
