package io.balsa.benchmarks.rig.peers;

import java.io.Closeable;
import java.io.File;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One node of an Aeron Cluster: driver, archive, consensus module and service. It is set up for few cores: shared
 * threading, and idle threads that sleep. Threads that spin or yield keep the working ones from the cores.
 */
final class AeronClusterNode implements Closeable {
    /** A channel on a free port of the address that all nodes share. */
    static final String ANY_PORT = "aeron:udp?endpoint=" + Ports.host(0) + ":0";

    /** A command is preceded by its slot, and a reply is the slot and the count. */
    static final int SLOT_BYTES = Long.BYTES;

    /** The leader where the nodes share a JVM, so that the client knows whose driver to use; else they elect one. */
    static final int APPOINTED = 0;

    /** The kernel's timer slack lengthens each sleep to about 50 us. */
    private static final long SLEEP_NS = 1_000;
    private static final long WAITING_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MTU_BYTES = 8 << 10;
    private static final int WINDOW_BYTES = granted(2 << 20);
    /** Holds commands of up to 1 MiB. A driver stalls while it allocates the default terms of up to 64 MiB. */
    private static final int TERM_BYTES = 8 << 20;
    /** The slower follower sets the pace. Otherwise a flood can leave it too far behind for retransmission. */
    private static final String LOG_CHANNEL = "aeron:udp?fc=min|term-length=" + TERM_BYTES;
    private static final int LOG_SEGMENT_BYTES = 64 << 20;
    /** Each snapshot gets new terms, and the cluster waits while they are allocated. */
    private static final String SNAPSHOT_CHANNEL = "aeron:ipc?alias=snapshot|term-length=64k";

    private final ClusteredMediaDriver driver;
    private final ClusteredServiceContainer container;
    /** Where the recording of the log begins. */
    private long startPosition;

