package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.NodeRequest.Clients.Action;
import io.balsa.kv.resp.NodeRequest.PubSub.Question;
import io.balsa.kv.resp.NodeRequest.Sentinel;

/**
 * Parses the requests about a node, its clients and its channels. The methods get the words after the command's name,
 * and throw {@link IllegalArgumentException} for wrong ones.
 */
final class NodeWords {
    /** Limits the length of a pattern, since each published message is matched against every subscribed pattern. */
    private static final int PATTERN_BYTES = 1 << 10;

    private NodeWords() {
    }

    /** Parses {@code CONFIG GET pattern...}, and throws for any other subcommand. */
    static Request config(TextWords words) {
        TextWords.require(words.option(0).equals("get"), "CONFIG GET only; a node is configured when it is started");
        return new NodeRequest.Config(patterns(words.subcommand()));
    }

    /** Answers {@code LATENCY LATEST} with an empty array, and throws for any other subcommand. */
    static Request latency(TextWords words) {
        if (!words.option(0).equals("latest")) {
            throw words.unknownSubcommand("LATEST");
        }
        return new Request.Immediate(KvReply.Many.array()); // exporters ask; as Redis with its monitor off
    }

    /** Parses {@code WAIT numreplicas timeout}. */
    static Request waitForCopies(TextWords words) {
        return new NodeRequest.Wait(false, 0, words.number(0), timeout(words));
    }

    /** Parses {@code WAITAOF numlocal numreplicas timeout}, where {@code numlocal} must be 0 or 1. */
    static Request waitForDisks(TextWords words) {
        final long local = words.number(0);
        TextWords.require(local == 0 || local == 1, "value is out of range, value must between 0 and 1");
        return new NodeRequest.Wait(true, local, words.number(1), timeout(words));
    }

    /** Returns all words, and throws if one is longer than {@code PATTERN_BYTES}. */
    static List<String> patterns(TextWords words) {
        return words.words().stream().map(NodeWords::pattern).toList();
    }

    /** Returns {@code word}, or throws if it is longer than {@code PATTERN_BYTES}. */
    private static String pattern(String word) {
        TextWords.require(word.length() <= PATTERN_BYTES,
            "a pattern of " + word.length() + " bytes, the limit is " + PATTERN_BYTES);
        return word;
    }

    /** Returns the last word as milliseconds, and throws if it is negative. */
    private static long timeout(TextWords words) {
        final long milliseconds = words.number(words.size() - 1);
        TextWords.require(milliseconds >= 0, "timeout is negative");
        return milliseconds;
    }

    /**
     * Parses {@code CLIENT}. NO-EVICT, NO-TOUCH and TRACKING OFF are answered with OK and change nothing; TRACKING ON
     * throws. KILL with one argument takes it as an address, which may be the caller's own.
     */
    static Request client(TextWords words) {
        final TextWords rest = words.subcommand();
        return switch (words.option(0)) {
            case "id" -> rest.none(new Request.OfConnection.Id());
            case "getname" -> rest.none(new Request.OfConnection.Name());
            case "info" -> rest.none(new NodeRequest.ClientInfo());
            case "setname" -> new Request.OfConnection.Rename(rest.exactly(1).get(0).getBytes(ISO_8859_1));
            case "setinfo" -> {
                final String field = rest.exactly(2).oneOf(0, "lib-name", "lib-ver");
                TextWords.require(rest.get(1).matches("[!-~]*"),
                    field + " cannot contain spaces, newlines or special characters.");
                yield new Request.OfConnection.Library(field.equals("lib-ver"), rest.get(1));
            }
            case "no-evict", "no-touch" -> {
                rest.exactly(1).oneOf(0, "on", "off"); // keys are never evicted, so their use is not noted
                yield new Request.Immediate(KvReply.Ok.OK);
            }
            case "tracking" -> {
                TextWords.require(rest.atLeast(1).oneOf(0, "on", "off").equals("off"),
                    "CLIENT TRACKING is not supported; switch client-side caching off");
                yield new Request.Immediate(KvReply.Ok.OK);
            }
            case "reply" -> Request.OfConnection.Replies
                .valueOf(rest.exactly(1).oneOf(0, "on", "off", "skip").toUpperCase(Locale.ROOT));
            case "list" -> clients(Action.LIST, rest);
            case "kill" -> rest.atLeast(1).size() > 1 ? clients(Action.KILL, rest)
                : new NodeRequest.Clients(Action.KILL_ONE, Map.of("addr", Set.of(rest.get(0))), true);
            default -> throw words.unknownSubcommand(
                "ID, GETNAME, SETNAME, SETINFO, INFO, LIST, KILL, REPLY, NO-EVICT and NO-TOUCH");
        };
    }

