package io.balsa.kv.server.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Memory;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.Request.OfTransaction.Step;
import io.balsa.kv.resp.StoreWords;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.KeyRevision;
import io.balsa.kv.store.Needs;
import io.balsa.kv.store.Transaction;

/**
 * Keeps the watched keys and the queued commands of one connection, and makes one command of them at EXEC. Until then
 * the group knows nothing of it, so a transaction survives a change of the leader. It is not thread-safe. A word is a
 * command's name or one of its arguments.
 */
final class OpenTransaction {
    private static final KvReply QUEUED = new KvReply.Text("QUEUED");
    private static final KvReply ABORTED =
        new KvReply.Failure(KvReply.Code.EXECABORT, "Transaction discarded because of previous errors.");
    private static final KvReply LONG_REPLY = new KvReply.Failure(KvReply.Code.TOOLARGE,
        "the transaction's reply would exceed " + Limits.REPLY_BYTES + " bytes; split it");
    /** What a word takes on the heap beside its bytes. */
    private static final int WORD_BYTES = 48;

    /**
     * Says what is to be done for a request.
     *
     * @param shown makes the client's reply of the reply to {@code request}; null where they are the same
     */
    record Taken(Request request, UnaryOperator<KvReply> shown) {
        static Taken answered(KvReply reply) {
            return new Taken(new Request.Immediate(reply), null);
        }
    }

    private final Memory budget;
    /** Tells whether this node has the script with a given text. */
    private final Predicate<byte[]> isCached;
    private List<KeyRevision> watched = new ArrayList<>();
    private List<List<byte[]>> commands = new ArrayList<>();
    /** By position in the reply to EXEC: the answers that need no store, as that to PING. */
    private SortedMap<Integer, KvReply> localReplies = new TreeMap<>();
    private boolean isOpen;
    /** Whether a command was refused while queueing, so that EXEC answers EXECABORT. */
    private boolean hasFailed;
    /** Whether a WATCH has failed, so that EXEC answers null as if a watched key had changed. */
    private boolean hasLostWatch;
    /** Whether the failed transaction has refused or dropped a command for which {@code bringsScript} holds. */
    private boolean hasDroppedScript;
    private boolean hasLostScript;
    /** The length of the watched keys and queued commands, including those that {@code makeRoom} refused. */
    private long bytes;
    private long wordCount;
    /** The size of {@code localReplies}. A short request, such as COMMAND DOCS, can have a long reply. */
    private long localReplyBytes;
    /** The bytes reserved in {@code budget} for the current watches and transaction. */
    private int reserved;
    /** The bytes still reserved for ended transactions whose batch is not yet answered. */
    private int reservedByEnded;

    OpenTransaction(Memory budget, Predicate<byte[]> isCached) {
        this.budget = budget;
        this.isCached = isCached;
    }

    /**
     * Tells whether a failed transaction has ended with the text of a script that this node lacks. The connection must
     * then be closed: ioredis sends a text once for each connection, and never recovers from NOSCRIPT in a transaction.
     * Caching the text would not do, since that of an oversized EVAL is discarded as it arrives.
     */
    boolean hasLostScript() {
        return hasLostScript;
    }

    /**
     * Processes the connection's next request, and returns what to execute in its place: the request itself, an
     * immediate reply such as QUEUED, a read of the revision for WATCH, or the whole transaction at EXEC. RESET
     * discards the transaction and the watches, and is passed on.
     */
    Taken take(Request request, List<byte[]> words) {
        if (request instanceof Request.OfConnection.Reset) {
            end();
        }
        return isOpen ? takeInside(request, words) : takeOutside(request, words);
    }

