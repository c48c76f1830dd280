package io.balsa.aeron;

import java.util.HexFormat;
import java.util.List;

import io.balsa.aeron.internal.link.LinkFrame;
import io.balsa.aeron.shared.RequestLink;
import org.agrona.concurrent.UnsafeBuffer;

/** Frames of {@link RequestLink} as lines of text. */
public final class SentLinkFrames {
    public static final long ID = 0x0102_0304_0506_0708L;
    public static final int PORT = 40_123;

    private SentLinkFrames() {
    }

    public static byte[] message() {
        return new byte[] {1, 2, 3, 4, 5, 6, 7};
    }

    /** A question in one frame, and an answer in three. */
    public static List<String> written() {
        return List.of(
            frame("question", 0, 0, 7),
            frame("answer-1", LinkFrame.ANSWER, 0, 3),
            frame("answer-2", LinkFrame.ANSWER, 3, 3),
            frame("answer-3", LinkFrame.ANSWER, 6, 1));
    }

    private static String frame(String name, int kind, int from, int length) {
        final UnsafeBuffer frame = LinkFrame.part(ID, kind, PORT, message(), from, length);
        return name + " " + HexFormat.of().formatHex(frame.byteArray());
    }
}
