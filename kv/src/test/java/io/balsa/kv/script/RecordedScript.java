package io.balsa.kv.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.RespWriter;

/**
 * Holds a script and the bytes that a real redis-server answered. The file has two lines for each; a pilcrow stands for
 * a line break. To record new ones, run this class in the module's directory with the port of a local redis-server.
 */
record RecordedScript(String source, String answer) {
    /** Stands in for ECHO, the only command that these scripts execute. */
    static final ScriptHost ECHO = words -> new KvReply.Bulk(words.getLast());
    private static final Path FILE = Path.of("src/test/resources/scripts/redis-7.0.15.txt");

    static List<RecordedScript> all() throws IOException {
        final List<RecordedScript> scripts = new ArrayList<>();
        final Iterator<String> lines = Files.readAllLines(FILE).iterator();
        while (lines.hasNext()) {
            scripts.add(new RecordedScript(lines.next(), lines.next().strip()));
        }
        return scripts;
    }

    static List<byte[]> words(String... words) {
        return Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toList();
    }

    List<byte[]> request() {
        return words("EVAL", source.replace('¶', '\n'), "1", "key", "first", "second");
    }

    static String show(KvReply reply) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final RespWriter writer = new RespWriter(bytes);
        writer.reply(reply);
        writer.flush();
        return show(bytes.toByteArray());
    }

    private static String show(byte[] resp) {
        return new String(resp, ISO_8859_1).replace("\r\n", " ").chars()
            .mapToObj(c -> c >= ' ' && c <= '~' ? Character.toString(c) : "\\x" + HexFormat.of().toHexDigits((byte) c))
            .collect(Collectors.joining()).strip();
    }

    public static void main(String[] arguments) throws IOException {
        final List<String> lines = new ArrayList<>();
        for (RecordedScript script : all()) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]))) {
                final RespWriter writer = new RespWriter(socket.getOutputStream());
                writer.strings(script.request());
                writer.flush();
                socket.shutdownOutput();
                Collections.addAll(lines, script.source(), "    " + show(socket.getInputStream().readAllBytes()));
            }
        }
        Files.write(FILE, lines);
    }
}
