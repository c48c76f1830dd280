package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

import io.balsa.kv.data.KvReply;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the requests working that clients send: add a line with each new command, and remove none. */
final class RequestsTest {
    @ParameterizedTest
    @ValueSource(strings = {
        "GET key", "SET key value", "APPEND key value", "DEL key key", "EXISTS key key", "STRLEN key",
        "CAS key expected value", "CASABSENT key value", "INCR key", "INCRBY key 5", "DECR key", "DECRBY key 5",
        "MGET key key", "MSET key value key value", "KEYS prefix*", "SCAN 0", "SCAN 0 MATCH prefix* COUNT 10", "DBSIZE",
        "PING", "PING message", "ECHO message", "QUIT", "SELECT 0", "COMMAND", "CLIENT SETNAME name", "HELLO",
        "HELLO 2", "INFO", "CONFIG GET save", "SAVE", "BGSAVE", "BGSAVE SCHEDULE",
        "HELLO 3", "INFO server keyspace", "ROLE", "COMMAND COUNT", "COMMAND LIST", "COMMAND INFO get", "COMMAND DOCS",
        "COMMAND GETKEYS EVAL script 1 key", "CLIENT INFO", "CLIENT LIST ID 1 2", "CLIENT KILL TYPE pubsub SKIPME no",
        "CLIENT SETINFO LIB-NAME name", "WAIT 1 100", "WAITAOF 1 1 100", "SENTINEL MASTERS", "SENTINEL MASTER mymaster",
        "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster", "SENTINEL REPLICAS mymaster", "SENTINEL SENTINELS mymaster",
        "SUBSCRIBE a b", "UNSUBSCRIBE", "PSUBSCRIBE a*", "PUNSUBSCRIBE a*", "PUBSUB CHANNELS", "PUBSUB NUMSUB a",
        "LATENCY LATEST",
        "BALSA.OPEN", "BALSA.CLOSE 1", "BALSA.DO 1 1 0 SET key value", "BALSA.RANGE from 10",
        "BALSA.RANGE from 10 prefix",
        "BALSA.READINDEX", "BALSA.SNAPSHOT", "BALSA.SNAPSHOT 1", "BALSA.FETCH 1 0", "BALSA.DIRECT", "BALSA.STATUS",
        "BALSA.MEMBER LIST", "BALSA.MEMBER ADD 3 10.0.0.4:9000", "BALSA.MEMBER ADD 3 10.0.0.4:9000 LEARNER",
        "BALSA.MEMBER REPLACE 2 3 10.0.0.4:9000", "BALSA.MEMBER REMOVE 3", "BALSA.MEMBER MOVE 3 10.0.0.4:9000",
        "BALSA.MEMBER CANCEL", "BALSA.MEMBER UPGRADE", "BALSA.LEADER MOVE", "BALSA.LEADER MOVE 3",
        "AUTH password", "AUTH user password", "HELLO 2 AUTH user password SETNAME name", "ACL SETUSER user on",
        "ACL DELUSER user user", "ACL GETUSER user", "ACL LIST", "ACL USERS", "ACL WHOAMI", "ACL CAT", "ACL GENPASS",
        "BALSA.KEY", "BALSA.KEY proof", "BALSA.AS 1 -5", "BALSA.USERS", "BALSA.CLUSTER",
        "BALSA.READS", "BALSA.READS LEADER", "BALSA.READS ANYWHERE", "BALSA.READS STALE", "BALSA.READS 2000",
        "BALSA.PACKED BALSA.TRY 1 1 0 EVALSHA sha 0",
        "READONLY", "READWRITE", "BALSA.AGE", "BALSA.NODES", "BALSA.REVISION", "BALSA.REVISION key",
        "BALSA.IF key 42 SET key value", "BALSA.TYPEDRANGE from 10 prefix", "BALSA.PACKED HGETALL key",
        "BALSA.PACKED BALSA.DO 1 1 0 LPOP key", "MULTI", "EXEC", "DISCARD", "WATCH key key", "UNWATCH", "RESET",
        "EVAL return 1 key value", "EVAL_RO return 0", "SCRIPT LOAD return", "SCRIPT EXISTS sha", "SCRIPT FLUSH",
        "SCAN 0 TYPE hash", "CLIENT ID", "CLIENT GETNAME", "CLIENT REPLY SKIP", "CLIENT NO-EVICT on",
        "CLIENT NO-TOUCH on", "CLIENT TRACKING off", "SENTINEL MYID", "SENTINEL SLAVES mymaster", "PUBSUB NUMPAT",
    })
    void staysValid(String line) {
        final List<byte[]> words =
            Arrays.stream(line.split(" ")).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
        final Request request = RequestParser.parse(new RequestReader.RawRequest(words, null, 0, 0));
        assertFalse(request instanceof Request.Immediate answer && answer.reply() instanceof KvReply.Failure,
            () -> "refused: " + request);
    }
}
