package io.balsa.client.internal.port;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.PortMetrics;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.shared.PortLook;
import io.balsa.raft.shared.call.ReadAges;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;

/** A member behind the real core of a port, whose answers a test sets. By default it leads, and echoes commands. */
public final class ScriptedMember implements LocalMember<String> {
    public static final String GROUP = "tally";
    public static final long TIMEOUT_NS = 300_000_000;
    public static final String EARLY = "the command needs version 1";
    static final PortOperation ADMIN = new PortOperation(16, ClientGrant.Right.ADMIN);

    public final List<CommandId> submitted = new ArrayList<>();
    public final List<byte[]> commands = new ArrayList<>();
    public final List<Long> closed = new ArrayList<>();
    public final List<Reading> readings = new ArrayList<>();
    public final List<Integer> feedBytes = new ArrayList<>();
    public Leadership leadership = new Leadership(0, 1, 0, "", Levels.newest());
    public long index = 10;
    public int openings;
    public long interruptions;
    public BiPredicate<String, Object> allows = (caller, command) -> true;
    public Predicate<String> isEarly = command -> false;
    public boolean readsHang;
    public boolean commandsHang;
    public CompletableFuture<SubmitOutcome<Long>> opening = completedFuture(new SubmitOutcome.Applied<>(index, 77L));
    public final List<CompletableFuture<SubmitOutcome<String>>> futures = new ArrayList<>();
    public LongSupplier leaderSilenceNs = () -> 0;
    /** Takes the outcome of a look, and what completes it. */
    public BiConsumer<CompletableFuture<?>, Runnable> turns = (outcome, function) -> function.run();
    public BiFunction<CommandId, byte[], SubmitOutcome<String>> outcomes =
        (id, command) -> new SubmitOutcome.Applied<>(100 + id.sequence(), Codec.STRING.decode(command));
    public Function<Feed.Position, CompletableFuture<Feed<byte[]>>> feeds =
        position -> completedFuture(new Feed.Batch<>(List.of(), position));
    public LongFunction<OptionalInt> versions = entry -> OptionalInt.empty();

    public final ServedGroup group;
    public final QueryHandler queries;
    /** The turns of long queries, which a test runs. */
    public final List<Runnable> pool = new ArrayList<>();

    private final Dispatcher dispatcher;
    private final int window;

    public ScriptedMember(long clusterId, Codec<?> check) {
        this(clusterId, check, StreamAgent.WINDOW);
    }

    public ScriptedMember(long clusterId, Codec<?> check, int window) {
        this(clusterId, check, window, () -> 0);
    }

    public ScriptedMember(long clusterId, Codec<?> check, int window, LongSupplier clock) {
        this.window = window;
        group = new ServedGroup(GROUP, clusterId, Duration.ofNanos(TIMEOUT_NS), this::leadership,
            true, clock, () -> leaderSilenceNs.getAsLong());
        queries = new QueryHandler(group, this, pool::add);
        queries.add("echo", Codec.STRING, Codec.STRING, text -> text.isEmpty() ? null : text);
        queries.add("repeat", Codec.LONG, Codec.STRING, count -> "x".repeat(count.intValue()));
        CommandHandler.serve(group, this, check, Codec.STRING, (caller, command) -> allows.test(caller, command));
        FeedHandler.serve(group, this);
        group.on(ADMIN, request -> completedFuture(Result.done(0, new byte[0])));
        dispatcher = new Dispatcher(List.of(group));
    }

    /** Makes it a follower of the leader with this advertised address. */
    public void follow(String address) {
        leadership = new Leadership(0, 1, 1, address, Levels.newest());
    }

    public CompletableFuture<byte[]> ask(ClientGrant grant, byte[] request) {
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        dispatcher.onRequest(grant, request, answer::complete);
        return answer;
    }

    public void ask(byte[] request, RequestHandler.Reply reply) {
        dispatcher.onRequest(ClientGrant.WITHOUT_KEYS, request, reply);
    }

    public PortMetrics metrics() {
        return dispatcher.metrics(GROUP, 0, 0);
    }

    /** Has answers list these ports. Without this they list none. */
    public void advertise(String... ports) {
        group.listPorts(() -> List.of(ports));
    }

    public void closePort() {
        dispatcher.onClose();
    }

    public void onTime() {
        dispatcher.onTime();
    }

    @Override
    public RaftConfig config() {
        return RaftConfig.of(0, List.of(0));
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public <T> CompletableFuture<LookOutcome<T>> look(Supplier<T> function, Reading reading) {
        readings.add(reading);
        if (function instanceof PortLook<?> ofPort) {
            ofPort.watch(() -> interruptions);
        }
        if (readsHang) {
            return new CompletableFuture<>();
        }
        if (ReadAges.of(reading) < 0 && !leadership.leads()) {
            return completedFuture(new LookOutcome.NotReadable<>(Outcome.Reason.NOT_LEADER, leadership.leaderId()));
        }
        final CompletableFuture<LookOutcome<T>> outcome = new CompletableFuture<>();
        turns.accept(outcome, () -> outcome.complete(new LookOutcome.Seen<>(index, function.get())));
        return outcome;
    }

    @Override
    public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
        openings++;
        return opening.copy();
    }

    @Override
    public CompletableFuture<SubmitOutcome<Long>> closeSession(long session, Duration timeout) {
        if (leadership.level() < Levels.CLOSED_SESSIONS) {
            return LocalMember.super.closeSession(session, timeout);
        }
        closed.add(session);
        return completedFuture(new SubmitOutcome.Applied<>(index, session));
    }

    @Override
    public OptionalInt versionAt(long entry) {
        return versions.apply(entry);
    }

    @Override
    public int streamWindow() {
        return window;
    }

    @Override
    public List<CompletableFuture<SubmitOutcome<String>>> submit(CommandId first, PortBatch<String> batch,
                                                                 Duration timeout) {
        final List<CompletableFuture<SubmitOutcome<String>>> made = new ArrayList<>();
        for (final byte[] command : batch.commands()) {
            final CommandId id =
                new CommandId(first.session(), first.sequence() + made.size(), first.firstUnanswered());
            submitted.add(id);
            commands.add(command);
            made.add(new CompletableFuture<>() {
                @Override
                public boolean complete(SubmitOutcome<String> outcome) {
                    if (!isDone() && outcome instanceof SubmitOutcome.Applied<String> applied) {
                        batch.receiver().onReply(id.sequence(), applied.index(), applied.reply());
                    }
                    return super.complete(outcome);
                }
            });
            if (isEarly.test(new String(command, UTF_8))) {
                batch.receiver().onEarly(id.sequence(), 1, EARLY);
                made.getLast().complete(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED));
            } else if (!commandsHang) {
                made.getLast().complete(outcomes.apply(id, command));
            }
            if (made.getLast().getNow(null) instanceof SubmitOutcome.Rejected) {
                break;
            }
        }
        futures.addAll(made);
        return made;
    }

    @Override
    public CompletableFuture<Feed<byte[]>> feed(Feed.Position position, int maxBytes, Duration timeout) {
        feedBytes.add(maxBytes);
        return feeds.apply(position);
    }
}
