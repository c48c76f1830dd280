package io.balsa.kv.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Holds a reply of RESP2 or RESP3 as it was on the wire: its first byte, its text or length, and its items. */
public record Reply(char kind, String text, List<Reply> items) {
    static Reply read(InputStream in) throws IOException {
        final char kind = (char) in.read();
        final StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            line.append((char) next);
        }
        String text = line.substring(0, line.length() - 1);
        final List<Reply> items = new ArrayList<>();
        if (kind == '$' && text.equals("-1")) {
            return new Reply('_', "$-1", items);
        } else if (kind == '$' || kind == '=') {
            text = new String(in.readNBytes(Integer.parseInt(text)), ISO_8859_1);
            in.skipNBytes(2);
        } else if ("*~%".indexOf(kind) >= 0) {
            for (int left = Integer.parseInt(text) * (kind == '%' ? 2 : 1); left > 0; left--) {
                items.add(read(in));
            }
        }
        return new Reply(kind, text, items);
    }

    /** Sorts the items in groups of so many. */
    Reply sorted(int width) {
        return new Reply(kind, text, IntStream.range(0, items.size() / width)
            .mapToObj(i -> items.subList(i * width, (i + 1) * width))
            .sorted(Comparator.comparing(group -> group.getFirst().text)).flatMap(List::stream).toList());
    }

    /** Changes every string and double. */
    Reply withTexts(UnaryOperator<String> change) {
        return new Reply(kind, kind == '$' || kind == ',' ? change.apply(text) : text,
            items.stream().map(item -> item.withTexts(change)).toList());
    }

    @Override
    public String toString() {
        return kind + (items.isEmpty() ? text : items.toString());
    }
}
