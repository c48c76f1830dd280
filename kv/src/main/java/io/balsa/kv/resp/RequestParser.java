package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.raft.Reading;

/** The commands a node understands, their arguments and limits. Holds no state. */
public final class RequestParser {
    private static final int LONGEST_NAME = 32;

    private RequestParser() {
    }

    /** Understands a request, or answers what is wrong with it. */
    public static Request parse(RequestReader.RawRequest raw) {
        if (raw.refusal() != null) {
            return new Request.Immediate(raw.refusal());
        }
        try {
            return parse(name(raw.words()), raw.words());
        } catch (Refusal e) {
            return new Request.Immediate(e.failure);
        } catch (CommandException e) {
            return new Request.Immediate(e.failure());
        } catch (IllegalArgumentException e) {
            return new Request.Immediate(KvReply.Failure.error(e.getMessage()));
        }
    }

    private static Request parse(String name, List<byte[]> words) throws Refusal {
        final Request forStore = StoreWords.parse(name, words);
        if (forStore != null) {
            return forStore;
        }
        return switch (name) {
            case "PING" -> {
                atMost(1, name, words);
                yield immediate(words.size() == 1 ? new KvReply.Text("PONG") : new KvReply.Bulk(words.get(1)));
            }
            case "ECHO" -> immediate(new KvReply.Bulk(exactly(1, name, words).get(1)));
            case "QUIT" -> Request.Control.QUIT;
            case "SELECT" -> new Request.OfConnection.Select(integer(exactly(1, name, words).get(1)) == 0);
            case "RESET" -> {
                exactly(0, name, words);
                yield new Request.OfConnection.Reset();
            }
            case "AUTH", "HELLO", "ACL", "BALSA.KEY", "BALSA.AS", "BALSA.USERS" -> AccessWords.parse(name, words);
            case "INFO", "ROLE", "COMMAND", "CONFIG", "CLUSTER", "CLIENT", "SENTINEL", "WAIT", "WAITAOF", "SUBSCRIBE",
                "UNSUBSCRIBE", "PSUBSCRIBE", "PUNSUBSCRIBE", "PUBSUB", "LATENCY" -> NodeWords.parse(name, words);
            case "BALSA.OPEN" -> {
                exactly(0, name, words);
                yield new Request.Plain(new Call.OpenSession());
            }
            case "BALSA.CLOSE" ->
                new Request.Plain(new Call.CloseSession(number("client", exactly(1, name, words).get(1))));
            case "BALSA.READINDEX" -> {
                exactly(0, name, words);
                yield new Request.Plain(new Call.ReadIndex());
            }
            case "BALSA.SNAPSHOT" -> {
                atMost(1, name, words);
                yield new Request.OfSnapshots.Take(words.size() == 1 ? 0 : number("index", words.get(1)));
            }
            case "BALSA.FETCH" -> new Request.OfSnapshots.Fetch(number("index", exactly(2, name, words).get(1)),
                number("offset", words.get(2)));
            case "SAVE" -> {
                exactly(0, name, words);
                yield new Request.OfSnapshots.Save();
            }
            case "BGSAVE" -> {
                atMost(1, name, words); // SCHEDULE is how it is done anyway
                yield new Request.OfSnapshots.SaveInBackground();
            }
            case "LASTSAVE" -> throw new Refusal("the time of a snapshot is not recorded; BALSA.STATUS has its index");
            case "READONLY", "READWRITE" -> {
                exactly(0, name, words);
                yield new Request.OfConnection.SwitchReads(name.equals("READONLY") ? Reading.ANYWHERE : Reading.LEADER);
            }
            case "BALSA.READS" -> words.size() == 1 ? new Request.OfConnection.Reads()
                : new Request.OfConnection.SwitchReads(ReadingWords.parse(exactly(1, name, words).get(1)));
            case "BALSA.AGE" -> {
                exactly(0, name, words);
                yield Request.Control.AGE;
            }
            case "BALSA.NODES" -> Request.Control.NODES;
            case "BALSA.DIRECT" -> Request.Control.DIRECT;
            case "BALSA.STATUS" -> Request.Control.STATUS;
            case "BALSA.MEMBER" -> GroupWords.member(words);
            case "BALSA.LEADER" -> GroupWords.leader(words);
            default -> throw new Refusal(TextWords.unknownCommand(words));
        };
    }

    private static long integer(byte[] text) throws Refusal {
        if (!Decimal.isNumber(text)) {
            throw new Refusal("value is not an integer or out of range");
        }
        return Decimal.parse(text);
    }

    private static long number(String what, byte[] text) throws Refusal {
        if (!Decimal.isNumber(text)) {
            throw new Refusal(what + ": not an integer or out of range");
        }
        return Decimal.parse(text);
    }

    private static List<byte[]> exactly(int arguments, String name, List<byte[]> words) throws Refusal {
        if (words.size() != arguments + 1) {
            throw arity(name);
        }
        return words;
    }

    private static void atMost(int arguments, String name, List<byte[]> words) throws Refusal {
        if (words.size() > arguments + 1) {
            throw arity(name);
        }
    }

    private static Refusal arity(String name) {
        return new Refusal("wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command");
    }

    private static Request immediate(KvReply reply) {
        return new Request.Immediate(reply);
    }

    private static String name(List<byte[]> words) {
        return ascii(words.get(0));
    }

    /** Upper case; what is no name at all is cut. */
    private static String ascii(byte[] word) {
        return new String(word, 0, Math.min(word.length, LONGEST_NAME), StandardCharsets.US_ASCII)
            .toUpperCase(Locale.ROOT);
    }

    /** Ends the parsing of one request with what to answer. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient KvReply.Failure failure;

        Refusal(String message) {
            this(KvReply.Failure.error(message));
        }

        Refusal(KvReply.Failure failure) {
            super(failure.message(), null, false, false);
            this.failure = failure;
        }
    }
}
