package io.raftify.replication.bytecode;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The code that a {@code CallGraph} does not read. */
@NullMarked
public final class LibraryCode {

    private static final Pattern JDK = Pattern.compile("(java|javax|jdk|sun|com\\.sun)\\.");

    private static final Pattern TRUSTED = Pattern.compile(String.join(
            "|",
            "org\\.slf4j\\..*",
            "org\\.apache\\.(commons\\.logging\\.Log|logging\\.log4j\\.Logger)",
            "io\\.micrometer\\.core\\.instrument\\.(Counter|Timer|DistributionSummary|MeterRegistry)",
            "org\\.springframework\\.(http\\.HttpStatus(Code)?|web\\.(server\\.ResponseStatus|ErrorResponse)Exception)",
            "reactor\\.core\\.publisher\\.Mono",
            "io\\.raftify\\.replication\\.stored\\.BulkStep",
            "io\\.raftify\\.(annotation\\.CommandContext|node\\.ClusterClock|replication\\.Stored(Map|Index))"));

    /** Excludes reflection, threads, files and global registries, which lead to objects that the caller never held. */
    private static final Pattern CONFINED = Pattern.compile("java\\.("
            + String.join(
                    "|",
                    "[\\w.]*(Exception|Error)#.*",
                    "lang\\.(?!Class|\\w*Thread|System|Runtime|Process|Module|StackWalker|ScopedValue)[\\w$]+#.*",
                    "lang\\.Class#(get(Simple)?Name|desiredAssertionStatus|isInstance|cast)",
                    "lang\\.System#(arraycopy|lineSeparator|nanoTime|currentTimeMillis)",
                    "util\\.(?!ServiceLoader|\\w*ResourceBundle|Timer|Formatter)[\\w$]+#.*",
                    "util\\.concurrent\\.(?!ForkJoin|atomic\\.\\w*FieldUpdater).*",
                    "(util\\.(function|stream|regex|random)|math|time|text|nio\\.charset)\\..*",
                    "(nio\\.\\w+|net\\.(URI|URL(En|De)coder)|security\\.MessageDigest|util\\.zip\\.CRC32C?|util\\.logging\\.Logger)#.*",
                    "io\\.(ByteArray|Data)?(In|Out)putStream#.*",
                    "io\\.PrintStream#print.*")
            + ")");

    /** Excludes reflection, threads and files. */
    private static final Pattern CONFINED_KOTLIN =
            Pattern.compile("kotlin\\.([^.]+|(collections|comparisons|coroutines|enums"
                    + "|jvm\\.(functions|internal)|math|properties|random|ranges|sequences|text|time|uuid)\\..*)");

    private static final ClassValue<Boolean> CONTAINED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return (type.getModule().isNamed() && JDK.matcher(type.getName()).lookingAt())
                    || TRUSTED.matcher(type.getName()).matches();
        }
    };

    private LibraryCode() {}

    /** Includes Kotlin's standard library, whose code is not read although the fields of its objects are. */
    public static boolean isUnread(Class<?> type) {
        return contains(type) || type.getName().startsWith("kotlin.");
    }

    public static boolean contains(Class<?> type) {
        return CONTAINED.get(type);
    }

    /** Whether a library method can reach the application only through its receiver and arguments. */
    public static boolean isConfined(Class<?> type, String method) {
        return TRUSTED.matcher(type.getName()).matches()
                || CONFINED_KOTLIN.matcher(type.getName()).matches()
                || CONFINED.matcher(type.getName() + "#" + method).matches();
    }
}