    /**
     * Parses the filters of {@code CLIENT LIST} or {@code KILL}. TYPE becomes a filter on the field "flags", and the
     * types of replication match no client. In LIST, ID takes all remaining words. Without SKIPME, LIST includes the
     * caller and KILL skips it.
     */
    private static Request clients(Action action, TextWords words) {
        final Map<String, Set<String>> filter = new HashMap<>();
        boolean includesCaller = action == Action.LIST;
        int at = 0;
        while (at < words.size()) {
            final String field = words.oneOf(at++, "id", "type", "skipme", "addr", "laddr", "user");
            switch (field) {
                case "id" -> {
                    do {
                        filter.computeIfAbsent(field, first -> new HashSet<>()).add(Long.toString(words.number(at++)));
                    } while (action == Action.LIST && at < words.size());
                }
                case "type" -> filter.put("flags", switch (words.option(at++)) {
                    case "normal" -> Set.of("N");
                    case "pubsub" -> Set.of("P");
                    case "master", "replica", "slave" -> Set.of();
                    default -> throw new IllegalArgumentException("Unknown client type '" + words.option(at - 1) + "'");
                });
                case "skipme" -> includesCaller = words.oneOf(at++, "yes", "no").equals("no");
                default -> filter.put(field, Set.of(words.get(at++)));
            }
        }
        return new NodeRequest.Clients(action, filter, includesCaller);
    }

    /** Parses {@code SENTINEL}. A subcommand that takes a master's name accepts only {@code Sentinel.MASTER_NAME}. */
    static Request sentinel(TextWords words) {
        final TextWords rest = words.subcommand();
        return switch (words.option(0)) {
            case "masters" -> rest.none(Sentinel.MASTERS);
            case "myid" -> rest.none(Sentinel.MYID);
            case "master" -> ofMaster(rest, Sentinel.MASTER);
            case "get-master-addr-by-name" -> ofMaster(rest, Sentinel.MASTER_ADDRESS);
            case "replicas", "slaves" -> ofMaster(rest, Sentinel.REPLICAS);
            case "sentinels" -> ofMaster(rest, Sentinel.SENTINELS);
            default -> throw words.unknownSubcommand("GET-MASTER-ADDR-BY-NAME, MASTERS, MASTER, REPLICAS, SENTINELS "
                + "and MYID; 'balsa leader move' makes a failover");
        };
    }

    /** Returns {@code request}, or throws unless the only word is {@code Sentinel.MASTER_NAME}. */
    private static Request ofMaster(TextWords words, Sentinel request) {
        TextWords.require(words.exactly(1).get(0).equals(Sentinel.MASTER_NAME),
            "No such master with that name; use '" + Sentinel.MASTER_NAME + "'");
        return request;
    }

    /** Parses {@code PUBSUB CHANNELS}, {@code NUMSUB} or {@code NUMPAT}. The default pattern of CHANNELS is "*". */
    static Request pubSub(TextWords words) {
        final TextWords rest = words.subcommand();
        return switch (words.option(0)) {
            case "channels" -> new NodeRequest.PubSub(Question.CHANNELS,
                List.of(rest.between(0, 1).size() == 0 ? "*" : pattern(rest.get(0))));
            case "numsub" -> new NodeRequest.PubSub(Question.NUMSUB, rest.words());
            case "numpat" -> rest.none(new NodeRequest.PubSub(Question.NUMPAT, List.of()));
            default -> throw words.unknownSubcommand("CHANNELS, NUMSUB and NUMPAT");
        };
    }
}
