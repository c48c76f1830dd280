package io.balsa.kv.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptsTest {
    private final Scripts scripts = new Scripts(10_000_000, 64 << 20, 10_000, () -> 1, () -> 0);
    private ScriptHost host = RecordedScript.ECHO;

    @TestFactory
    Stream<DynamicTest> answersLikeRedis() throws IOException {
        return DynamicTest.stream(RecordedScript.all().stream(), RecordedScript::source,
            script -> assertEquals(script.answer(), RecordedScript.show(scripts.execute(script.request(), host))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        EVAL_RO return  | -ERR wrong number of arguments for 'eval_ro' command
        EVAL return x   | -ERR value is not an integer or out of range
        EVAL return -1  | -ERR Number of keys can't be negative
        EVAL return 2 a | -ERR Number of keys can't be greater than number of args
        EVALSHA a 0     | -NOSCRIPT No matching script. Please use EVAL.
        SCRIPT          | -ERR wrong number of arguments for 'script' command
        SCRIPT foo      | -ERR unknown subcommand 'foo'. Try SCRIPT HELP.
        SCRIPT FLUSH x  | '-ERR SCRIPT FLUSH only support SYNC|ASYNC option'
        SCRIPT LOAD     | '-ERR wrong number of arguments for ''script|load'' command'
        """)
    void refusesWrongRequests(String request, String answer) throws IOException {
        assertEquals(answer, ask(request.split(" ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tostring(n)", "n .. ''", "'' .. n", "cjson.encode(n)", "cjson.encode{n}:sub(2, -2)",
        "cjson.encode{[n + 0] = 1, a = 1}:match('\"(-?%d+)\"')", "string.format('%s', n)", "string.format('%d', n)",
        "string.format('%q', n):sub(2, -2)", "table.concat{n}", "table.concat({'', ''}, n)", "string.rep(n, 1)",
        "(string.gsub('x', 'x', n))", "(string.gsub('x', 'x', {x = n}))", "struct.pack('c0', n)",
        "select(2, pcall(function() error(n) end)):match('%S+$')", "redis.call('ECHO', n)",
        "tostring(cjson.decode(ARGV[1]))", "tostring(cmsgpack.unpack(cmsgpack.pack(n)))"})
    void aWholeNumberBelow2To53KeepsAllDigits(String conversion) throws IOException {
        for (String number : List.of("100000000000000", "233000000000021", "1000000000000000", "9007199254740991",
            "-9007199254740991")) {
            assertEquals("$" + number.length() + " " + number,
                ask("EVAL", "local n = tonumber(ARGV[1]) return " + conversion, "0", number));
        }
    }

    @Test
    void otherNumbersKeep14Digits() throws IOException {
        assertEquals("+9.007199254741e+15 1e+14 -0",
            ask("EVAL", "return {ok = table.concat({2^53, 1e14 + 0.5, -tonumber('0')}, ' ')}", "0"));
    }

    @Test
    void aRevisionThatLuaWouldRoundIsAnError() throws IOException {
        final String source = "return tostring(redis.call('balsa.revision', 'lock'))";
        host = words -> new KvReply.Int((1L << 53) - 1);
        assertEquals("$16 9007199254740991", ask("EVAL", source, "0"));
        host = words -> new KvReply.Int(1L << 53);
        assertTrue(ask("EVAL", source, "0").startsWith("-ERR the revision 9007199254740992 is too large for Lua"));
    }

    @Test
    void theCacheDropsTheLeastRecentlyUsedScript() throws IOException {
        final String used = ask("SCRIPT", "LOAD", "return 7").split(" ")[1];
        final String unused = ask("SCRIPT", "LOAD", "return 8").split(" ")[1];
        for (int i = 100; i < 200; i++) {
            assertEquals(":" + i, ask("EVAL", "return " + i, "0"));
            assertEquals(":7", ask("EVALSHA", used.toUpperCase(Locale.ROOT), "0"));
        }
        assertEquals("*2 :1 :0", ask("SCRIPT", "EXISTS", used, unused));
        assertEquals("+OK", ask("SCRIPT", "FLUSH", "ASYNC"));
        assertEquals("*1 :0", ask("SCRIPT", "EXISTS", used));
    }

    @ParameterizedTest
    @ValueSource(strings = {"_G.x=1", "rawset(math,'x',1)", "setmetatable(string,{})", "table.insert(cjson,1)",
        "getmetatable('').__index.len=nil", "setmetatable({},{__newindex=bit}).x=1"})
    void sharedTablesCannotChange(String source) throws IOException {
        assertTrue(ask("EVAL", source, "0").contains("Attempt to modify a readonly table"));
    }

    @Test
    void seedAndProtocolEndWithTheRun() throws IOException {
        host = words -> KvReply.Bulk.ABSENT;
        final String probe = "return {math.random(1e9), type(redis.call('x'))}";
        final String before = ask("EVAL", probe, "0");
        assertEquals("$3 nil", ask("EVAL", "math.randomseed(9) redis.setresp(3) return type(redis.call('x'))", "0"));
        assertEquals(before, ask("EVAL", probe, "0"));
    }

    @Test
    void repliesHaveTheShapeOfTheChosenProtocol() throws IOException {
        final List<KvReply> pair = List.of(new KvReply.Bulk(new byte[] {'a'}), new KvReply.Real("1.5"));
        host = words -> KvReply.Many.array(KvReply.Many.ABSENT, new KvReply.Many(KvReply.Shape.MAP, pair),
            new KvReply.Many(KvReply.Shape.PAIRS, pair), new KvReply.Many(KvReply.Shape.SET, pair.subList(0, 1)));
        final String source = "redis.setresp(ARGV[1]) return {ok=cjson.encode(redis.call('x')):gsub('\"','')}";
        assertEquals("+[false,[a,1.5],[a,1.5],[a]]", ask("EVAL", source, "0", "2"));
        assertEquals("+[null,{map:{a:{double:1.5}}},[[a,{double:1.5}]],{set:{a:true}}]", ask("EVAL", source, "0", "3"));
    }

    @Test
    void anErrorOfAScriptIsAlwaysFinal() {
        assertEquals(new KvReply.Failure(KvReply.Code.VERBATIM, "NOTLEADER 1"),
            scripts.execute(RecordedScript.words("EVAL", "return {err='NOTLEADER 1'}", "0"), host));
    }

    @Test
    void anExceptionOfTheHostPassesEveryPcall() {
        host = words -> {
            throw new IllegalStateException();
        };
        assertThrows(IllegalStateException.class, () -> ask("EVAL", "pcall(redis.pcall,'x')", "0"));
    }

    @Test
    void deepSyntaxIsACompileError() throws IOException {
        for (String opening : List.of("(", "{", "not ", "1 .. ", "type{", "function() return ")) {
            assertTrue(ask("EVAL", "return " + opening.repeat(10_000), "0").contains("too many syntax levels"));
        }
    }

    private String ask(String... words) throws IOException {
        return RecordedScript.show(scripts.execute(RecordedScript.words(words), host));
    }
}
