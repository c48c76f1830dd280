package io.balsa.cli;

import io.balsa.node.shared.ExitStatus;

/** The command line asks for something that cannot be: {@link ExitStatus#USAGE}. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
