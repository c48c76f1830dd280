package io.balsa.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.server.RespSocket;
import io.balsa.raft.Change;

/**
 * Writes a group of level 2 or above with the version on the class path: {@code DIR RESOURCES LEVEL}. Of four founders
 * one is removed. Every type, expiries, a script, a transaction, a session and a user lie in a snapshot, and again in
 * the log behind it. Node 0 then saves a backup, and all end as by {@code kill -9}.
 */
final class LevelTwoRecorder {
    /** In the year 2200. */
    private static final String EXPIRY = "7258118400000";
    private static final List<String> WRITES = List.of("SET @:string text PXAT " + EXPIRY, "SET @:gone text PX 1",
        "HSET @:hash a 1 b 2", "PEXPIREAT @:hash " + EXPIRY, "RPUSH @:list a b c", "SADD @:set a b c", "SPOP @:set",
        "ZADD @:zset 1.5 a -inf b", "MULTI", "INCRBYFLOAT @:number 0.1", "LPOP @:list", "EXEC",
        "EVAL return(redis.call('SET',KEYS[1],'lua')) 1 @:script", "ACL SETUSER @ on >example +@read ~*");
    private static final List<String> READS = List.of("MGET @:string @:gone @:number @:script", "HGETALL @:hash",
        "PEXPIRETIME @:string", "PEXPIRETIME @:hash", "LRANGE @:list 0 -1", "SMEMBERS @:set",
        "ZRANGE @:zset 0 -1 WITHSCORES", "BALSA.REVISION @:zset", "GET @:once");
    /** Streams, and lifetimes of ten days and a half. A lifetime stands still while the group is down. */
    private static final List<String> LEVEL_4_WRITES = List.of("XADD @:stream 1-1 a 1", "XADD @:stream 2-1 a 2 b 3",
        "XADD @:stream 3-1 c 4", "XADD @:stream MAXLEN 4 * d 5", "XADD @:stream MAXLEN 4 * d 6", "XDEL @:stream 3-1",
        "XADD @:emptied 9-9 a b", "XTRIM @:emptied MAXLEN 0", "SET @:lifetime text EX 907200",
        "EXPIRE @:stream 907200", "EVAL return(redis.call('SET',KEYS[1],redis.call('TIME')[1])) 1 @:time");
    private static final String DAYS_LEFT = "EVAL return(math.floor(redis.call('TTL',KEYS[1])/86400)) 1 ";
    private static final List<String> LEVEL_4_READS = List.of("XRANGE @:stream - +", "TYPE @:emptied",
        "XLEN @:emptied", "MGET @:lifetime @:time", DAYS_LEFT + "@:lifetime", DAYS_LEFT + "@:stream");

    private LevelTwoRecorder() {
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        final Path dir = Path.of(arguments[0]).toAbsolutePath();
        final Path resources = Path.of(arguments[1]);
        final int level = Integer.parseInt(arguments[2]);
        try (LevelTwoGroup group = new LevelTwoGroup(4)) {
            group.start(dir, true);
            group.admin().apply(Change.upgrade());
            group.admin().apply(Change.remove(3));
            group.nodes.removeLast().close();
            group.members.remove(3);

            final RespSocket client = group.client(0);
            final List<String> requests = write(client, "snapshot", level);
            for (final int id : group.members.keySet()) {
                ask(group.client(id), "SAVE");
            }
            requests.addAll(write(client, "log", level));
            Thread.sleep(2_000); // the monitors take a sample
            Files.write(resources.resolve("names.txt"), group.names());

            requests.addAll(List.of("DBSIZE", "ACL USERS", "AUTH snapshot example", "GET log:string", "SET a b"));
            final List<String> replies = new ArrayList<>();
            for (final String request : requests) {
                replies.add(request + "\t" + client.ask(request.split(" ")));
            }
            Files.write(resources.resolve("level-" + level + "-replies.txt"), replies);
            final String first = group.nodes.getFirst().respAddress();
            Backup.save(dir.resolve("backup"), List.of(first), first, LevelTwoGroup.PATIENCE);
            Runtime.getRuntime().halt(0);
        }
    }

    /** Returns the requests that show what was written. */
    private static List<String> write(RespSocket client, String name, int level) throws IOException {
        for (final String request : atLevel(level, WRITES, LEVEL_4_WRITES)) {
            ask(client, request.replace(" @", " " + name));
        }
        final String once = "BALSA.DO " + ask(client, "BALSA.OPEN") + " 1 0 INCR " + name + ":once";
        ask(client, once);
        final List<String> requests = new ArrayList<>(List.of(once));
        atLevel(level, READS, LEVEL_4_READS).forEach(request -> requests.add(request.replace("@", name)));
        return requests;
    }

    private static List<String> atLevel(int level, List<String> always, List<String> fromLevelFour) {
        return level < 4 ? always : Stream.concat(always.stream(), fromLevelFour.stream()).toList();
    }

    private static String ask(RespSocket client, String request) throws IOException {
        final String reply = client.ask(request.split(" ")).toString();
        if (reply.startsWith("-")) {
            throw new IllegalStateException(request + ": " + reply);
        }
        return reply;
    }
}
