package io.balsa.typed.internal.codec;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Stores a {@link URI} as its text, and marks where the path begins if the parser would look for it elsewhere.
 *
 * <p>{@code relativize} and {@code resolve} make such links. The path {@code draft:two.txt} reads as a scheme, and the
 * path {@code //server/share} as an authority. A marked link is a byte string: its text in UTF-16, and one byte with
 * the index of its path. Releases before 2.0 ignore that odd byte, so they read what they would have written.
 */
final class Links {
    static final Scalar<URI> SHAPE = new Scalar<>(URI.class, Links::write, Links::read, Links::edges);
    /** Gives the bytes that are digested. They lack the mark, since the hashes in snapshots do. */
    static final Scalar<URI> UNMARKED = Scalars.text(URI.class, URI::create);

    /** A path that begins later follows a space in the text, which no link contains. */
    private static final int MAX_MARK = 0xFF;
    private static final URI ROOT = URI.create("x:/");
    private static final Pattern SCHEME = Pattern.compile("[^:/?#]*:");
    private static final Pattern IPV6_HOST = Pattern.compile("(?:[^:/?#]*:)?//[^/?#\\]]*]");
    private static final Pattern IPV6_PORT = Pattern.compile(IPV6_HOST + ":\\d{1,5}");

    private Links() {
    }

    private static List<URI> edges() {
        return List.of(URI.create(""), URI.create("urn:a:b"), URI.create("../a%20b?c#d"), relative("draft:two.txt"),
            relative("2031-04-05T06:07:08.csv"));
    }

    private static void write(CborOutput out, URI link) {
        final String text = link.toString();
        if (link.isOpaque() || beginsWithOneSlash(link.getRawPath()) || link.equals(parseOrNull(text))) {
            out.text(text);
            return;
        }
        final int pathAt = text.length() - link.getRawPath().length() - lengthWithSeparator(link.getRawQuery())
            - lengthWithSeparator(link.getRawFragment());
        if (!link.equals(rebuildOrNull(text, pathAt))) {
            throw new IllegalArgumentException("a URI would not come back equal; store its parts");
        }
        if (pathAt > MAX_MARK) {
            out.text(text.substring(0, pathAt) + ' ' + text.substring(pathAt));
            return;
        }
        final ByteBuffer marked = ByteBuffer.allocate(Character.BYTES * text.length() + 1);
        marked.asCharBuffer().put(text);
        out.string(Cbor.BYTES, marked.put(marked.limit() - 1, (byte) pathAt).array());
    }

    private static boolean beginsWithOneSlash(String path) {
        return path.startsWith("/") && !path.startsWith("//");
    }

    private static int lengthWithSeparator(@Nullable String part) {
        return part == null ? 0 : 1 + part.length();
    }

    private static URI read(CborInput in) {
        return in.isAtBytes() ? ofUtf16(in.bytes()) : ofUnmarked(in.text());
    }

    private static URI ofUtf16(byte[] bytes) {
        final String text = ByteBuffer.wrap(bytes).asCharBuffer().toString();
        final URI marked = bytes.length % Character.BYTES == 0 ? null
            : rebuildOrNull(text, Byte.toUnsignedInt(bytes[bytes.length - 1]));
        return marked == null ? ofUnmarked(text) : marked;
    }

    /** Also reads a text that does not parse, as releases before 2.0 stored it for some links. */
    private static URI ofUnmarked(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            final int space = text.indexOf(' ');
            final String joined = space > MAX_MARK ? text.substring(0, space) + text.substring(space + 1) : text;
            for (final int pathAt : space > MAX_MARK ? List.of(space)
                : List.of(0, endOf(SCHEME, text), endOf(IPV6_PORT, text), endOf(IPV6_HOST, text))) {
                final URI link = rebuildOrNull(joined, pathAt);
                if (link != null) {
                    return link;
                }
            }
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static int endOf(Pattern prefix, String text) {
        final Matcher found = prefix.matcher(text);
        return found.lookingAt() ? found.end() : 0;
    }

    private static @Nullable URI parseOrNull(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** Returns the link that has this text and whose path begins at {@code pathAt}, or null if there is none. */
    private static @Nullable URI rebuildOrNull(String text, int pathAt) {
        if (pathAt > text.length()) {
            return null;
        }
        try {
            final URI link = rebuild(text.substring(0, pathAt), text.substring(pathAt));
            return link.toString().equals(text) ? link : null;
        } catch (IllegalArgumentException noSuchLink) {
            return null;
        }
    }

    /** Every constructor of a URI parses the joined text, so only {@code resolve} can put the parts together. */
    private static URI rebuild(String head, String tail) {
        final int colon = endOf(SCHEME, head);
        final String authority = head.substring(colon);
        final URI rest = tail.startsWith("//") ? URI.create("//" + tail)
            : endOf(SCHEME, tail) > 0 ? relative(tail) : URI.create(tail);
        // The base has no path and no query to pass on. With another fragment, resolve cannot return the base itself.
        final String fragment = "#x" + Objects.toString(rest.getRawFragment(), "");
        final URI relative = URI.create(authority + fragment).resolve(rest);
        return colon == 0 ? relative : URI.create(head.substring(0, colon) + "//" + fragment).resolve(relative);
    }

    private static URI relative(String text) {
        return ROOT.relativize(URI.create(ROOT + text));
    }
}
