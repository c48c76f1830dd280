package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.KvReply;
import org.agrona.DirectBuffer;

/**
 * Applies a fixed log of level 2, and notes digests of the replies, the state and its snapshots. The values grow and
 * shrink across the sizes at which their layout in memory changes, and transactions end just before and behind the
 * bounds on work and replies. The recording is of 98f7ee6, which had one layout.
 */
public final class LayoutLog {
    private static final long SESSION = 2;
    private static final int ROUNDS = 24;
    private static final int COMMANDS_PER_ROUND = 250;
    private static final List<String> ADDING = List.of("HSET h name word name word", "HINCRBY h name 7",
        "SADD s name name", "ZADD z score name score name", "ZINCRBY z score name", "RPUSH l word word word word",
        "LPUSH l word word", "LINSERT l BEFORE word word", "LSET l index word");
    private static final List<String> REMOVING = List.of("HDEL h name name name name name name", "SPOP s 2",
        "SREM s name name", "SMOVE s other name", "ZREM z name name", "ZPOPMIN z 2", "ZREMRANGEBYRANK z 7 8",
        "LREM l 0 word", "LREM l -2 word", "LPOP l 3", "LTRIM l 1 -2", "LMOVE l l RIGHT LEFT");
    private static final List<String> OTHERS = List.of("HGETALL h", "HSCAN h 0 COUNT 9", "HRANDFIELD h -5 WITHVALUES",
        "SMEMBERS s", "SRANDMEMBER s 9", "SSCAN s 1000000000", "ZRANDMEMBER z 5 WITHSCORES", "ZSCAN z 0",
        "ZRANK z name", "ZRANGE z 0 -1 WITHSCORES", "ZREVRANGEBYSCORE z score -inf LIMIT 2 9", "ZLEXCOUNT z [1 [5",
        "LRANGE l 0 -1", "LPOS l word RANK -1 COUNT 0", "LINDEX l index", "DUMP h", "DUMP s", "DUMP z", "DUMP l",
        "SDIFF s other", "SUNIONSTORE union s other", "ZUNIONSTORE sum 2 z s", "ZRANGESTORE top z 0 index",
        "COPY l twin REPLACE");

    private final Random random = new Random(1);
    private final List<String> lines = new ArrayList<>();
    private final boolean restores;
    private final KvStateMachine machine = new KvStateMachine();
    private long sequence;
    private long replies;

    /** Prepares a run; one that {@code restores} loads each snapshot, which gives the values other layouts. */
    LayoutLog(boolean restores) {
        this.restores = restores;
    }

    /** Writes the lines to the file that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Files.write(Path.of(arguments[0]), new LayoutLog(false).run(), US_ASCII);
    }

    List<String> run() throws IOException {
        apply(Commands.open());
        for (int round = 0; round < ROUNDS; round++) {
            final boolean grows = round % 12 < 7;
            for (int i = 0; i < COMMANDS_PER_ROUND; i++) {
                final int kind = random.nextInt(10);
                final List<String> forms = kind < 2 ? OTHERS : (kind < 9) == grows ? ADDING : REMOVING;
                execute(Command.call(words(forms.get(random.nextInt(forms.size())), round >= ROUNDS / 2)));
            }
            note("sizes" + Stream.of("HLEN h", "SCARD s", "ZCARD z", "LLEN l")
                .map(line -> ((KvReply.Int) execute(Command.call(words(line, false)))).value()).toList());
        }
        for (int i = 0; i < 10; i++) {
            execute(Command.call(words("RPUSH long head" + " x".repeat(9_999), false)));
        }
        transact(167, "LPOS long head");
        transact(168, "LPOS long head");
        transact(6, "LRANGE long 0 -1");
        transact(7, "LRANGE long 0 -1");
        transact(1, "LREM long 0 head");
        return lines;
    }

    private void transact(int times, String line) throws IOException {
        final List<List<byte[]>> commands = new ArrayList<>(Collections.nCopies(times, words(line, false)));
        commands.add(words("RPUSH done x", false));
        final KvReply reply = execute(new Transaction(List.of(), commands).command());
        note(times + " times " + line + (reply instanceof KvReply.Failure ? " refused" : " executed"));
    }

    private List<byte[]> words(String form, boolean withLongOnes) {
        return Stream.of(form.split(" ")).map(kind -> Commands.bytes(switch (kind) {
            case "name" -> padded(random.nextInt(230), withLongOnes);
            case "word" -> padded(random.nextInt(40), withLongOnes);
            case "score" -> List.of("0", "1", "-3", "0.1", "inf", "1800000000123", "" + random.nextInt(99))
                .get(random.nextInt(7));
            case "index" -> Integer.toString(random.nextInt(300) - 150);
            default -> kind;
        })).toList();
    }

    private static String padded(int number, boolean withLongOnes) {
        final String digits = number == 0 ? "" : Integer.toString(number);
        final int length = number == 11 ? 64 : number == 12 && withLongOnes ? 65 : digits.length() + number % 9;
        return digits + "-".repeat(length - digits.length());
    }

    /** Acknowledges late, so that the session keeps replies and drops them by their counted bytes. */
    private KvReply execute(Command command) {
        sequence++;
        final KvReply reply = apply(Commands.execute(SESSION, sequence, Math.max(0, sequence - 50), command));
        replies = Digest.of(replies, Digest.of(reply));
        return reply;
    }

    private KvReply apply(DirectBuffer entry) {
        machine.onTime(2 * sequence + 1, 1_800_000_000_000L + sequence);
        return machine.apply(2 * sequence + 2, 1, entry, 0, entry.capacity());
    }

    private void note(String what) throws IOException {
        final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(snapshot);
        lines.add(what + ": replies " + Long.toHexString(replies) + ", state " + Long.toHexString(machine.stateHash())
            + ", snapshot " + Long.toHexString(Digest.of(snapshot.toByteArray())));
        if (restores) {
            machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        }
    }
}
