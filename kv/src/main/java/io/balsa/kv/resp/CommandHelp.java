package io.balsa.kv.resp;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/**
 * Holds what the prompt of redis-cli shows for one command: its syntax and one sentence.
 *
 * @param name the command's name in lower case; with a subcommand as in {@code client|list}
 * @param group one of Redis' groups of commands, which {@code help @group} lists
 */
record CommandHelp(String name, String group, List<Syntax> arguments, String summary) {
    /**
     * A line with an at sign begins a group. Each command has a line in the notation of {@link Syntax}, and below it
     * its sentence. Subcommands follow their command.
     */
    private static final String TEXT = """
        @string
        GET key
            Reads a string, or answers nil if the key is absent.
        MGET key...
            Reads several strings at one instant, with nil for each key that holds none.
        STRLEN key
            Counts the bytes of a string.
        GETRANGE key first last
            Reads the bytes from first to last, where -1 is the string's final byte.
        SUBSTR key first last
            Does the same as GETRANGE.
        SET key value [NX|XX] [GET] [EX seconds|PX millis|EXAT unix-seconds|PXAT unix-millis|KEEPTTL]
            Writes a string in place of whatever the key holds; NX needs an absent key, and XX a present one.
        SETNX key value
            Writes a string if the key is absent, and answers 1 if it did.
        SETEX key seconds value
            Writes a string that expires after so many seconds.
        PSETEX key millis value
            Writes a string that expires after so many milliseconds.
        MSET (key value)...
            Writes several strings at one instant.
        MSETNX (key value)...
            Writes all the strings if all their keys are absent, and otherwise none.
        GETSET key value
            Writes a string, and answers with the one that it replaces.
        GETDEL key
            Reads a string, and deletes its key.
        GETEX key [EX seconds|PX millis|EXAT unix-seconds|PXAT unix-millis|PERSIST]
            Reads a string, and changes its expiry as the option says.
        APPEND key value
            Adds bytes at the end of a string, and answers with the new length.
        SETRANGE key offset value
            Writes bytes into a string at an offset, and fills any gap with zero bytes.
        CAS key expected value
            Writes a string if the key holds the expected one, and answers 1 if it did.
        CASABSENT key value
            Does the same as CAS, and expects the key to be absent.
        INCR key
            Adds 1 to a counter, which starts at 0.
        DECR key
            Subtracts 1 from a counter, which starts at 0.
        INCRBY key amount
            Adds an integer to a counter, which starts at 0.
        DECRBY key amount
            Subtracts an integer from a counter, which starts at 0.
        INCRBYFLOAT key amount
            Adds a decimal number to the one that a string spells.

        @generic
        DEL key...
            Deletes keys of any type, and counts those that were there.
        UNLINK key...
            Does the same as DEL.
        EXISTS key...
            Counts how many of the named keys are there.
        TOUCH key...
            Does the same as EXISTS, since the store keeps no times of access.
        TYPE key
            Names what a key holds: string, hash, list, set, zset, stream or none.
        RENAME key target
            Moves a value and its expiry to the target key, in place of what that holds.
        RENAMENX key target
            Does the same as RENAME if the target key is absent.
        COPY key target [DB 0] [REPLACE]
            Gives the target key the same value and expiry; an existing target needs REPLACE.
        DUMP key
            Encodes a value of up to 16 MiB for RESTORE, here or in Redis.
        RESTORE key millis dump [REPLACE] [ABSTTL] [IDLETIME seconds|FREQ frequency]
            Writes a value from a dump of up to 1 MiB; it expires after millis, or never for 0.
        RESTORE-ASKING key millis dump [REPLACE] [ABSTTL] [IDLETIME seconds|FREQ frequency]
            Does the same as RESTORE, for keys that migrate here from a Redis Cluster.
        KEYS pattern
            Lists the keys that match a pattern such as user:*, in one reply.
        SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]
            Lists the next keys in byte order; start at cursor 0, and stay at this node until it answers 0.
        RANDOMKEY
            Draws one key, with chances that are not uniform.
        EXPIRE key seconds [NX|XX] [GT|LT]
            Lets a key expire after so many seconds.
        PEXPIRE key millis [NX|XX] [GT|LT]
            Lets a key expire after so many milliseconds.
        EXPIREAT key unix-seconds [NX|XX] [GT|LT]
            Lets a key expire at a deadline, in seconds since 1970.
        PEXPIREAT key unix-millis [NX|XX] [GT|LT]
            Lets a key expire at a deadline, in milliseconds since 1970.
        PERSIST key
            Lets a key stay until it is deleted.
        TTL key
            Tells the seconds that a key has left: -1 if it never expires, and -2 if it is absent.
        PTTL key
            Does the same as TTL, in milliseconds.
        EXPIRETIME key
            Tells a key's deadline in seconds since 1970: -1 if it has none, and -2 if it is absent.
        PEXPIRETIME key
            Does the same as EXPIRETIME, in milliseconds.
        WAIT followers timeout-millis
            Waits until so many followers hold the writes, which a majority does already.
        WAITAOF (0|1) followers timeout-millis
            Waits until the writes are on the disks of so many followers, and for 1 on the leader's too.

        @hash
        HGET key field
            Reads one field, or answers nil if the hash lacks it.
        HMGET key field...
            Reads several fields, with nil for each that the hash lacks.
        HGETALL key
            Lists a hash's fields with their values, in no fixed order.
        HKEYS key
            Lists a hash's fields without their values.
        HVALS key
            Lists a hash's values without their fields.
        HLEN key
            Counts the fields of a hash.
        HSTRLEN key field
            Counts the bytes of one field's value.
        HEXISTS key field
            Answers 1 if a hash has the field, and otherwise 0.
        HSET key (field value)...
            Writes fields of a hash, and counts the new ones.
        HMSET key (field value)...
            Does the same as HSET, and answers OK.
        HSETNX key field value
            Writes a field if the hash lacks it, and answers 1 if it did.
        HDEL key field...
            Takes fields out of a hash, and counts those that were there.
        HINCRBY key field amount
            Adds an integer to a field, which starts at 0.
        HINCRBYFLOAT key field amount
            Adds a decimal number to a field, which starts at 0.
        HRANDFIELD key [count [WITHVALUES]]
            Draws fields of a hash; a negative count allows repeats.
        HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]
            Lists the next fields with their values; start at cursor 0, and go on until it answers 0.

        @list
        LPUSH key item...
            Adds each item at the left end of a list, and answers with the new length.
        RPUSH key item...
            Adds each item at the right end of a list, and answers with the new length.
        LPUSHX key item...
            Does the same as LPUSH if the list is there.
        RPUSHX key item...
            Does the same as RPUSH if the list is there.
        LPOP key [count]
            Takes items from the left end of a list.
        RPOP key [count]
            Takes items from the right end of a list.
        LMPOP key-count key... (LEFT|RIGHT) [COUNT count]
            Takes items from one end of the first named list that has any.
        LMOVE key target (LEFT|RIGHT) (LEFT|RIGHT)
            Moves an item from one end of a list to one end of the target list.
        RPOPLPUSH key target
            Does the same as LMOVE with RIGHT LEFT.
        BLPOP key... timeout-seconds
            Takes the left item of the first list that has any, or waits for one; a timeout of 0 never ends.
        BRPOP key... timeout-seconds
            Takes the right item of the first list that has any, or waits for one; a timeout of 0 never ends.
        BLMPOP timeout-seconds key-count key... (LEFT|RIGHT) [COUNT count]
            Does the same as LMPOP, and waits while all the lists are empty.
        BLMOVE key target (LEFT|RIGHT) (LEFT|RIGHT) timeout-seconds
            Does the same as LMOVE, and waits while the first list is empty.
        BRPOPLPUSH key target timeout-seconds
            Does the same as BLMOVE with RIGHT LEFT.
        LLEN key
            Counts the items of a list.
        LINDEX key index
            Reads one item, where 0 is the left end and -1 the right.
        LRANGE key first last
            Reads the items from first to last, so 0 -1 reads all.
        LPOS key item [RANK rank] [COUNT count] [MAXLEN count]
            Searches a list for an item, and tells where it stands.
        LSET key index item
            Replaces the item at an index.
        LINSERT key (BEFORE|AFTER) neighbour item
            Puts an item beside the leftmost one that equals neighbour.
        LTRIM key first last
            Keeps only the items from first to last.
        LREM key count item
            Deletes up to count equal items: from the left, from the right if count is negative, or all for 0.

        @set
        SADD key member...
            Puts members into a set, and counts the new ones.
        SREM key member...
            Takes members out of a set, and counts those that were there.
        SPOP key [count]
            Draws members, and takes them out of the set.
        SMOVE key target member
            Takes a member out of a set, and puts it into the target set.
        SCARD key
            Counts the members of a set.
        SMEMBERS key
            Lists a set, in no fixed order.
        SISMEMBER key member
            Answers 1 if a set has the member, and otherwise 0.
        SMISMEMBER key member...
            Does the same as SISMEMBER for each member.
        SRANDMEMBER key [count]
            Draws members, and leaves them in the set; a negative count allows repeats.
        SSCAN key cursor [MATCH pattern] [COUNT count]
            Lists the next members; start at cursor 0, and go on until it answers 0.
        SUNION key...
            Lists the members that any of the sets has.
        SINTER key...
            Lists the members that all of the sets have.
        SDIFF key...
            Lists the members that only the first set has.
        SUNIONSTORE target key...
            Writes the result of SUNION to the target key.
        SINTERSTORE target key...
            Writes the result of SINTER to the target key.
        SDIFFSTORE target key...
            Writes the result of SDIFF to the target key.
        SINTERCARD key-count key... [LIMIT count]
            Counts the members that all of the sets have.

        @sorted-set
        ZADD key [NX|XX] [GT|LT] [CH] [INCR] (score member)...
            Puts members into a sorted set, or gives them new scores.
        ZINCRBY key amount member
            Adds a number to a member's score, which starts at 0.
        ZREM key member...
            Takes members out of a sorted set, and counts those that were there.
        ZCARD key
            Counts the members of a sorted set.
        ZSCORE key member
            Reads a member's score, or answers nil if the sorted set lacks it.
        ZMSCORE key member...
            Does the same as ZSCORE for each member.
        ZRANK key member [WITHSCORE]
            Tells a member's rank, where 0 has the lowest score.
        ZREVRANK key member [WITHSCORE]
            Tells a member's rank, where 0 has the highest score.
        ZPOPMIN key [count]
            Takes members from the low end of a sorted set.
        ZPOPMAX key [count]
            Takes members from the high end of a sorted set.
        ZMPOP key-count key... (MIN|MAX) [COUNT count]
            Takes members from one end of the first named sorted set that has any.
        BZPOPMIN key... timeout-seconds
            Takes the lowest member of the first sorted set that has any, or waits for one.
        BZPOPMAX key... timeout-seconds
            Takes the highest member of the first sorted set that has any, or waits for one.
        BZMPOP timeout-seconds key-count key... (MIN|MAX) [COUNT count]
            Does the same as ZMPOP, and waits while all the sorted sets are empty.
        ZRANDMEMBER key [count [WITHSCORES]]
            Draws members of a sorted set; a negative count allows repeats.
        ZSCAN key cursor [MATCH pattern] [COUNT count]
            Lists the next members with their scores; start at cursor 0, and go on until it answers 0.
        ZRANGE key first last [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES]
            Lists the members between two ranks, or with BYSCORE or BYLEX between two scores or names.
        ZRANGESTORE target key first last [BYSCORE|BYLEX] [REV] [LIMIT offset count]
            Writes the result of ZRANGE to the target key.
        ZREVRANGE key first last [WITHSCORES]
            Does the same as ZRANGE with REV.
        ZRANGEBYSCORE key low high [WITHSCORES] [LIMIT offset count]
            Lists the members between two scores; (5 leaves out 5 itself, and -inf and +inf are open ends.
        ZREVRANGEBYSCORE key high low [WITHSCORES] [LIMIT offset count]
            Does the same as ZRANGEBYSCORE, from the high end.
        ZRANGEBYLEX key low-name high-name [LIMIT offset count]
            Lists members of equal score between two names; [a includes a, (a does not, and - and + are open ends.
        ZREVRANGEBYLEX key high-name low-name [LIMIT offset count]
            Does the same as ZRANGEBYLEX, from the high end.
        ZCOUNT key low high
            Counts the members that ZRANGEBYSCORE would list.
        ZLEXCOUNT key low-name high-name
            Counts the members that ZRANGEBYLEX would list.
        ZREMRANGEBYRANK key first last
            Deletes the members between two ranks.
        ZREMRANGEBYSCORE key low high
            Deletes the members that ZRANGEBYSCORE would list.
        ZREMRANGEBYLEX key low-name high-name
            Deletes the members that ZRANGEBYLEX would list.
        ZUNION key-count key... [WEIGHTS weight...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]
            Lists the members that any of the sorted sets has, by their combined scores.
        ZINTER key-count key... [WEIGHTS weight...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]
            Lists the members that all of the sorted sets have, by their combined scores.
        ZDIFF key-count key... [WITHSCORES]
            Lists the members that only the first sorted set has.
        ZUNIONSTORE target key-count key... [WEIGHTS weight...] [AGGREGATE (SUM|MIN|MAX)]
            Writes the result of ZUNION to the target key.
        ZINTERSTORE target key-count key... [WEIGHTS weight...] [AGGREGATE (SUM|MIN|MAX)]
            Writes the result of ZINTER to the target key.
        ZDIFFSTORE target key-count key...
            Writes the result of ZDIFF to the target key.
        ZINTERCARD key-count key... [LIMIT count]
            Counts the members that all of the sorted sets have.

        @stream
        XADD key [NOMKSTREAM] [(MAXLEN|MINID) [=|~] bound [LIMIT count]] (*|id) (field value)...
            Adds an entry at the end of a stream; for * the cluster's clock gives the id.
        XTRIM key (MAXLEN|MINID) [=|~] bound [LIMIT count]
            Deletes the oldest entries, down to a length or up to an id; with ~ at most LIMIT of them.
        XDEL key id...
            Deletes the entries with these ids.
        XLEN key
            Counts the entries of a stream.
        XRANGE key first-id last-id [COUNT count]
            Lists the entries between two ids, oldest first; - and + are open ends.
        XREVRANGE key last-id first-id [COUNT count]
            Lists the entries between two ids, newest first; + and - are open ends.
        XREAD [COUNT count] [BLOCK timeout-millis] STREAMS key... id...
            Lists the entries after an id in each stream; with BLOCK and the id $ it waits for new ones.

        @transactions
        MULTI
            Begins to queue commands, which EXEC then runs as one log entry.
        EXEC
            Runs the queued commands at one instant, or answers nil if a watched key has changed.
        DISCARD
            Drops the queued commands and the watches.
        WATCH key...
            Lets the next EXEC run only if these keys stay as they are.
        UNWATCH
            Drops the watches of this connection.
        BALSA.REVISION [key]
            Tells the log index of a key's last change, or of the store's; it serves as a fencing token.
        BALSA.IF key revision command [argument...]
            Runs a command only while the key has this revision.
        BALSA.OPEN
            Opens a session, in which a retried write runs only once, and answers with its id.
        BALSA.DO session sequence acknowledged command [argument...]
            Runs a command once under its sequence number; the caller has all replies up to acknowledged.
        BALSA.CLOSE session
            Ends a session, and answers 1 if it was open.

        @scripting
        EVAL lua key-count [key...] [argument...]
            Runs a Lua script at the leader, whose writes take effect at one instant.
        EVAL_RO lua key-count [key...] [argument...]
            Does the same as EVAL, and refuses the script's writes.
        EVALSHA sha key-count [key...] [argument...]
            Does the same as EVAL with the cached script that has this SHA-1.
        EVALSHA_RO sha key-count [key...] [argument...]
            Does the same as EVALSHA, and refuses the script's writes.
        SCRIPT
            Manages the cache of scripts.
        SCRIPT|LOAD lua
            Caches a script, and answers with its SHA-1 for EVALSHA.
        SCRIPT|EXISTS sha...
            Answers 1 for each script that this node has cached, and 0 for the others.
        SCRIPT|FLUSH [SYNC|ASYNC]
            Empties the caches of this node and the leader.
        SCRIPT|KILL
            Answers NOTBUSY and stops nothing, since each script ends at its limits.
        SCRIPT|HELP
            Describes the subcommands that manage the cache.

        @pubsub
        PUBLISH channel message
            Sends a message through the log to the subscribers of all nodes, and counts those at this node.
        SUBSCRIBE channel...
            Lets this connection receive the messages of these channels.
        PSUBSCRIBE pattern...
            Lets this connection receive the messages of all channels that match.
        UNSUBSCRIBE [channel...]
            Ends the subscriptions to these channels, or to all.
        PUNSUBSCRIBE [pattern...]
            Ends the subscriptions to these patterns, or to all.
        PUBSUB
            Describes the subscriptions at all nodes.
        PUBSUB|CHANNELS [pattern]
            Lists the channels that have a subscriber at any node.
        PUBSUB|NUMSUB [channel...]
            Counts each channel's subscribers at all nodes.
        PUBSUB|NUMPAT
            Counts the patterns that have a subscriber at any node.

        @connection
        PING [text]
            Answers PONG or the text, even while the group has no leader.
        ECHO text
            Answers with the text.
        AUTH [user] password
            Logs in as a user, or as the one named default.
        HELLO [(2|3) [AUTH user password] [SETNAME name]]
            Chooses RESP2 or RESP3, and describes the node.
        SELECT 0
            Chooses the store's only database.
        RESET
            Logs out, and gives this connection the settings of a new one.
        QUIT
            Ends this connection after the outstanding replies.
        READONLY
            Lets this node serve the connection's reads, which stay linearizable.
        READWRITE
            Lets the leader serve the connection's reads, as it does by default.
        BALSA.READS [LEADER|ANYWHERE|STALE|max-age-millis]
            Chooses who serves the connection's reads and how old they may be, or tells that choice.
        BALSA.AGE
            Tells how stale the last read may have been, in milliseconds, or -1 if that is unknown.
        BALSA.DIRECT
            Makes a follower answer NOTLEADER where it would forward this connection's requests.
        CLIENT
            Describes and changes the connections of this node.
        CLIENT|ID
            Tells the number that this node gave the connection.
        CLIENT|INFO
            Describes this connection in one line.
        CLIENT|GETNAME
            Tells the name that CLIENT SETNAME gave this connection.
        CLIENT|SETNAME name
            Names this connection for CLIENT LIST.
        CLIENT|SETINFO (LIB-NAME name|LIB-VER version)
            Notes the client's library for CLIENT LIST.
        CLIENT|LIST [TYPE (NORMAL|PUBSUB)] [USER user] [ADDR address] [LADDR address] [SKIPME (YES|NO)] [ID id...]
            Describes each matching connection of this node in one line.
        CLIENT|KILL (ID id|TYPE (NORMAL|PUBSUB)|USER user|ADDR address|LADDR address) [SKIPME (YES|NO)]
            Closes the matching connections of this node.
        CLIENT|REPLY (ON|OFF|SKIP)
            Turns this connection's replies on or off, or leaves out the next one.
        CLIENT|NO-EVICT (ON|OFF)
            Answers OK and changes nothing, for libraries that send it.
        CLIENT|NO-TOUCH (ON|OFF)
            Answers OK and changes nothing, since the store keeps no times of access.
        CLIENT|TRACKING OFF
            Answers OK, since client-side caching is always off.

        @server
        DBSIZE
            Counts the keys of the store.
        FLUSHALL [SYNC|ASYNC]
            Deletes every key of the store, on all nodes.
        FLUSHDB [SYNC|ASYNC]
            Does the same as FLUSHALL, since there is one database.
        TIME
            Tells the cluster's time, as seconds since 1970 and microseconds.
        INFO [section...]
            Reports this node's figures; raft_role tells whether it leads.
        ROLE
            Answers master at every node, since each accepts writes.
        BALSA.STATUS
            Reports this node's view of the group and of its log.
        SAVE
            Takes a snapshot at this node, and answers when it is complete.
        BGSAVE [SCHEDULE]
            Takes a snapshot at this node, and answers when it has begun.
        CONFIG
            Shows settings, which only a node's start can change.
        CONFIG|GET pattern...
            Reads the few settings of Redis that libraries ask for.
        LATENCY
            Answers the exporters that ask for Redis' latency events.
        LATENCY|LATEST
            Answers with an empty list, since a node records no such events.
        COMMAND
            Lists the commands with their arities, flags and positions of keys.
        COMMAND|INFO [command...]
            Does the same as COMMAND for the named commands.
        COMMAND|LIST
            Names the commands that COMMAND describes.
        COMMAND|COUNT
            Counts the commands that COMMAND describes.
        COMMAND|DOCS [command...]
            Gives the syntax and the sentence that this help shows.
        COMMAND|GETKEYS command argument...
            Tells which arguments of a command are keys.
        ACL
            Manages the users, which all nodes share.
        ACL|SETUSER user [rule...]
            Creates or changes a user by rules such as on, >password and +@read.
        ACL|DELUSER user...
            Deletes users on all nodes.
        ACL|GETUSER user
            Describes one user's state and permissions.
        ACL|LIST
            Describes each user as a line of rules.
        ACL|USERS
            Names the users.
        ACL|WHOAMI
            Names the user of this connection.
        ACL|CAT
            Names the permissions that a user can have.
        ACL|GENPASS [bits]
            Draws a password, of 256 bits by default.

        @sentinel
        SENTINEL
            Helps a library to find the leader, which is the master named mymaster.
        SENTINEL|GET-MASTER-ADDR-BY-NAME mymaster
            Tells the leader's host and port.
        SENTINEL|MASTER mymaster
            Describes the leader as Sentinel's master.
        SENTINEL|MASTERS
            Does the same as SENTINEL MASTER, in a list of one.
        SENTINEL|SENTINELS mymaster
            Describes the other nodes, each of which is a Sentinel too.
        SENTINEL|REPLICAS mymaster
            Answers with an empty list, since no node is shown as a replica.
        SENTINEL|SLAVES mymaster
            Does the same as SENTINEL REPLICAS.
        SENTINEL|MYID
            Tells the id that this node has as a Sentinel.
        """;

    /** Parses the help of all commands and subcommands. */
    static List<CommandHelp> all() {
        final List<CommandHelp> entries = new ArrayList<>();
        final Iterator<String> lines = TEXT.lines().filter(line -> !line.isEmpty()).iterator();
        String group = "";
        while (lines.hasNext()) {
            final String line = lines.next();
            if (line.startsWith("@")) {
                group = line.substring(1);
            } else {
                final String name = line.split(" ", 2)[0];
                entries.add(new CommandHelp(name.toLowerCase(Locale.ROOT), group,
                    Syntax.parse(line.substring(name.length())), lines.next().strip()));
            }
        }
        return entries;
    }
}
