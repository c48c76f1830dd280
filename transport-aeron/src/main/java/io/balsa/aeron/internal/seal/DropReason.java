package io.balsa.aeron.internal.seal;

import io.balsa.aeron.SealStatus;

/** Says why a datagram was dropped before Aeron saw it; {@link SealStatus} describes the reasons. */
enum DropReason {
    UNSEALED,
    WRONG_KEY,
    DAMAGED,
    STALE,
    MISDIRECTED
}
