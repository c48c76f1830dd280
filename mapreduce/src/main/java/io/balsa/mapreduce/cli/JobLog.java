package io.balsa.mapreduce.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

import io.balsa.mapreduce.code.JobLoader;
import io.balsa.raft.shared.GuardedLogger;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Shows on stderr what the classes in a job's jars log, through {@code java.util.logging} or through SLF4J without a
 * binding. The libraries of {@code mr} and of Spark stay silent.
 */
public final class JobLog implements SLF4JServiceProvider {
    private static final String PROVIDER = "slf4j.provider";
    private static final String SILENT = "org.slf4j.nop.NOPServiceProvider";
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new BasicMDCAdapter();

    /** Binds SLF4J, unless the user has chosen a provider. To be called before any library logs. */
    static void install() {
        if (System.getProperty(PROVIDER, SILENT).equals(SILENT)) {
            System.setProperty(PROVIDER, JobLog.class.getName());
        }
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
        LoggerFactory.getILoggerFactory();
        System.clearProperty(PROVIDER); // a job's own SLF4J would obey it too
        for (final Handler handler : Logger.getLogger("").getHandlers()) {
            if (handler instanceof ConsoleHandler && handler.getFormatter() instanceof SimpleFormatter own) {
                handler.setFormatter(new Lines(own));
            }
        }
    }

    /** Runs a command and keeps the warnings of {@code mr} visible, though Spark removes the root logger's handlers. */
    static int keepingOwnLines(IntSupplier command) {
        final Logger own = Logger.getLogger("io.balsa");
        final boolean inherits = own.getUseParentHandlers();
        final List<Handler> handlers = inherits ? List.of(Logger.getLogger("").getHandlers()) : List.of();
        handlers.forEach(own::addHandler);
        own.setUseParentHandlers(false);
        try {
            return command.getAsInt();
        } finally {
            GuardedLogger.flush();
            own.setUseParentHandlers(inherits);
            handlers.forEach(own::removeHandler);
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> isAskedByAJob() ? new Forwarder(name) : NOPLogger.NOP_LOGGER;
    }

    private static boolean isAskedByAJob() {
        return STACK.walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
            .filter(caller -> caller != JobLog.class && !caller.getName().startsWith("org.slf4j.")).limit(1)
            .anyMatch(caller -> caller.getClassLoader() instanceof JobLoader));
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {
        // The constructor has made all.
    }

    /** Adds level, logger and exception to a job's lines; the lines of {@code mr} need none of them. */
    private static final class Lines extends Formatter {
        private final Formatter own;

        Lines(Formatter own) {
            this.own = own;
        }

        @Override
        public String format(LogRecord record) {
            final String logger = record.getLoggerName() == null ? "job" : record.getLoggerName();
            if (logger.startsWith("io.balsa.")) {
                return own.format(record);
            }
            final StringWriter text = new StringWriter();
            final PrintWriter lines = new PrintWriter(text);
            lines.println(record.getLevel().getName() + " " + logger + ": " + formatMessage(record));
            if (record.getThrown() != null) {
                record.getThrown().printStackTrace(lines);
            }
            return text.toString();
        }
    }

    /** Passes a job's SLF4J calls to {@code java.util.logging}, whose configuration then chooses the levels. */
    private static final class Forwarder extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        private final transient Logger target;

        Forwarder(String name) {
            this.name = name;
            target = Logger.getLogger(name);
        }

        @Override
        public boolean isTraceEnabled() {
            return target.isLoggable(Level.FINEST);
        }

        @Override
        public boolean isDebugEnabled() {
            return target.isLoggable(Level.FINE);
        }

        @Override
        public boolean isInfoEnabled() {
            return target.isLoggable(Level.INFO);
        }

        @Override
        public boolean isWarnEnabled() {
            return target.isLoggable(Level.WARNING);
        }

        @Override
        public boolean isErrorEnabled() {
            return target.isLoggable(Level.SEVERE);
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return Forwarder.class.getName();
        }

        @Override
        protected void handleNormalizedLoggingCall(org.slf4j.event.Level level, Marker marker, String pattern,
                                                   Object[] arguments, Throwable thrown) {
            target.log(switch (level) {
                case TRACE -> Level.FINEST;
                case DEBUG -> Level.FINE;
                case INFO -> Level.INFO;
                case WARN -> Level.WARNING;
                case ERROR -> Level.SEVERE;
            }, MessageFormatter.basicArrayFormat(pattern, arguments), thrown);
        }
    }
}
