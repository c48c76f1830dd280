package io.balsa.aeron.internal.buffer;

import io.balsa.aeron.Profile;

/**
 * Holds the sizes that a {@link Profile} stands for, in bytes.
 *
 * @param budget         all files of one member, once its group has two members more than at the start
 * @param minAppendTerm  the shortest term that carries the longest frame, an eighth of a term. A log has three terms
 * @param maxAppendTerm  longer ones only stall the loop, which writes all pages of a log when a peer connects
 * @param maxAppendFrame the longest append frame. On loopback it goes as one datagram, which 64 KiB bound
 * @param snapshotTerm   short: all that is under way on this stream is handled between two frames of the others
 * @param socketBuffer   what to ask for as SO_RCVBUF and SO_SNDBUF when all members are on this host
 */
public record ProfileSizes(int budget, int minAppendTerm, int maxAppendTerm, int maxAppendFrame, int snapshotTerm,
                           int socketBuffer) {
    static final ProfileSizes SMALL = new ProfileSizes(28 << 20, 256 << 10, 512 << 10, 32 << 10, 64 << 10, 256 << 10);
    static final ProfileSizes BULK = new ProfileSizes(128 << 20, 2 << 20, 2 << 20, 60 << 10, 256 << 10, 2 << 20);

    public static ProfileSizes of(Profile profile) {
        return switch (profile) {
            case SMALL -> SMALL;
            case BULK -> BULK;
        };
    }
}