    /**
     * Handles a request outside a transaction. MULTI opens one, UNWATCH drops the watches, WATCH becomes a read of the
     * revision, and EXEC and DISCARD get an error. Other requests pass through. A WATCH that was refused with any code
     * but ERR sets {@code hasLostWatch}.
     */
    private Taken takeOutside(Request request, List<byte[]> words) {
        return switch (request) {
            case Step.MULTI -> {
                isOpen = true;
                yield Taken.answered(KvReply.Ok.OK);
            }
            case Step.UNWATCH -> end();
            case Step step -> Taken.answered(KvReply.Failure.error(step + " without MULTI"));
            case Request.OfTransaction.Watch watch ->
                new Taken(new Request.Plain(new Call.Revision()), reply -> watch(watch.keys(), reply));
            case Request.Immediate(KvReply.Failure why) when why.code() != KvReply.Code.ERR && !words.isEmpty() -> {
                hasLostWatch |= CommandTable.name(words.getFirst()).equals("WATCH");
                yield new Taken(request, null);
            }
            default -> new Taken(request, null);
        };
    }

    /**
     * Watches {@code keys} from {@code revision} on, and returns the reply to WATCH. If {@code revision} is an error or
     * {@code makeRoom} refuses the keys, it returns that failure. The next EXEC, which a pipelining client has sent
     * already, then answers null.
     */
    private KvReply watch(List<byte[]> keys, KvReply revision) {
        final KvReply refusal = revision instanceof KvReply.Int ? makeRoom(keys) : revision;
        if (refusal != null) {
            hasLostWatch = true;
            return refusal;
        }
        keys.forEach(key -> watched.add(new KeyRevision(key, ((KvReply.Int) revision).value())));
        return KvReply.Ok.OK;
    }

    /**
     * Handles a request after MULTI, usually by queueing it. EXEC and DISCARD end the transaction, and QUIT passes
     * through. An error that Redis finds only on execution is queued as the result of its command. A nested MULTI or
     * WATCH gets an error and leaves the transaction intact, while any other request that cannot be queued fails it.
     */
    private Taken takeInside(Request request, List<byte[]> words) {
        return switch (request) {
            case Step.EXEC -> endWithExec();
            case Step.DISCARD -> {
                hasLostScript = hasFailed && holdsScript();
                yield end();
            }
            case Step.MULTI -> Taken.answered(KvReply.Failure.error("MULTI calls can not be nested"));
            case Step.UNWATCH -> queue(words, KvReply.Ok.OK);
            case Request.OfTransaction.Watch watch ->
                Taken.answered(KvReply.Failure.error("WATCH inside MULTI is not allowed"));
            case Request.Control.QUIT -> new Taken(request, null);
            case Request.Immediate(KvReply.Failure failure) when !StoreWords.isOfExecution(failure, words) ->
                fail(failure, words);
            case Request.Immediate(KvReply reply) -> queue(words, reply);
            default -> Needs.isKnown(CommandTable.name(words.getFirst())) ? queue(words, null)
                : fail(KvReply.Failure.error("Command not allowed inside a transaction"), words);
        };
    }

    /**
     * Queues a command; {@code reply} is its result if that needs no store, or else null. Lack of room fails the
     * transaction. If the transaction had already failed, the command is dropped and still answered with QUEUED.
     */
    private Taken queue(List<byte[]> words, KvReply reply) {
        if (hasFailed) {
            return fail(QUEUED, words);
        }
        localReplyBytes += reply == null ? 0 : reply.keptBytes();
        final KvReply refusal = localReplyBytes > Limits.REPLY_BYTES ? LONG_REPLY : makeRoom(words);
        if (refusal != null) {
            return fail(refusal, words);
        }
        if (reply == null) {
            commands.add(words);
        } else {
            localReplies.put(commands.size() + localReplies.size(), reply);
        }
        return Taken.answered(QUEUED);
    }

    /**
     * Reserves memory for {@code words}. Returns null on success, or else the refusal. It also enforces the size limits
     * of one command on the whole transaction, towards which even refused words count. A small transaction reserves
     * nothing.
     */
    private KvReply makeRoom(List<byte[]> words) {
        bytes += words.stream().mapToLong(word -> word.length).sum();
        wordCount += words.size();
        if (bytes > Limits.COMMAND_BYTES || wordCount > Limits.ARGUMENTS) {
            return new KvReply.Failure(KvReply.Code.TOOLARGE, tooLongMessage());
        }
        final int needed = (int) (bytes + wordCount * WORD_BYTES);
        if (needed > ReadBudget.SMALL_BYTES) {
            if (!budget.reserve(needed - reserved)) {
                return new KvReply.Failure(KvReply.Code.OVERLOADED,
                    "too many large commands are under way at this node; not executed");
            }
            reserved = needed;
        }
        return null;
    }

