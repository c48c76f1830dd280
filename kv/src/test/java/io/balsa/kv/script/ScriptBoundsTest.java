package io.balsa.kv.script;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.harness.Poll;
import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.KvReply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptBoundsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        steps        | while true do end
        steps        | for i=1,1,0 do end
        steps        | repeat pcall(error) until false
        steps        | for i=1,3000 do redis.call('x') end
        steps        | string.match(('a'):rep(50), ('a*'):rep(20)..'b')
        steps        | string.find(('a'):rep(1e5), ('a'):rep(5e4)..'b', 1, true)
        steps        | string.find(('('):rep(1e4), '%b()')
        steps        | table.insert({}, -2^31, 1)
        steps        | local t={} for i=1,1000 do t[i]=i end for i=1,100 do table.sort(t) end
        steps        | local a,b=('a'):rep(1e6),('a'):rep(1e6) for i=1,99 do local c=a==b end
        steps        | local a,t=('a'):rep(1e6),{} for i=1,99 do t[a]=1 end
        steps        | local s=('a'):rep(1e6)..'%' for i=1,99 do pcall(string.format, s) end
        steps        | tonumber(('1'):rep(1e6))
        steps        | local t={} for i=1,9 do t[i]=t end cmsgpack.pack(t)
        memory       | string.rep('ab', 2^31)
        memory       | local s='a' while true do s=s..s end
        memory       | local s=('a'):rep(1e4) s:gsub('.', s)
        memory       | local s=('a'):rep(1e6) table.concat({s,s,s,s,s,s,s,s,s}, s)
        memory       | local s=('a'):rep(1e6) for i=1,9 do redis.call('echo', s) end
        memory       | local s=('a'):rep(1e6) for i=1,99 do pcall(function() error(s) end) end
        memory       | local t while true do t={a=t} end
        nested calls | local function f() f() end f()
        nested calls | local function f() pcall(f) end f()
        nested calls | local function f() string.gsub('a', '.', f) end f()
        nested calls | local function f() table.sort({1,2}, f) end f()
        nested calls | tostring(setmetatable({}, {__tostring=tostring}))
        nested calls | string.match(('a'):rep(9000), ('a?'):rep(9000))
        nested calls | local t={} t.t=t cjson.encode(t)
        nested calls | cjson.decode(('['):rep(9000))
        nested calls | cmsgpack.unpack(string.char(145):rep(9000))
        """)
    void noPcallCatchesABound(String bound, String source) throws Exception {
        assertExceeds(bound, new Scripts(200_000, 12 << 20, 0, () -> 1, () -> 0),
            "pcall(function() " + source + " end)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        nested arrays     | local t={} t[1]=t return t
        values in a reply | local t={} for i=1,25 do t={t,t} end return t
        bytes in a reply  | local t=('a'):rep(1e6) for i=1,5 do t={t,t} end return t
        bytes in a string | return ('a'):rep(2^20+1)
        """)
    void aReplyStaysWithinTheLimits(String bound, String source) throws Exception {
        assertExceeds(bound, new Scripts(200_000, 64 << 20, 0, () -> 1, () -> 0), source);
    }

    @Test
    void theErrorOfFreedMemoryGivesAdviceThatHelps() throws Exception {
        final Scripts scripts = new Scripts(200_000, 1 << 20, 0, () -> 1, () -> 0);
        assertExceeds("1048576 bytes of memory and had no effect: freed memory counts too, so build long strings with "
            + "table.concat", scripts, "local s='' for i=1,2000 do s=s..'item,' end return #s");
        assertEquals(new KvReply.Int(10_000), scripts.execute(
            RecordedScript.words("EVAL", "local t={} for i=1,2000 do t[i]='item,' end return #table.concat(t)", "0"),
            RecordedScript.ECHO));
    }

    @Test
    void theTreeOfAScriptIsBounded() throws Exception {
        assertExceeds("memory", new Scripts(), "if false then return " + "1,".repeat(100_000) + "1 end");
        assertExceeds("nested calls", new Scripts(), "return " + "1+".repeat(10_000) + "1");
    }

    @Test
    void slowStepsEndAtTheBoundOnTime() throws Exception {
        final AtomicLong seconds = new AtomicLong();
        assertExceeds("10 seconds",
            new Scripts(10_000_000, 1 << 20, 0, () -> 1, () -> SECONDS.toNanos(seconds.addAndGet(4))),
            "pcall(function() while true do end end)");
    }

    /** The numbers have the hash code of true. If each look-up visited them all, the run would outlast the wait. */
    @Test
    void collidingKeysKeepALookUpCheap() throws Exception {
        assertExceeds("steps", new Scripts(5_000_000, 64 << 20, 0, () -> 1, () -> 0), """
            local t = {}
            for i = 1, 60000 do t[struct.unpack('d', struct.pack('ii', bit.bxor(i, 1231), i))] = 1 end
            while not t[true] do end""");
    }

    /** Uses a virtual thread, as a node does. */
    private static void assertExceeds(String bound, Scripts scripts, String source) throws Exception {
        final FutureTask<CommandException> run = new FutureTask<>(() -> assertThrows(CommandException.class,
            () -> scripts.execute(RecordedScript.words("EVAL", source, "0"), RecordedScript.ECHO)));
        Thread.startVirtualThread(run);
        final String message = run.get(Poll.PATIENCE.toSeconds(), SECONDS).getMessage();
        assertTrue(message.contains(bound), message);
    }
}
