package io.balsa.aeron.internal.buffer;

import java.net.InetSocketAddress;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Profile;

/**
 * The sizes of one node's buffers, worked out from what the computer grants. All in bytes.
 *
 * <pre>
 *  files of one node = driver                       1 x 12 MiB + 4 KiB
 *                    + publications, per peer       control log + append log + snapshot log
 *                    + images, per peer             the same again: peers send as we do
 *  log               = 3 terms + 4 KiB
 * </pre>
 *
 * <p>A group may gain members while it runs, so the terms are as long as a profile affords with
 * {@link #NEWCOMERS two peers more} than there are.
 *
 * @param appendTerm     length of one append term
 * @param receiverWindow how much a peer without congestion control may have in flight on the append stream; half the
 *                       socket buffer, which all peers and both streams share, and the kernel's overhead too
 * @param snapshotWindow the same on the snapshot stream, whose socket is its own
 * @param controlMtu     the longest datagram of the control stream
 * @param appendMtu      the longest datagram of the append stream
 * @param snapshotMtu    the longest datagram of the snapshot stream
 * @param total          all files of this node
 * @param grown          the same with {@link #NEWCOMERS} more
 */
public record BufferPlan(Profile profile, int appendTerm, int receiverWindow, int snapshotWindow, SocketBuffers sockets,
                         int controlMtu, int appendMtu, int snapshotMtu, boolean loopback, long total, long grown) {
    /** As many peers may come while a node runs, and find the memory that was planned. */
    static final int NEWCOMERS = 2;
    /** The shortest that Aeron has: a control frame waits in a short queue or not at all. */
    public static final int CONTROL_TERM = 64 << 10;
    static final int CONTROL_WINDOW = CONTROL_TERM / 2;
    public static final int COUNTER_VALUES = 1 << 20;

    /** Aeron's message limit is an eighth of a term, and its datagram limit must not exceed that. */
    static final int CONTROL_MTU_ON_LOOPBACK = CONTROL_TERM / 8;
    public static final int DATA_HEADER = 32;
    /** One datagram on loopback; several elsewhere. */
    public static final int MAX_CONTROL_FRAME = CONTROL_MTU_ON_LOOPBACK - DATA_HEADER;

    /** The headers of IPv6 and UDP. */
    private static final int IP_AND_UDP = 48;
    private static final int MTU_OFF_HOST = datagramFor(AeronConfig.DEFAULT_MTU);
    /** Keeps a path busy between two cycles of the loop. More would only grow stale on a narrow one. */
    private static final int UNSENT_OFF_HOST = 256 << 10;
    /** Commands 1, answers 1, counters 1 + 4, errors 4, loss report 1: the least that Aeron takes. */
    static final long DRIVER_FILES = (12L << 20) + 4096;
    private static final int LOG_METADATA = 4096;
    /** Below this, a large window would only overrun the socket. */
    private static final int SOCKET_BUFFER_FOR_BULK = 1 << 20;
    /** The rest is for the log's mapped files, the JVM's own needs and the stacks. */
    private static final int SHARE_OF_MEMORY = 8;
    private static final int SHARE_ONCE_GROWN = 4;

    /**
     * Chooses the larger profile that fits, or the one asked for if that fits.
     *
     * @param free     bytes that can be used for files
     * @param memory   bytes of memory that the process may use beside its heap; the larger profile takes an eighth,
     *                 and with two more peers a quarter
     * @param sockets  what was granted
     * @param loopback whether all members are on this host
     * @return empty when not even the smaller one fits
     */
    static Optional<BufferPlan> choose(Optional<Profile> asked, int peers, long free, long memory,
                                       SocketBuffers sockets, boolean loopback) {
        if (asked.isPresent()) {
            return Optional.of(of(asked.get(), peers, sockets, loopback)).filter(plan -> plan.total <= free);
        }
        final BufferPlan bulk = of(Profile.BULK, peers, sockets, loopback);
        // All members may be about to start on this host, each seeing the same free memory.
        if (Math.max(bulk.total * (peers + 1), bulk.grown) <= free && bulk.total <= memory / SHARE_OF_MEMORY
            && bulk.grown <= memory / SHARE_ONCE_GROWN && sockets.receive() >= SOCKET_BUFFER_FOR_BULK) {
            return Optional.of(bulk);
        }
        return Optional.of(of(Profile.SMALL, peers, sockets, loopback)).filter(plan -> plan.total <= free);
    }

    /** Returns the plan of a link that asks. Its sockets take answers from any host, wherever it listens. */
    public static BufferPlan ofAsker(SocketBuffers granted, boolean loopback) {
        return of(Profile.SMALL, 0, granted, loopback, SocketBuffers.WANTED);
    }

    public static BufferPlan of(Profile profile, int peers, SocketBuffers granted, boolean loopback) {
        return of(profile, peers, granted, loopback,
            loopback ? ProfileSizes.of(profile).socketBuffer() : SocketBuffers.WANTED);
    }

    private static BufferPlan of(Profile profile, int peers, SocketBuffers granted, boolean loopback, int wanted) {
        final ProfileSizes sizes = ProfileSizes.of(profile);
        int term = sizes.maxAppendTerm();
        while (term > sizes.minAppendTerm() && total(sizes, peers + NEWCOMERS, term) > sizes.budget()) {
            term >>= 1;
        }
        final SocketBuffers sockets =
            new SocketBuffers(Math.min(granted.receive(), wanted), Math.min(granted.send(), wanted));
        final int window = Math.min(sockets.receive() / 2, term / 2);
        final int wholeFrame = Math.min(sizes.maxAppendFrame() + DATA_HEADER, term / 8);
        final boolean large = loopback && window >= 2 * wholeFrame && sockets.send() >= wholeFrame;
        final int snapshotWindow = Math.min(sockets.receive() / 2, sizes.snapshotTerm() / 2);
        return new BufferPlan(profile, term, window, snapshotWindow, sockets,
            large ? CONTROL_MTU_ON_LOOPBACK : MTU_OFF_HOST, large ? wholeFrame : MTU_OFF_HOST,
            large ? sizes.snapshotTerm() / 8 : MTU_OFF_HOST, loopback, total(sizes, peers, term),
            total(sizes, peers + NEWCOMERS, term));
    }

    /** Returns the same with datagrams that reach another host in IP packets of at most this length. */
    public BufferPlan offHost(int pathMtu) {
        final int mtu = datagramFor(pathMtu);
        return new BufferPlan(profile, appendTerm, receiverWindow, snapshotWindow, sockets, mtu, mtu, mtu, false, total,
            grown);
    }

    /** Shortens the datagrams that must fit a path by what is added to each; loopback has room to spare. */
    public BufferPlan leavingRoomFor(int overhead) {
        final int mtu = controlMtu - overhead;
        return loopback || overhead == 0 ? this
            : new BufferPlan(profile, appendTerm, receiverWindow, snapshotWindow, sockets, mtu, mtu, mtu, false, total,
                grown);
    }

    /** Aeron's datagrams are multiples of its header. */
    private static int datagramFor(int pathMtu) {
        return Math.min(CONTROL_MTU_ON_LOOPBACK, (pathMtu - IP_AND_UDP) / DATA_HEADER * DATA_HEADER);
    }

    /**
     * Returns how many bytes all files may take when terms grow. The room for newcomers stays free.
     *
     * @param isAsked whether the profile was configured, and so its budget holds
     */
    public long growthLimit(boolean isAsked, long free, long memory) {
        final long allowed = isAsked ? ProfileSizes.of(profile).budget() : memory / SHARE_ONCE_GROWN;
        return Math.min(allowed, free) - (grown - total);
    }

    public Channel controlChannel(InetSocketAddress to) {
        return new Channel(to, CONTROL_TERM, loopback ? CONTROL_WINDOW : UNSENT_OFF_HOST, controlMtu);
    }

    public Channel appendChannel(InetSocketAddress to) {
        return new Channel(to, appendTerm, loopback ? receiverWindow : UNSENT_OFF_HOST, appendMtu);
    }

    public Channel snapshotChannel(InetSocketAddress to) {
        return new Channel(to, snapshotTerm(), loopback ? snapshotWindow : UNSENT_OFF_HOST, snapshotMtu);
    }

    public int maxAppendFrame() {
        return ProfileSizes.of(profile).maxAppendFrame();
    }

    /** As long as the term allows, and shorter than an append frame: control frames wait for one at most. */
    public int maxSnapshotFrame() {
        return snapshotTerm() / 8 - DATA_HEADER;
    }

    int snapshotTerm() {
        return ProfileSizes.of(profile).snapshotTerm();
    }

    /** One line for an operator, without the directory. */
    public String describe() {
        return profile + " profile: " + mebibytes(total) + " of buffers, append terms " + (appendTerm >> 10)
            + " KiB, window " + (receiverWindow >> 10) + " KiB, snapshot terms " + (snapshotTerm() >> 10)
            + " KiB, window " + (snapshotWindow >> 10) + " KiB, SO_RCVBUF " + (sockets.receive() >> 10)
            + " KiB, datagrams up to " + appendMtu + " B" + (loopback ? " (loopback)" : "");
    }

    public static String mebibytes(long bytes) {
        final long tenths = Math.round(bytes * 10.0 / (1 << 20));
        return tenths / 10 + "." + tenths % 10 + " MiB";
    }

    private static long total(ProfileSizes sizes, int peers, int appendTerm) {
        return DRIVER_FILES + 2L * peers * (log(CONTROL_TERM) + log(appendTerm) + log(sizes.snapshotTerm()));
    }

    public static long log(int term) {
        return 3L * term + LOG_METADATA;
    }
}