    AeronClusterNode(int id, Setting setting, Layout layout) {
        final int syncLevel = setting.forced() ? 1 : 0;
        final Path home = setting.home(id);
        final String aeronDirectory = setting.memory(id).toString();
        final Archive.Context archive = new Archive.Context()
            .aeronDirectoryName(aeronDirectory)
            .archiveDir(home.resolve("archive").toFile())
            .controlChannel("aeron:udp?endpoint=" + Ports.address(id, 1))
            .localControlChannel("aeron:ipc?term-length=64k")
            .archiveClientContext(new AeronArchive.Context().controlResponseChannel(ANY_PORT))
            .replicationChannel(ANY_PORT)
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .idleStrategySupplier(() -> idle(setting))
            .segmentFileLength(LOG_SEGMENT_BYTES)
            .fileSyncLevel(syncLevel)
            .catalogFileSyncLevel(syncLevel);
        final AeronArchive.Context ownArchive = new AeronArchive.Context()
            .lock(NoOpLock.INSTANCE)
            .controlRequestChannel(archive.localControlChannel())
            .controlResponseChannel(archive.localControlChannel())
            .aeronDirectoryName(aeronDirectory);
        final ConsensusModule.Context consensus = new ConsensusModule.Context()
            .clusterMemberId(id)
            .clusterMembers(Ports.forAll(AeronClusterNode::endpoints, "|"))
            .appointedLeaderId(layout == Layout.JVM ? APPOINTED : Aeron.NULL_VALUE)
            .clusterDir(home.resolve("cluster").toFile())
            .ingressChannel("aeron:udp?term-length=64k")
            .snapshotChannel(SNAPSHOT_CHANNEL)
            .isIpcIngressAllowed(true)
            .logChannel(LOG_CHANNEL)
            .replicationChannel(ANY_PORT)
            .archiveContext(ownArchive.clone())
            .idleStrategySupplier(() -> idle(setting))
            .fileSyncLevel(syncLevel);
        if (setting.shortTimeouts()) {
            consensus.leaderHeartbeatTimeoutNs(TimeUnit.MILLISECONDS.toNanos(300))
                .leaderHeartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(50))
                .electionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(300))
                .electionStatusIntervalNs(TimeUnit.MILLISECONDS.toNanos(50));
        }
        driver = ClusteredMediaDriver.launch(media(aeronDirectory, setting), archive, consensus);
        container = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
            .aeronDirectoryName(aeronDirectory)
            .archiveContext(ownArchive.clone())
            .clusterDir(home.resolve("cluster").toFile())
            .snapshotChannel(SNAPSHOT_CHANNEL)
            .clusteredService(new Service(new SmallMap(setting.counter(id))))
            .idleStrategySupplier(() -> idle(setting)));
        // Only the leader's toggle takes the request, and all members follow it at one place in the log.
        SnapshotRequests.follow(id, setting, () -> {
            if (setting.trims()) {
                purge(consensus.clusterDir(), ownArchive);
            }
            ClusterControl.ToggleState.SNAPSHOT.toggle(consensus.controlToggleCounter());
        });
    }

    /** Deletes the log's segments before the newest snapshot, which Aeron Cluster leaves to its operator. */
    private void purge(File clusterDir, AeronArchive.Context ownArchive) {
        try (RecordingLog recordings = new RecordingLog(clusterDir, false)) {
            final RecordingLog.Entry snapshot = recordings.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            final long position = snapshot == null ? startPosition
                : AeronArchive.segmentFileBasePosition(startPosition, snapshot.logPosition, TERM_BYTES,
                    LOG_SEGMENT_BYTES);
            if (position > startPosition) {
                try (AeronArchive archive = AeronArchive.connect(ownArchive.clone())) {
                    archive.purgeSegments(recordings.findLastTermRecordingId(), position);
                }
                startPosition = position;
            }
        }
    }

    /** Describes the media driver of a node or of the client. */
    static MediaDriver.Context media(String aeronDirectory, Setting setting) {
        return new MediaDriver.Context()
            .aeronDirectoryName(aeronDirectory)
            .threadingMode(ThreadingMode.SHARED)
            .sharedIdleStrategy(idle(setting))
            .mtuLength(MTU_BYTES)
            .ipcMtuLength(MTU_BYTES)
            .initialWindowLength(WINDOW_BYTES)
            .socketRcvbufLength(WINDOW_BYTES)
            .socketSndbufLength(WINDOW_BYTES)
            .publicationTermBufferLength(TERM_BYTES)
            .ipcTermBufferLength(TERM_BYTES)
            .termBufferSparseFile(false)
            .dirDeleteOnStart(true);
    }

    /** Returns how much of this buffer a socket gets. A larger window would lose datagrams in every burst. */
    private static int granted(int bytes) {
        try (DatagramSocket socket = new DatagramSocket(null)) {
            socket.setReceiveBufferSize(bytes);
            return Math.min(bytes, socket.getReceiveBufferSize());
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    static IdleStrategy idle(Setting setting) {
        return new Sleep(new Board(setting));
    }

    /** Sleeps as Agrona's {@code SleepingIdleStrategy} does, and far longer while another system has the turn. */
    private record Sleep(Board board) implements IdleStrategy {
        @Override
        public void idle(int work) {
            if (work <= 0) {
                idle();
            }
        }

        @Override
        public void idle() {
            LockSupport.parkNanos(board.isWaiting() ? WAITING_SLEEP_NS : SLEEP_NS);
        }

        @Override
        public void reset() {
        }
    }

    /** Where clients find node {@code id}. */
    static String ingress(int id) {
        return Ports.address(id, 2);
    }

    /** Ingress, consensus, log, catch-up and archive of a node, as the cluster wants them listed. */
    private static String endpoints(int id) {
        return String.join(",", String.valueOf(id), ingress(id), Ports.address(id, 3), Ports.address(id, 4),
            Ports.address(id, 5), Ports.address(id, 1));
    }

    @Override
    public void close() {
        CloseHelper.closeAll(container, driver);
    }

    private static final class Service implements ClusteredService {
        private final SmallMap map;
        private final UnsafeBuffer reply = new UnsafeBuffer(new byte[SLOT_BYTES + Long.BYTES]);
        private Cluster cluster;

        Service(SmallMap map) {
            this.map = map;
        }

        @Override
        public void onStart(Cluster cluster, Image snapshot) {
            this.cluster = cluster;
        }

        @Override
        public void onSessionMessage(ClientSession session, long timestamp, DirectBuffer message, int offset,
                                     int length, Header header) {
            reply.putLong(0, message.getLong(offset));
            reply.putLong(SLOT_BYTES, map.put(message, offset + SLOT_BYTES, length - SLOT_BYTES));
            final IdleStrategy idle = cluster.idleStrategy();
            idle.reset();
            while (session.offer(reply, 0, reply.capacity()) < 0 && !session.isClosing()) {
                idle.idle();
            }
        }

        @Override
        public void onSessionOpen(ClientSession session, long timestamp) {
        }

        @Override
        public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {
        }

        @Override
        public void onTimerEvent(long correlationId, long timestamp) {
        }

        @Override
        public void onTakeSnapshot(ExclusivePublication snapshot) {
            final UnsafeBuffer state = new UnsafeBuffer(map.toBytes());
            final IdleStrategy idle = cluster.idleStrategy();
            for (int at = 0; at < state.capacity(); at += snapshot.maxPayloadLength()) {
                while (snapshot.offer(state, at, Math.min(snapshot.maxPayloadLength(), state.capacity() - at)) < 0) {
                    idle.idle();
                }
            }
        }

        @Override
        public void onRoleChange(Cluster.Role role) {
        }

        @Override
        public void onTerminate(Cluster cluster) {
        }
    }
}
