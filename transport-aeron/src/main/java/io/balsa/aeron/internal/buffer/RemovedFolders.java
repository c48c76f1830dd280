package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.balsa.raft.shared.Causes;

/**
 * Makes the folders of the buffers again when somebody removed them, and tells the operator: cleaners of temporary
 * files do that, and so does systemd when the node's user logs out. Buffers in use outlive their names, but without the
 * folders no peer that comes, moves or restarts would get any. Loop thread only.
 */
public final class RemovedFolders {
    private final BufferDirectory directory;
    private final Consumer<String> operator;
    private boolean suspected;
    private boolean toldOfFailure;

    /** Reports to {@code operator}, which must take a line without keeping the loop waiting. */
    public RemovedFolders(BufferDirectory directory, Consumer<String> operator) {
        this.directory = directory;
        this.operator = operator;
    }

    /** Aeron has reported an error, which may come from this. */
    public void onError() {
        suspected = true;
    }

    /** Called now and then. */
    public void look() {
        if (suspected) {
            suspected = false;
            final Path path = directory.ofDriver();
            if (BufferDirectory.LOG_FOLDERS.stream().anyMatch(folder -> Files.notExists(path.resolve(folder)))) {
                makeAgain();
            }
        }
    }

    private void makeAgain() {
        final String removed = "another process removed the network buffers of this node in " + directory.path();
        try {
            OwnFolders.make(directory.path());
            directory.makeLogFolders();
            toldOfFailure = false;
            operator
                .accept(removed + ": the folder was made again. Keep cleaners away from it (systemd: RemoveIPC=no)");
        } catch (IOException e) {
            if (!toldOfFailure) {
                toldOfFailure = true;
                operator.accept(removed + ", and the folder cannot be made again: " + Causes.of(e)
                    + "; restart this node");
            }
        }
    }
}
