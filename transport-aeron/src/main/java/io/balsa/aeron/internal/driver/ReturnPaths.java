package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.flow.ReceiveFlow;

/**
 * Keeps the present address of each {@link AskingSocket} that sends to a link. A path lasts as long as one of its
 * images does, so the bound of connections also bounds the paths.
 */
final class ReturnPaths {
    private final Map<Name, Path> byName = new HashMap<>();
    private final Map<ReceiveFlow, Path> byImage = new HashMap<>();

    /** Names a path. The gate vouches for the stream, so the holder of one key cannot move the path of another. */
    record Name(int stream, long id) {
    }

    private static final class Path {
        final Origin origin;
        InetSocketAddress address;
        int images;

        Path(long id, InetSocketAddress address) {
            this.address = address;
            origin = new Origin(new Endpoint(address.getAddress().getHostAddress(), address.getPort()), id);
        }
    }

    /** Joins an image to a path, unless it has one. */
    void add(ReceiveFlow image, Name name, InetSocketAddress source) {
        if (has(image)) {
            return;
        }
        final Path path = byName.computeIfAbsent(name, added -> new Path(added.id, source));
        path.images++;
        byImage.put(image, path);
        image.whenClosed(() -> {
            byImage.remove(image);
            if (--path.images == 0) {
                byName.remove(name);
            }
        });
    }

    boolean has(ReceiveFlow image) {
        return byImage.containsKey(image);
    }

    /** Moves the path of an image to that image's latest source, and returns whether it has a path. */
    boolean follow(ReceiveFlow image) {
        final Path path = byImage.get(image);
        if (path != null) {
            path.address = image.sender();
        }
        return path != null;
    }

    /** Returns null while the asker is not connected. */
    InetSocketAddress address(Name name) {
        final Path path = byName.get(name);
        return path == null ? null : path.address;
    }

    Optional<Origin> origin(ReceiveFlow image) {
        return Optional.ofNullable(byImage.get(image)).map(path -> path.origin);
    }
}
