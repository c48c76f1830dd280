package io.balsa.aeron.internal.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.DefaultDenyTerminationValidator;
import io.aeron.driver.DefaultMulticastFlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.balsa.raft.spi.TransportException;

/**
 * Makes Aeron's contexts with its built-in defaults in place of the JVM's {@code aeron.*} properties, which are meant
 * for the program's own drivers and clients. What {@link EmbeddedAeron} sets is left to it. {@code AeronPropertiesTest}
 * names a property that neither covers.
 */
final class AeronDefaults {
    private static final int UNICAST_RETRANSMIT_WINDOWS = 16;
    private static final int MULTICAST_RETRANSMIT_WINDOWS = 4;

    private AeronDefaults() {
    }

    static MediaDriver.Context driver() {
        final MediaDriver.Context driver;
        try {
            driver = new MediaDriver.Context();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw unparsable(e);
        }
        process(driver);
        buffers(driver);
        streams(driver);
        multicast(driver);
        names(driver);
        return driver;
    }

    static Aeron.Context client() {
        final Aeron.Context client;
        try {
            client = new Aeron.Context();
        } catch (IllegalArgumentException e) {
            throw unparsable(e);
        }
        client.enableExperimentalFeatures(false);
        return client.clientName("")
            .preTouchMappedMemory(Aeron.Configuration.PRE_TOUCH_MAPPED_MEMORY_DEFAULT)
            .closeLingerDurationNs(Aeron.Configuration.CLOSE_LINGER_DURATION_DEFAULT_NS);
    }

    /** A context parses the properties in its constructor, before anything can replace them. */
    private static TransportException unparsable(RuntimeException cause) {
        return new TransportException("Aeron cannot parse one of this JVM's aeron.* system properties: "
            + cause.getMessage() + "; correct or remove it", cause);
    }

    private static void process(MediaDriver.Context driver) {
        driver.printConfigurationOnStart(false)
            .useWindowsHighResTimer(false)
            .enableExperimentalFeatures(false)
            .terminationValidator(new DefaultDenyTerminationValidator())
            .sendToStatusMessagePollRatio(Configuration.SEND_TO_STATUS_POLL_RATIO_DEFAULT)
            .resourceFreeLimit(Configuration.RESOURCE_FREE_LIMIT_DEFAULT)
            .conductorCycleThresholdNs(Configuration.CONDUCTOR_CYCLE_THRESHOLD_DEFAULT_NS)
            .senderCycleThresholdNs(Configuration.SENDER_CYCLE_THRESHOLD_DEFAULT_NS)
            .receiverCycleThresholdNs(Configuration.RECEIVER_CYCLE_THRESHOLD_DEFAULT_NS);
    }

    /** {@code BufferPlan} counts on these lengths. */
    private static void buffers(MediaDriver.Context driver) {
        driver.conductorBufferLength(Configuration.CONDUCTOR_BUFFER_LENGTH_DEFAULT)
            .toClientsBufferLength(Configuration.TO_CLIENTS_BUFFER_LENGTH_DEFAULT)
            .errorBufferLength(Configuration.ERROR_BUFFER_LENGTH_DEFAULT)
            .lossReportBufferLength(Configuration.LOSS_REPORT_BUFFER_LENGTH_DEFAULT)
            .filePageSize(Configuration.FILE_PAGE_SIZE_DEFAULT)
            .ipcMtuLength(Configuration.IPC_MTU_LENGTH_DEFAULT)
            .ipcPublicationTermWindowLength(0);
    }

    @SuppressWarnings("deprecation") // the driver still reads applicationSpecificFeedback
    private static void streams(MediaDriver.Context driver) {
        driver.reliableStream(true)
            .rejoinStream(true)
            .tetherSubscriptions(true)
            .untetheredLingerTimeoutNs(Aeron.NULL_VALUE)
            .streamSessionLimit(Configuration.STREAM_SESSION_LIMIT_DEFAULT)
            .publicationReservedSessionIdLow(Configuration.PUBLICATION_RESERVED_SESSION_ID_LOW_DEFAULT)
            .publicationReservedSessionIdHigh(Configuration.PUBLICATION_RESERVED_SESSION_ID_HIGH_DEFAULT)
            .nakUnicastDelayNs(Configuration.NAK_UNICAST_DELAY_DEFAULT_NS)
            .nakUnicastRetryDelayRatio(Configuration.NAK_UNICAST_RETRY_DELAY_RATIO_DEFAULT)
            .retransmitUnicastDelayNs(Configuration.RETRANSMIT_UNICAST_DELAY_DEFAULT_NS)
            .unicastFlowControlRetransmitReceiverWindowMultiple(UNICAST_RETRANSMIT_WINDOWS)
            .maxResend(Configuration.MAX_RESEND_DEFAULT)
            // Either would lengthen status messages, whose end holds a Report.
            .applicationSpecificFeedback(new byte[0])
            .receiverGroupTag(null)
            .receiverGroupConsideration(CommonContext.InferableBoolean.INFER);
    }

    private static void multicast(MediaDriver.Context driver) {
        driver.multicastFlowControlSupplier(new DefaultMulticastFlowControlSupplier())
            .multicastFlowControlRetransmitReceiverWindowMultiple(MULTICAST_RETRANSMIT_WINDOWS)
            .socketMulticastTtl(Configuration.SOCKET_MULTICAST_TTL_DEFAULT)
            .nakMulticastGroupSize(Configuration.NAK_MULTICAST_GROUP_SIZE_DEFAULT)
            .nakMulticastMaxBackoffNs(Configuration.NAK_MAX_BACKOFF_DEFAULT_NS)
            .flowControlGroupTag(Aeron.NULL_VALUE)
            .flowControlGroupMinSize(0)
            .flowControlReceiverTimeoutNs(Configuration.FLOW_CONTROL_RECEIVER_TIMEOUT_DEFAULT_NS);
    }

    /** Aeron's name resolver would open a port outside the seal. */
    private static void names(MediaDriver.Context driver) {
        driver.resolverName(null)
            .resolverInterface(null)
            .resolverBootstrapNeighbor(null)
            .resolverNeighborTimeoutNs(Configuration.RESOLVER_NEIGHBOR_TIMEOUT_DEFAULT_NS)
            .resolverSelfResolutionIntervalNs(Configuration.RESOLVER_SELF_RESOLUTION_INTERVAL_DEFAULT_NS)
            .resolverNeighborResolutionIntervalNs(Configuration.RESOLVER_NEIGHBOR_RESOLUTION_INTERVAL_DEFAULT_NS)
            .resolverBootstrapNeighborResolutionIntervalNs(
                Configuration.RESOLVER_BOOTSTRAP_NEIGHBOR_RESOLUTION_INTERVAL_DEFAULT_NS)
            .reResolutionCheckIntervalNs(Configuration.RE_RESOLUTION_CHECK_INTERVAL_DEFAULT_NS)
            .nameResolverThresholdNs(Configuration.NAME_RESOLVER_THRESHOLD_DEFAULT_NS)
            .senderWildcardPortRange(null)
            .receiverWildcardPortRange(null);
    }
}