    private static String tooLongMessage() {
        return "the transaction exceeds " + Limits.COMMAND_BYTES + " bytes or " + Limits.ARGUMENTS + " words; split it";
    }

    /** Drops a command, answers it with {@code reply}, and makes EXEC abort. The transaction stays open. */
    private Taken fail(KvReply reply, List<byte[]> words) {
        hasFailed = true;
        hasDroppedScript = hasDroppedScript || bringsScript(words);
        return Taken.answered(reply);
    }

    /** Answers an EXEC that executes nothing, and sets {@code hasLostScript}. */
    private Taken discard(KvReply reply) {
        hasLostScript = holdsScript();
        return Taken.answered(reply);
    }

    private boolean holdsScript() {
        return hasDroppedScript || commands.stream().anyMatch(this::bringsScript);
    }

    /** Tells whether a command is an EVAL whose script may be uncached. An oversized one has only its name left. */
    private boolean bringsScript(List<byte[]> words) {
        final String name = words.isEmpty() ? "" : CommandTable.name(words.getFirst());
        return (name.equals("EVAL") || name.equals("EVAL_RO")) && (words.size() == 1 || !isCached.test(words.get(1)));
    }

    /** Ends the transaction, and returns it as one command for the log, or the reply that aborts it. */
    private Taken endWithExec() {
        try {
            if (hasFailed || hasLostWatch) {
                return discard(hasFailed ? ABORTED : KvReply.Many.ABSENT); // WATCH loops retry on null
            }
            final Command command = new Transaction(watched, commands).command();
            final SortedMap<Integer, KvReply> ofNode = localReplies;
            return !command.fits() ? discard(aborted(tooLongMessage()))
                : new Taken(new Request.Plain(new Call.Update(command)), reply -> merged(reply, ofNode));
        } catch (CommandException e) {
            return discard(aborted(e.getMessage()));
        } finally {
            end();
        }
    }

    private static KvReply aborted(String why) {
        return new KvReply.Failure(KvReply.Code.EXECABORT, "Transaction discarded because of: " + why);
    }

    /**
     * Returns the reply to EXEC: the store's replies, with those in {@code ofNode} inserted at their positions. An ERR
     * of the whole transaction becomes EXECABORT, and any other reply that is no array stays as it is.
     */
    private static KvReply merged(KvReply ofStore, SortedMap<Integer, KvReply> ofNode) {
        if (ofStore instanceof KvReply.Failure failure && failure.code() == KvReply.Code.ERR) {
            return aborted(failure.message());
        }
        if (ofNode.isEmpty() || !(ofStore instanceof KvReply.Many many) || many.shape() != KvReply.Shape.ARRAY) {
            return ofStore;
        }
        final List<KvReply> replies = new ArrayList<>(many.items());
        ofNode.forEach(replies::add);
        return new KvReply.Many(KvReply.Shape.ARRAY, replies);
    }

    /** Forgets the transaction and the watches, and answers OK. Their memory stays reserved until {@code answered}. */
    private Taken end() {
        watched = new ArrayList<>();
        commands = new ArrayList<>();
        localReplies = new TreeMap<>();
        isOpen = false;
        hasFailed = false;
        hasLostWatch = false;
        hasDroppedScript = false;
        bytes = 0;
        wordCount = 0;
        localReplyBytes = 0;
        reservedByEnded += reserved;
        reserved = 0;
        return Taken.answered(KvReply.Ok.OK);
    }

    /** Releases the memory of all ended transactions. Call it once their batch of requests is answered. */
    void answered() {
        budget.release(reservedByEnded);
        reservedByEnded = 0;
    }

    /** Discards the transaction and the watches, and releases all reserved memory at once. */
    void close() {
        end();
        answered();
    }
}
